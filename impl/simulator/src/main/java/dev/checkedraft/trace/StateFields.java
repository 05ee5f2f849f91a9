package dev.checkedraft.trace;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.RaftState;
import dev.checkedraft.core.Voters;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Builds the fields of a server's state in a trace event. An absent field was not observed or did not change. */
public final class StateFields {
    private final Map<String, Object> fields = new LinkedHashMap<>();

    /**
     * All fields of a server of the Java core except its log.
     *
     * @param peers the other servers, without this one: {@code config.peers()}, not {@code config.servers()}
     */
    public static StateFields of(RaftState node, List<String> peers) {
        return all(field -> field.of(node, peers));
    }

    /** All fields except the log of a server that has never run. */
    public static StateFields initial() {
        return all(field -> field.initial(List.of()));
    }

    private static StateFields all(Function<StateField, Object> values) {
        StateFields all = new StateFields();
        for (StateField field : StateField.values()) {
            if (field != StateField.LOG) {
                all.put(field.label(), values.apply(field));
            }
        }
        return all;
    }

    public StateFields currentTerm(long term) {
        return put("currentTerm", number("currentTerm", term));
    }

    /** Sets the server's vote in its current term; null if none. */
    public StateFields votedFor(@Nullable String server) {
        return put("votedFor", Optional.ofNullable(server));
    }

    /** Sets the role: {@code Follower}, {@code Candidate} or {@code Leader}. */
    public StateFields role(String role) {
        if (!StateField.ROLES.contains(role)) {
            throw new IllegalArgumentException(
                    "role must be one of " + String.join(", ", StateField.ROLES) + ", not " + role);
        }
        return put("role", role);
    }

    public StateFields commitIndex(long index) {
        return put("commitIndex", number("commitIndex", index));
    }

    /** Sets the servers that voted for this candidate; empty if it is not a candidate. */
    public StateFields votesGranted(Collection<String> servers) {
        return put("votesGranted", servers.stream().distinct().sorted().toList());
    }

    /** Sets the servers that refused this candidate their vote; empty if it is not a candidate. */
    public StateFields votesRefused(Collection<String> servers) {
        return put("votesRefused", servers.stream().distinct().sorted().toList());
    }

    /**
     * Sets, for each server, the highest index up to which its log is known to match this leader's; 0 for all if this
     * server is not the leader.
     */
    public StateFields matchIndex(Map<String, Long> indexes) {
        indexes.forEach((server, index) -> number("matchIndex of " + server, index));
        return put("matchIndex", new LinkedHashMap<>(indexes));
    }

    /** Sets the voter configuration that is in effect on the server. */
    public StateFields voters(Voters voters) {
        return put(TraceEvent.VOTERS, voters);
    }

    /** Sets the change that the event made to the server's log. */
    public StateFields log(LogChange change) {
        return put("log", change);
    }

    /** Returns a copy without the named field. */
    public StateFields without(String field) {
        StateFields others = new StateFields();
        others.fields.putAll(fields);
        others.fields.remove(field);
        return others;
    }

    /** The fields by name, as in {@link TraceEvent#state}. */
    public Map<String, Object> map() {
        return new LinkedHashMap<>(fields);
    }

    @Override
    public String toString() {
        return fields.toString();
    }

    /** The fields by name, without a copy. */
    Map<String, Object> view() {
        return fields;
    }

    private StateFields put(String field, Object value) {
        fields.put(field, value);
        return this;
    }

    private static long number(String field, long value) {
        if (value < 0) {
            throw new IllegalArgumentException(field + " must not be negative: " + value);
        }
        return value;
    }
}
