package dev.checkedraft.spec.result;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A change that a step made to a variable or, if the variable is a function, to its value for one argument.
 *
 * @param where the variable with its arguments, such as {@code matchIndex[s1][s2]}
 * @param from the value before; null if {@code to} was added to a set
 * @param to the value after; null if {@code from} was removed from a set
 */
public record Change(
        String where, @Nullable TlaValue from, @Nullable TlaValue to) {

    /** The changes between two states, given as values by variable, in the order of the second state. */
    public static List<Change> between(Map<String, TlaValue> before, Map<String, TlaValue> after) {
        List<Change> changes = new ArrayList<>();
        after.forEach((variable, to) -> collect(variable, before.getOrDefault(variable, to), to, changes));
        return List.copyOf(changes);
    }

    private static void collect(String where, TlaValue from, TlaValue to, List<Change> changes) {
        if (from.equals(to)) {
            return;
        }
        if (from instanceof TlaValue.Function before
                && to instanceof TlaValue.Function after
                && before.values().keySet().equals(after.values().keySet())) {
            after.values()
                    .forEach((argument, value) -> collect(
                            where + "[" + argument + "]",
                            before.values().getOrDefault(argument, value),
                            value,
                            changes));
        } else if (from instanceof TlaValue.Struct before
                && to instanceof TlaValue.Struct after
                && before.fields().keySet().equals(after.fields().keySet())) {
            after.fields()
                    .forEach((field, value) ->
                            collect(where + "." + field, before.fields().getOrDefault(field, value), value, changes));
        } else if (from instanceof TlaValue.Set before && to instanceof TlaValue.Set after && isLarge(before, after)) {
            before.elements().stream()
                    .filter(element -> !after.elements().contains(element))
                    .forEach(element -> changes.add(new Change(where, element, null)));
            after.elements().stream()
                    .filter(element -> !before.elements().contains(element))
                    .forEach(element -> changes.add(new Change(where, null, element)));
        } else {
            changes.add(new Change(where, from, to));
        }
    }

    /** Whether a set has records or functions as elements, so that listing the changes is clearer than showing both. */
    private static boolean isLarge(TlaValue.Set before, TlaValue.Set after) {
        return java.util.stream.Stream.concat(before.elements().stream(), after.elements().stream())
                .anyMatch(element -> element instanceof TlaValue.Struct || element instanceof TlaValue.Function);
    }

    /**
     * Formats the change on one line if it fits in {@code width} columns after {@code indent}; otherwise continuation
     * lines are indented further.
     */
    public String format(int indent, int width) {
        if (from == null && to != null) {
            return PrettyPrinter.format(where + ": + ", to, indent, width);
        } else if (to == null && from != null) {
            return PrettyPrinter.format(where + ": - ", from, indent, width);
        } else if (from == null || to == null) {
            return " ".repeat(indent) + where;
        }
        String line = " ".repeat(indent) + where + ": " + EntryNotation.abbreviate(from + " -> " + to);
        if (line.length() <= width) {
            return line;
        }
        return PrettyPrinter.format(where + ": ", from, indent, width)
                + "\n"
                + PrettyPrinter.format(" ".repeat(where.length() - 1) + "-> ", to, indent, width);
    }

    @Override
    public String toString() {
        return format(0, Integer.MAX_VALUE);
    }
}
