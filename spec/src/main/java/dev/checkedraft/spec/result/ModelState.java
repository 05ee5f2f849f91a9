package dev.checkedraft.spec.result;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A state of Raft, with access to its servers' variables. Missing variables have their initial values. */
final class ModelState {
    private final Map<String, Map<String, TlaValue>> nodes;

    ModelState(Map<String, TlaValue> state) {
        nodes = Servers.of(state).split(state);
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
        TlaValue vote = node(name).get("votedFor");
        return vote != null
                && nodes.containsKey(Servers.name(vote))
                && !Servers.name(vote).equals(candidate);
    }

    List<TlaValue> log(String name) {
        return node(name).get("log") instanceof TlaValue.Tuple log ? log.elements() : List.of();
    }

    /** The term of the entry at an index; 0 at index 0 and beyond the end. */
    int termAt(String name, int index) {
        List<TlaValue> log = log(name);
        boolean there = index >= 1 && index <= log.size();
        return there && log.get(index - 1) instanceof TlaValue.Struct entry
                ? integer(entry.fields().get("term"))
                : 0;
    }

    static int integer(@Nullable TlaValue value) {
        return value instanceof TlaValue.Int number ? number.value() : 0;
    }
}
