package dev.checkedraft.core;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The kinds of message, named as in the spec, with their fields. {@link Action} says which action handles and which
 * sends each kind.
 */
public enum MessageKind {
    REQUEST_VOTE(0, "RequestVote", "lastLogIndex", "lastLogTerm"),
    REQUEST_VOTE_RESPONSE(1, "RequestVoteResponse", "voteGranted"),
    APPEND_ENTRIES(2, "AppendEntries", "prevLogIndex", "prevLogTerm", "entries", "leaderCommit"),
    APPEND_ENTRIES_RESPONSE(3, "AppendEntriesResponse", "success", "matchIndex");

    /** The type of a field's value. A field has the same type in every kind of message. */
    public enum FieldType {
        /** The kind's name. */
        TYPE,
        /** A server's name. */
        SERVER,
        /** A {@code Boolean}. */
        FLAG,
        /** A {@code List} of {@link Entry}. */
        ENTRIES,
        /** A term or an index, a {@code Long}. */
        NUMBER;

        /** The type of the field with this name. */
        public static FieldType of(String name) {
            return switch (name) {
                case "type" -> TYPE;
                case "from", "to" -> SERVER;
                case "voteGranted", "success" -> FLAG;
                case "entries" -> ENTRIES;
                default -> NUMBER;
            };
        }
    }

    private final int code;
    private final String label;

    @SuppressWarnings("ImmutableEnumChecker") // the list is List.of's
    private final List<String> ownFields;

    @SuppressWarnings("ImmutableEnumChecker") // the list is Stream.toList's, which is unmodifiable
    private final List<String> fields;

    MessageKind(int code, String label, String... ownFields) {
        this.code = code;
        this.label = label;
        this.ownFields = List.of(ownFields);
        fields = NamedFields.names(ownFields);
    }

    /** The ordinal, 0 to 3, in the order above. */
    public int code() {
        return code;
    }

    /** The name in the spec, in traces and in schedules. */
    public String label() {
        return label;
    }

    /** The fields specific to this kind, in the order of figure 2. */
    public List<String> ownFields() {
        return ownFields;
    }

    /** All fields, in the order in which traces list them. */
    public List<String> fields() {
        return fields;
    }

    static MessageKind of(Message message) {
        if (message instanceof Message.AppendEntries) {
            return APPEND_ENTRIES;
        } else if (message instanceof Message.AppendEntriesResponse) {
            return APPEND_ENTRIES_RESPONSE;
        }
        return message instanceof Message.RequestVote ? REQUEST_VOTE : REQUEST_VOTE_RESPONSE;
    }

    /** The kind with this name; null if there is none. */
    public static @Nullable MessageKind named(String label) {
        for (MessageKind kind : values()) {
            if (kind.label.equals(label)) {
                return kind;
            }
        }
        return null;
    }

    /** The action with which the recipient handles such a message. */
    public Action handledBy() {
        for (Action action : Action.values()) {
            if (action.handles() == this) {
                return action;
            }
        }
        throw new AssertionError(this);
    }
}
