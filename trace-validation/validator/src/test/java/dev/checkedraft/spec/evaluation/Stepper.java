package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Walks one behaviour of a spec with TLC's evaluator. The caller names a disjunct of {@code Next} and gives the
 * witnesses for its quantifiers, so the state can change only by a step of {@code Next}.
 *
 * <p>Values are Long, Boolean, String, {@link Atom}, List for a sequence, Set, and Map for a record.
 */
public interface Stepper {
    /** A model value, which may be compared with a value of any type. */
    record Atom(String name) {}

    /** A witness: the latest record that has these fields. A field's value may also be a {@link Where}. */
    record Pattern(Map<String, Object> fields) {
        public boolean matches(Object record) {
            for (Map.Entry<String, Object> field : fields.entrySet()) {
                Object found = ((Map<?, ?>) record).get(field.getKey());
                Object expected = field.getValue();
                if (!(expected instanceof Where where ? where.test().test(found) : expected.equals(found))) {
                    return false;
                }
            }
            return true;
        }
    }

    /** A condition on a field. */
    record Where(String text, Predicate<Object> test) {
        @Override
        public String toString() {
            return text;
        }
    }

    /** Infinite sets, as values of constants. */
    enum All {
        ATOMS,
        SETS
    }

    /** Loads a module with its own copy of TLC, like an {@link Evaluator}. */
    static Stepper of(Path folder, String module) throws IOException {
        List<String> constants = SpecTree.read(folder, module).constants();
        return (Stepper) new Evaluator.Loader()
                .sharing(Stepper.class)
                .load(TlcStepper.class.getName(), folder, module, "Init", "Next", constants);
    }

    /** Begins a behaviour in the state of {@code Init}. */
    void begin(Map<String, Object> constants);

    /** The actions of {@code Next}. */
    List<String> actions();

    /**
     * Takes a step, and returns true, if {@code Next} allows it.
     *
     * @param witnesses a value or a {@link Pattern} for each name that the action's disjunct binds, in their order
     */
    boolean step(String action, Object... witnesses);

    /** The value of a variable that is no set, applied to any arguments. */
    Object get(String variable, Object... arguments);

    /** The length of such a value, which is a sequence. */
    long length(String variable, Object... arguments);

    /** Whether a variable that is a set has this element, or one that matches this {@link Pattern}. */
    boolean contains(String variable, Object element);

    /** The latest element of a variable that is a set which matches a pattern. */
    Object find(String variable, Pattern pattern);

    /** Until the behaviour ends, drops whatever is added to a variable that is a set. */
    void discard(String variable);

    /** Until the behaviour ends, fails at any step that violates a property {@code [][A]_v} of the module's THEOREMs. */
    void checkStepProperties();

    /** Fails if the current state violates an invariant of the module's THEOREMs. */
    void checkInvariants();
}
