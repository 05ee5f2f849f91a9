package dev.checkedraft.spec.result;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The servers in a state of Raft, and access to the variables indexed by them. */
record Servers(List<String> names) {
    static final String MESSAGES = "messages";

    /** A variable that every model of Raft has, whose domain is the set of servers. */
    private static final String TERMS = "currentTerm";

    Servers {
        names = List.copyOf(names);
    }

    /** The servers in a state; empty if it is not a state of Raft. */
    static Servers of(Map<String, TlaValue> state) {
        TlaValue terms = state.get(TERMS);
        return new Servers(
                terms == null ? List.of() : List.copyOf(byArgument(terms).keySet()));
    }

    /** A server's name, which may be a model value, a string or a number. */
    static String name(TlaValue server) {
        return server instanceof TlaValue.Str string ? string.value() : server.toString();
    }

    /** Converts a state to maps by server, then by variable. */
    Map<String, Map<String, TlaValue>> split(Map<String, TlaValue> state) {
        Map<String, Map<String, TlaValue>> nodes = new LinkedHashMap<>();
        names.forEach(name -> nodes.put(name, new LinkedHashMap<>()));
        state.forEach((variable, value) -> {
            Map<String, TlaValue> values = byArgument(value);
            if (!names.isEmpty() && List.copyOf(values.keySet()).containsAll(names) && values.size() == names.size()) {
                nodes.forEach((name, of) -> {
                    TlaValue its = values.get(name);
                    if (its != null) {
                        of.put(variable, its);
                    }
                });
            }
        });
        return nodes;
    }

    /** The only server whose variables changed; null if there is none or more than one. */
    @Nullable
    String changed(Map<String, TlaValue> before, Map<String, TlaValue> after) {
        Map<String, Map<String, TlaValue>> old = split(before);
        List<String> changed = new ArrayList<>();
        split(after).forEach((name, values) -> {
            if (!values.equals(old.get(name))) {
                changed.add(name);
            }
        });
        return changed.size() == 1 ? changed.get(0) : null;
    }

    /** The values of a function by argument name, in any form in which TLC prints functions. */
    private static Map<String, TlaValue> byArgument(TlaValue value) {
        Map<String, TlaValue> values = new LinkedHashMap<>();
        if (value instanceof TlaValue.Function function) {
            function.values().forEach((argument, its) -> values.put(name(argument), its));
        } else if (value instanceof TlaValue.Struct struct) {
            values.putAll(struct.fields());
        } else if (value instanceof TlaValue.Tuple tuple) {
            for (int i = 0; i < tuple.elements().size(); i++) {
                values.put(Integer.toString(i + 1), tuple.elements().get(i));
            }
        }
        return values;
    }
}
