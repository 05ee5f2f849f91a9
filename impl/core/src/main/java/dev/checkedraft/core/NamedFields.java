package dev.checkedraft.core;

import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.NonNull;

/** Converts messages to and from fields with the names of {@code spec/Raft.tla}. */
public final class NamedFields {
    private NamedFields() {}

    /** The names of all fields of a kind of message that has these fields of its own, in the order of traces. */
    public static List<String> names(String... own) {
        return Stream.concat(Stream.of("type", "term", "from", "to"), Stream.of(own))
                .toList();
    }

    /**
     * The fields of a message of any kind, which are not validated.
     *
     * @param names as from {@link #names}
     * @param own the values of the kind's own fields, in their order; the last ones may be missing
     */
    public static Map<String, Object> of(
            List<String> names, String type, long term, String from, String to, List<Object> own) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("type", type);
        fields.put("term", term);
        fields.put("from", from);
        fields.put("to", to);
        for (Object value : own) {
            fields.put(names.get(fields.size()), value);
        }
        return fields;
    }

    /** An AppendEntries with a log from its beginning, which is how the spec represents a snapshot. */
    public static Map<String, Object> wholeLog(long term, String from, String to, Object entries, long leaderCommit) {
        MessageKind kind = MessageKind.APPEND_ENTRIES;
        return of(kind.fields(), kind.label(), term, from, to, List.of(0L, 0L, entries, leaderCommit));
    }

    /** Removes the fields in which the messages sent by one action differ, and their type; returns the map. */
    public static Map<String, Object> keepCommon(Map<String, Object> fields) {
        fields.remove("type");
        fields.remove("from");
        fields.remove("to");
        return fields;
    }

    static List<Object> own(Message message) {
        if (message instanceof RequestVote m) {
            return List.of(m.lastLogIndex(), m.lastLogTerm());
        } else if (message instanceof RequestVoteResponse m) {
            return List.of(m.voteGranted());
        } else if (message instanceof AppendEntries m) {
            return List.of(m.prevLogIndex(), m.prevLogTerm(), m.entries(), m.leaderCommit());
        } else if (message instanceof AppendEntriesResponse m) {
            return List.of(m.success(), m.matchIndex());
        }
        throw new AssertionError(message);
    }

    static Message message(MessageKind kind, Map<String, ?> fields) {
        long term = get(fields, "term");
        String from = get(fields, "from");
        String to = get(fields, "to");
        return switch (kind) {
            case REQUEST_VOTE ->
                new RequestVote(term, from, to, get(fields, "lastLogIndex"), get(fields, "lastLogTerm"));
            case REQUEST_VOTE_RESPONSE -> new RequestVoteResponse(term, from, to, get(fields, "voteGranted"));
            case APPEND_ENTRIES ->
                new AppendEntries(
                        term,
                        from,
                        to,
                        get(fields, "prevLogIndex"),
                        get(fields, "prevLogTerm"),
                        get(fields, "entries"),
                        get(fields, "leaderCommit"));
            case APPEND_ENTRIES_RESPONSE ->
                new AppendEntriesResponse(term, from, to, get(fields, "success"), get(fields, "matchIndex"));
        };
    }

    /** A field's value, of the type given by {@link MessageKind.FieldType}. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // each field's type is fixed by its name
    private static <T extends @NonNull Object> T get(Map<String, ?> fields, String name) {
        Object value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException("a message without " + name);
        }
        return (T) value;
    }
}
