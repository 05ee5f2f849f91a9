package dev.checkedraft.trace;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.NamedFields;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The kinds of message in a trace: those of {@code spec/Raft.tla}, and those that only {@code spec/AnyRaft.tla} has.
 */
public enum TraceMessage {
    REQUEST_VOTE(MessageKind.REQUEST_VOTE),
    REQUEST_VOTE_RESPONSE(MessageKind.REQUEST_VOTE_RESPONSE),
    APPEND_ENTRIES(MessageKind.APPEND_ENTRIES),
    APPEND_ENTRIES_RESPONSE(MessageKind.APPEND_ENTRIES_RESPONSE),
    HEARTBEAT(MessageKind.values().length, "Heartbeat", "leaderCommit");

    private final int code;
    private final String label;

    @SuppressWarnings("ImmutableEnumChecker") // the list is List.of's
    private final List<String> ownFields;

    @SuppressWarnings("ImmutableEnumChecker") // the list is Stream.toList's, which is unmodifiable
    private final List<String> fields;

    TraceMessage(MessageKind kind) {
        this(kind.code(), kind.label(), kind.ownFields().toArray(String[]::new));
    }

    TraceMessage(int code, String label, String... ownFields) {
        this.code = code;
        this.label = label;
        this.ownFields = List.of(ownFields);
        fields = NamedFields.names(ownFields);
    }

    /** The ordinal, 0 to 4, in the order above. */
    public int code() {
        return code;
    }

    /** The message's type, as in the spec. */
    public String label() {
        return label;
    }

    /** The fields specific to this kind. */
    public List<String> ownFields() {
        return ownFields;
    }

    /** All fields, in the order in which they are written. */
    public List<String> fields() {
        return fields;
    }

    /** The trace message for a kind of message of the core. */
    public static TraceMessage of(MessageKind kind) {
        return valueOf(kind.name());
    }

    /** The kind with this name; null if there is none. */
    public static @Nullable TraceMessage named(String label) {
        for (TraceMessage message : values()) {
            if (message.label.equals(label)) {
                return message;
            }
        }
        return null;
    }
}
