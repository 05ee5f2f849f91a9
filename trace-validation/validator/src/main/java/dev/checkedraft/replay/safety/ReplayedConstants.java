package dev.checkedraft.replay.safety;

import dev.checkedraft.core.Voters;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Unreplayable;
import dev.checkedraft.spec.evaluation.AssumedValues;
import dev.checkedraft.spec.evaluation.State;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.substitute.NotEvaluated;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The spec's constants for one trace, in the evaluator of the {@link EditedProperties}, which also evaluates the
 * assumptions. Servers and clients' values become model values, unless the spec has them as string literals or assumes that
 * they are strings. The constants {@code Value} and {@code Configurations} grow as the trace shows more elements.
 */
final class ReplayedConstants {
    static final TlaValue NIL = new TlaValue.Atom("Nil");
    static final TlaValue NO_OP = new TlaValue.Atom("NoOp");
    static final TlaValue EMPTY = new TlaValue.Set(Set.of());

    final State state;

    private final Set<String> literals;
    private final boolean hasStringServers;
    private final boolean hasStringValues;
    private final boolean prefersModelValues;

    /** The strings that the properties can use: their literals, and the servers that are strings. */
    private final Set<String> propertyStrings;

    /** Null if no assumption mentions Value, or if the properties do not depend on those that do. */
    private final @Nullable AssumedValues assumed;

    /** The placeholder for omitted values, once the trace has needed it. */
    private final Set<TlaValue> unknown = new HashSet<>();

    /** Whether a value or configuration was added since the last {@link #update}. */
    private boolean hasGrown = true;

    /**
     * @param prefersModelValues true to replace each string value by a model value, unless a property could form that string
     * @throws Unreplayable if an assumption does not hold
     */
    @SuppressWarnings("nullness:method.invocation") // the methods do not read `assumed`
    ReplayedConstants(EditedProperties properties, SpecEvaluator spec, boolean prefersModelValues) {
        state = properties.evaluator().newState();
        literals = properties.literals();
        hasStringServers = properties.hasStrings("Server");
        hasStringValues = properties.hasStrings("Value");
        this.prefersModelValues = prefersModelValues;
        propertyStrings = new HashSet<>(properties.propertyLiterals());
        spec.cluster().servers().stream().filter(this::isStringServer).forEach(propertyStrings::add);
        state.set("Server", servers(spec.cluster().servers()));
        state.set("Nil", NIL);
        state.set("NoOp", NO_OP);
        // Without a spare value, a property that quantifies over Value would hold vacuously, or fail for lack of a
        // witness.
        state.set("Value", new TlaValue.Set(Set.of(new TlaValue.Atom("another value"))));
        if (!spec.isFixed()) {
            state.set("Initial", configuration(spec.membership().voters()));
            state.set("Configurations", EMPTY);
        }
        boolean needsAssumptions = !prefersModelValues || properties.mentionsValue();
        try {
            assumed = needsAssumptions && properties.hasNewAssumptions ? state.assume() : null;
        } catch (NotEvaluated e) {
            throw Unreplayable.ofValue(e.reason());
        }
    }

    /** Whether {@link #addValue} checks values against an assumption. */
    boolean restrictsValues() {
        return assumed != null;
    }

    /**
     * Converts a client's value, and adds it to Value.
     *
     * @throws Unreplayable if the assumptions exclude the value
     */
    TlaValue addValue(String text) {
        TlaValue value = value(text);
        try {
            hasGrown |= assumed == null ? state.add("Value", value) : assumed.add(asAssumed(text));
        } catch (NotEvaluated e) {
            throw Unreplayable.ofValue(e.reason());
        }
        return value;
    }

    /** Returns the placeholder for a value that the trace omits, and adds it to Value without checking the assumptions. */
    TlaValue addOmittedValue() {
        TlaValue value = value(Entries.OMITTED);
        hasGrown |= assumed == null ? state.add("Value", value) : unknown.add(value);
        return value;
    }

    /** A client's value as the properties see it. */
    private TlaValue value(String text) {
        return asAssumed(text) instanceof TlaValue.Str ? replaceString(text) : modelValue(text);
    }

    /** A client's value as the assumptions see it. */
    private TlaValue asAssumed(String text) {
        return hasStringValues || literals.contains(text) ? new TlaValue.Str(text) : modelValue(text);
    }

    /** Returns a model value for a string if that is preferred and no property can form the string; else the string. */
    private TlaValue replaceString(String text) {
        return prefersModelValues && !isConcatenation(text, propertyStrings)
                ? modelValue(text)
                : new TlaValue.Str(text);
    }

    private static TlaValue modelValue(String text) {
        // The quotation marks keep a value distinct from a server of that name.
        return new TlaValue.Atom('"' + text + '"');
    }

    /** Whether a text consists of one or more of these parts, as {@code "remove " \o server} does. */
    private static boolean isConcatenation(String text, Set<String> parts) {
        BitSet partEnds = new BitSet();
        for (int start = 0; start >= 0; start = partEnds.nextSetBit(start + 1)) {
            for (String part : parts) {
                if (text.startsWith(part, start)) {
                    partEnds.set(start + part.length());
                }
            }
        }
        return partEnds.get(text.length());
    }

    /** Converts a configuration, and adds it to Configurations. */
    TlaValue addConfiguration(Voters voters) {
        TlaValue configuration = configuration(voters);
        hasGrown |= state.add("Configurations", configuration);
        return configuration;
    }

    /** Prepares the constants for evaluating properties, and returns whether they have changed since the last call. */
    boolean update() {
        boolean hasChanged = hasGrown;
        hasGrown = false;
        if (hasChanged && assumed != null) {
            assumed.assign(unknown, prefersModelValues ? this::replaceString : null);
        }
        return hasChanged;
    }

    private TlaValue configuration(Voters voters) {
        return new TlaValue.Set(voters.sets().stream().map(this::servers).collect(Collectors.toSet()));
    }

    TlaValue servers(List<String> names) {
        return new TlaValue.Set(names.stream().map(this::server).collect(Collectors.toSet()));
    }

    private boolean isStringServer(String name) {
        return hasStringServers || literals.contains(name);
    }

    TlaValue server(String name) {
        return isStringServer(name)
                ? new TlaValue.Str(name)
                : new TlaValue.Atom(name.equals("Nil") || name.equals("NoOp") ? "server " + name : name);
    }
}
