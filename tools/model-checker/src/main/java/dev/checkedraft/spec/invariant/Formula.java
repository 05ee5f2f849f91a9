package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.syntax.Nodes;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpDefNode;

/**
 * One of a user's formulas: a state predicate, or an action property {@code [][A]_v}.
 *
 * @param reads the variables and constants on which it depends, apart from its subscript
 * @param subscript the variables v of {@code [][A]_v}; all variables for a bare action, and none for a state predicate
 * @param isTemporal whether it is written with {@code []}
 */
public record Formula(String name, Set<String> reads, Set<String> subscript, boolean isTemporal) {
    private static final String FORMS =
            "give a state predicate without [], or an action property [][A]_vars with all quantifiers inside A";

    public boolean isOfSteps() {
        return !subscript.isEmpty();
    }

    /** The TLA+ text that claims this formula. {@code instance} is the prefix of the user's module, such as {@code User!}. */
    public String claim(String instance) {
        return isOfSteps() && !isTemporal
                ? "[][" + instance + name + "]_<<" + String.join(", ", subscript) + ">>"
                : instance + name;
    }

    /**
     * Classifies a definition as a state predicate or an action property.
     *
     * @param variables the spec's variables
     * @throws IllegalArgumentException if it is another kind of temporal formula; the message has its location
     */
    public static Formula of(OpDefNode definition, List<String> variables) {
        String name = definition.getName().toString();
        if (definition.getLevel() < LevelConstants.TemporalLevel) {
            boolean isAction = definition.getLevel() == LevelConstants.ActionLevel;
            return new Formula(
                    name,
                    StepProperty.readsOf(definition.getBody()),
                    isAction ? new TreeSet<>(variables) : Set.of(),
                    false);
        }
        List<StepProperty> steps = StepProperty.allOf(definition.getBody());
        if (steps.isEmpty()) {
            throw wrong(
                    definition,
                    "is an unsupported temporal formula, or its subscript is not a tuple of variables: " + FORMS);
        }
        Set<String> reads = new TreeSet<>();
        Set<Set<String>> subscripts = new HashSet<>();
        for (StepProperty step : steps) {
            reads.addAll(step.reads());
            subscripts.add(step.subscript());
        }
        if (subscripts.size() != 1 || subscripts.contains(Collections.<String>emptySet())) {
            throw wrong(definition, "must have exactly one subscript, which lists variables: " + FORMS);
        }
        return new Formula(name, reads, subscripts.iterator().next(), true);
    }

    static IllegalArgumentException wrong(OpDefNode definition, String what) {
        return new IllegalArgumentException(
                Nodes.place(definition.getBody()) + ": " + definition.getName() + " " + what);
    }
}
