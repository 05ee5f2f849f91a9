package dev.checkedraft.spec.result;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A state of Raft, with access to its servers' variables. Missing variables have their initial values. */
final class ModelState {
    static final String MESSAGES = "messages";

    /** The values of the variables that are indexed by server: by server, then by variable. */
    private final Map<String, Map<String, TlaValue>> nodes = new LinkedHashMap<>();

    ModelState(Map<String, TlaValue> state) {
        // Every model of Raft has this variable.
        Set<String> servers = TlaValue.byArgument(state.get("currentTerm")).keySet();
        state.forEach((variable, value) -> {
            Map<String, TlaValue> values = TlaValue.byArgument(value);
            if (values.keySet().equals(servers)) {
                values.forEach((server, its) -> nodes.computeIfAbsent(server, first -> new LinkedHashMap<>())
                        .put(variable, its));
            }
        });
    }

    /** The servers; empty if this is not a state of Raft. */
    List<String> servers() {
        return List.copyOf(nodes.keySet());
    }

    /** The only server whose variables changed; null if there is none or more than one. */
    @Nullable
    String changedSince(ModelState before) {
        List<String> changed = servers().stream()
                .filter(name -> !node(name).equals(before.node(name)))
                .toList();
        return changed.size() == 1 ? changed.get(0) : null;
    }

    /** The variables of a server. */
    Map<String, TlaValue> node(String name) {
        return nodes.getOrDefault(name, Map.of());
    }

    int term(String name) {
        return integer(node(name).get("currentTerm"));
    }

    int commitIndex(String name) {
        return integer(node(name).get("commitIndex"));
    }

    boolean leads(String name, int term) {
        return term(name) == term && is(name, "Leader");
    }

    boolean follows(String name, int term) {
        return term(name) == term && is(name, "Follower");
    }

    boolean is(String name, String role) {
        return Objects.equals(node(name).get("role"), new TlaValue.Str(role));
    }

    /** Whether the server has voted for someone other than {@code candidate} in its current term. */
    boolean votedAgainst(String name, String candidate) {
        String vote = TlaValue.plainText(node(name).get("votedFor"));
        return nodes.containsKey(vote) && !vote.equals(candidate);
    }

    List<TlaValue> log(String name) {
        return sequence(node(name).get("log"));
    }

    /** The term of the entry at an index; 0 at index 0 and beyond the end. */
    int termAt(String name, int index) {
        List<TlaValue> log = log(name);
        boolean there = index >= 1 && index <= log.size();
        return there && log.get(index - 1) instanceof TlaValue.Struct entry
                ? integer(entry.fields().get("term"))
                : 0;
    }

    static List<TlaValue> sequence(@Nullable TlaValue value) {
        return value instanceof TlaValue.Tuple tuple ? tuple.elements() : List.of();
    }

    static int integer(@Nullable TlaValue value) {
        return value instanceof TlaValue.Int number ? number.value() : 0;
    }
}
