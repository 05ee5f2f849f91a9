package dev.checkedraft.trace;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.RaftState;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The fields of a server's state in a trace, in the order in which they are written. Each is a variable
 * of the same name in {@code spec/Raft.tla} and {@code spec/AnyRaft.tla}. Traces, ports and the explorer are all driven
 * by this table. {@code RaftTrace.tla} defines how each field is compared with the spec, for instance {@code role} by
 * {@code SameRole}.
 */
public enum StateField {
    CURRENT_TERM("currentTerm", Type.NUMBER, (node, peers) -> node.currentTerm()),
    VOTED_FOR("votedFor", Type.VOTE, (node, peers) -> Optional.ofNullable(node.votedFor())),
    ROLE("role", Type.ROLE, (node, peers) -> node.role()),
    COMMIT_INDEX("commitIndex", Type.NUMBER, (node, peers) -> node.commitIndex()),
    VOTES_GRANTED("votesGranted", Type.SERVERS, (node, peers) -> node.votesGranted()),
    VOTES_REFUSED("votesRefused", Type.SERVERS, (node, peers) -> node.votesRefused()),
    MATCH_INDEX("matchIndex", Type.INDEXES, (node, peers) -> indexes(peers, node::matchIndex)),
    LOG("log", Type.LOG, (node, peers) -> new LogChange(1, node.log()));

    /** The type of a field's value, with its class in a {@link TraceEvent}. */
    public enum Type {
        /** A term, index or count. */
        NUMBER(Long.class),
        /** A server's name, or empty for no vote. */
        VOTE(Optional.class),
        /** One of {@link #ROLES}. */
        ROLE(String.class),
        /** Servers' names, without duplicates. */
        SERVERS(List.class),
        /** An index for each server. */
        INDEXES(Map.class),
        /** A change to a log. */
        LOG(LogChange.class);

        private final Class<?> valueClass;

        Type(Class<?> valueClass) {
            this.valueClass = valueClass;
        }

        public Class<?> valueClass() {
            return valueClass;
        }
    }

    private interface Reader {
        Object read(RaftState node, List<String> peers);
    }

    /** The roles of a server. */
    public static final List<String> ROLES = List.of("Follower", "Candidate", "Leader");

    /** The names of all fields, in order. */
    public static final List<String> NAMES =
            Stream.of(values()).map(StateField::label).toList();

    private static final Map<String, StateField> BY_NAME = new HashMap<>();

    static {
        for (StateField field : values()) {
            BY_NAME.put(field.label, field);
        }
    }

    private final String label;
    private final Type type;

    @SuppressWarnings("ImmutableEnumChecker") // the functions above are stateless
    private final Reader reader;

    StateField(String label, Type type, Reader reader) {
        this.label = label;
        this.type = type;
        this.reader = reader;
    }

    /** The name in the spec and in traces. */
    public String label() {
        return label;
    }

    public Type type() {
        return type;
    }

    /** The field with this name; null if there is none. */
    public static @Nullable StateField named(String label) {
        return BY_NAME.get(label);
    }

    /** Reads this field from a node of the Java core. */
    Object of(RaftState node, List<String> peers) {
        return reader.read(node, peers);
    }

    /** The field's value on a server that has never run. */
    Object initial(List<String> peers) {
        return switch (type) {
            case NUMBER -> 0L;
            case VOTE -> Optional.empty();
            case ROLE -> "Follower";
            case SERVERS -> List.of();
            case INDEXES -> indexes(peers, peer -> 0);
            case LOG -> new LogChange(1, List.of());
        };
    }

    private static Map<String, Long> indexes(List<String> peers, ToLongFunction<String> index) {
        Map<String, Long> indexes = new LinkedHashMap<>();
        for (String peer : peers) {
            indexes.put(peer, index.applyAsLong(peer));
        }
        return indexes;
    }
}
