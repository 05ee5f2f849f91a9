package dev.checkedraft.spec.result;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sorts variables and message fields in the order in which Raft.tla declares them, since TLC's order depends on hashes.
 */
public final class ReadingOrder {
    private static final List<String> VARIABLES = List.of(
            "currentTerm", "votedFor", "log", "role", "commitIndex", "votesGranted", "votesRefused", "matchIndex");
    private static final List<String> FIELDS = List.of(
            "type",
            "term",
            "from",
            "to",
            "lastLogIndex",
            "lastLogTerm",
            "voteGranted",
            "prevLogIndex",
            "prevLogTerm",
            "entries",
            "leaderCommit",
            "success",
            "matchIndex");

    private ReadingOrder() {}

    /**
     * Returns a sorted, modifiable copy. Variables that Raft does not declare follow the others, and messages come
     * last.
     */
    public static Map<String, TlaValue> ofVariables(Map<String, TlaValue> state) {
        return sorted(state, VARIABLES);
    }

    /** Returns a sorted, modifiable copy. Unknown fields come last. */
    public static Map<String, TlaValue> ofFields(Map<String, TlaValue> message) {
        return sorted(message, FIELDS);
    }

    private static Map<String, TlaValue> sorted(Map<String, TlaValue> values, List<String> order) {
        Map<String, TlaValue> sorted = new LinkedHashMap<>();
        values.entrySet().stream()
                .sorted(Comparator.comparingInt(named -> rank(named.getKey(), order)))
                .forEach(named -> sorted.put(named.getKey(), named.getValue()));
        return sorted;
    }

    private static int rank(String name, List<String> order) {
        int index = order.indexOf(name);
        if (name.equals(ModelState.MESSAGES)) {
            return Integer.MAX_VALUE;
        }
        return index < 0 ? order.size() : index;
    }
}
