package dev.checkedraft.spec.result;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

/** A state of a spec for people to read: each server with its variables, and then the other variables. */
public final class StateText {
    private StateText() {}

    /** The lines, at most {@code width} columns wide where values can be wrapped. */
    public static List<String> of(Map<String, TlaValue> state, int indent, int width) {
        List<String> lines = new ArrayList<>();
        ModelState servers = new ModelState(state);
        Set<String> shown = new HashSet<>();
        for (String server : servers.servers()) {
            StringJoiner brief = new StringJoiner(", ", " ".repeat(indent) + server + ": ", "");
            List<String> more = new ArrayList<>();
            servers.node(server).forEach((variable, value) -> {
                shown.add(variable);
                if (value instanceof TlaValue.Tuple || value instanceof TlaValue.Function) {
                    if (!isAllZero(value)) {
                        more.add(PrettyPrinter.format(variable + " = ", value, indent + server.length() + 2, width));
                    }
                } else if (!value.equals(new TlaValue.Set(Set.of()))) {
                    brief.add(variable + " = " + value);
                }
            });
            lines.add(brief.toString());
            more.forEach(text -> lines.addAll(text.lines().toList()));
        }
        state.forEach((variable, value) -> {
            if (!shown.contains(variable)) {
                lines.addAll(PrettyPrinter.format(variable + " = ", value, indent, width)
                        .lines()
                        .toList());
            }
        });
        return lines;
    }

    /** Whether this is a function whose values are all 0, such as an unused matchIndex. */
    private static boolean isAllZero(TlaValue value) {
        return value instanceof TlaValue.Function function
                && function.values().values().stream().allMatch(new TlaValue.Int(0)::equals);
    }
}
