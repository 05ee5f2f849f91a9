package dev.checkedraft.emit;

import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A server's state after its last event, as a reader of the trace knows it, without the log. */
final class EmittedState {
    static final String TERM = "currentTerm";
    static final String VOTE = "votedFor";
    static final String COMMIT = "commitIndex";
    static final String LOG = "log";
    static final String ROLE = "role";
    static final String MATCH = "matchIndex";

    /** The fields that an event may have, in the order in which they are written. */
    private static final List<String> FIELD_ORDER = Stream.concat(
                    TraceEvent.STATE_FIELDS.stream(), Stream.of(TraceEvent.VOTERS))
            .toList();

    /** The fields by name; {@code matchIndex} without zeros. */
    private final Map<String, Object> fields = StateFields.initial().map();

    /** The header's {@code observes} fields, which every reported state should contain, except the log and stored. */
    private final Set<String> observed;

    /** The header's {@code late} fields, which an event contains even if they have not changed. */
    private final Set<String> late;

    private final List<String> peers;

    EmittedState(String node, TraceHeader header, Map<String, Object> initial) {
        peers = header.servers().stream().filter(server -> !server.equals(node)).toList();
        Membership membership = header.membership();
        if (membership != null) {
            fields.put(TraceEvent.VOTERS, membership.voters());
        }
        late = header.late();
        observed = new TreeSet<>(header.observes());
        observed.removeAll(List.of(LOG, TraceEvent.STORED));
        fields.putAll(initial);
        fields.remove(LOG);
    }

    /** Converts a reported state to the form that {@link #changes} takes. */
    static Map<String, Object> normalize(StateFields state) {
        Map<String, Object> whole = state.map();
        if (whole.containsKey(LOG)) {
            throw new IllegalArgumentException(
                    "report the log with appended(), truncated() or log(), not in the state");
        }
        whole.computeIfPresent(MATCH, (field, indexes) -> indexes(indexes));
        return whole;
    }

    Map<String, Object> fields() {
        return Collections.unmodifiableMap(fields);
    }

    long term() {
        return term(fields);
    }

    /** The vote as an {@link java.util.Optional}; null if it is unknown. */
    @Nullable
    Object vote() {
        return fields.get(VOTE);
    }

    long commit() {
        return commit(fields);
    }

    String role() {
        return role(fields);
    }

    static long term(Map<String, Object> state) {
        return state.get(TERM) instanceof Long term ? term : 0;
    }

    static long commit(Map<String, Object> state) {
        return state.get(COMMIT) instanceof Long commit ? commit : 0;
    }

    /** The leader's {@code matchIndex} by peer, without zeros. */
    static Map<String, Long> matches(Map<String, Object> state) {
        return indexes(state.get(MATCH));
    }

    static String role(Map<String, Object> state) {
        return state.get(ROLE) instanceof String role ? role : "Follower";
    }

    /** Whether the trace already contains all fields of this state with these values. */
    boolean isTraced(Map<String, Object> after) {
        return after.entrySet().stream().allMatch(field -> field.getValue().equals(fields.get(field.getKey())));
    }

    /** The fields to write in an event, in order: the changed fields and the {@code late} fields. */
    Map<String, Object> changes(Map<String, Object> after) {
        Map<String, Object> changes = new LinkedHashMap<>();
        for (String field : FIELD_ORDER) {
            Object is = after.get(field);
            Object was = fields.get(field);
            if (is != null && (!is.equals(was) || late.contains(field))) {
                boolean onlyChanged = field.equals(MATCH) && !late.contains(field);
                changes.put(field, onlyChanged ? changedIndexes(indexes(is), was) : is);
            }
        }
        return changes;
    }

    /** Records this state as traced. */
    void record(Map<String, Object> after) {
        fields.clear();
        fields.putAll(after);
    }

    /** The observed fields that are missing from a state. */
    Set<String> unknown(Map<String, Object> after) {
        if (after.keySet().containsAll(observed)) {
            return Set.of();
        }
        Set<String> unknown = new TreeSet<>(observed);
        unknown.removeAll(after.keySet());
        return Collections.unmodifiableSet(unknown);
    }

    /** The match indexes that differ from {@code before}, including zeros; those of all peers if {@code before} is null. */
    private Map<String, Long> changedIndexes(Map<String, Long> is, @Nullable Object before) {
        Map<String, Long> changed = new LinkedHashMap<>();
        if (before == null) {
            peers.forEach(server -> changed.put(server, is.getOrDefault(server, 0L)));
            return changed;
        }
        Map<String, Long> was = indexes(before);
        changed.putAll(is);
        was.keySet().forEach(server -> changed.putIfAbsent(server, 0L));
        changed.entrySet().removeAll(was.entrySet());
        return changed;
    }

    /** The indexes by server, without zeros. */
    private static Map<String, Long> indexes(@Nullable Object value) {
        Map<String, Long> indexes = new LinkedHashMap<>();
        if (value instanceof Map<?, ?> map) {
            map.forEach((server, index) -> {
                if (index instanceof Long number && number != 0) {
                    indexes.put(String.valueOf(server), number);
                }
            });
        }
        return indexes;
    }
}
