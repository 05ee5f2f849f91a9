package dev.checkedraft.trace;

import dev.checkedraft.core.Entry;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A message as an adapter, a trace or a log of messages reports it. Any field may be unknown: a number is then {@link
 * #UNKNOWN}, and a name empty. So are the fields that a kind of message does not have.
 *
 * @param logIndex {@code lastLogIndex} of a RequestVote, {@code prevLogIndex} of an AppendEntries
 * @param logTerm the term of the entry at that index
 * @param entries empty if only their size is reported, as for a snapshot
 * @param size the number of entries, and the term of the last; null if it is unknown
 * @param agrees {@code voteGranted} or {@code success}; null if it is unknown
 */
public record ReportedMessage(
        TraceMessage kind,
        long term,
        String from,
        String to,
        long logIndex,
        long logTerm,
        List<Entry> entries,
        @Nullable LogSize size,
        long leaderCommit,
        @Nullable Boolean agrees,
        long matchIndex) {
    public static final long UNKNOWN = LogSize.UNKNOWN;

    /** Stands for an absent message. Every field is unknown, and its kind means nothing. */
    public static final ReportedMessage NONE = of(TraceMessage.HEARTBEAT, null);

    /** Converts a message's fields, as in {@link TraceEvent#msg}; null if their {@code type} is not a known kind. */
    public static @Nullable ReportedMessage of(Map<String, Object> fields) {
        TraceMessage kind = TraceMessage.named(String.valueOf(fields.get("type")));
        return kind == null ? null : of(kind, fields);
    }

    /** Converts the fields of a message of this kind. If {@code given} is null, all fields are unknown. */
    public static ReportedMessage of(TraceMessage kind, @Nullable Map<String, Object> given) {
        Map<String, Object> fields = given == null ? Map.of() : given;
        boolean isRequestVote = kind == TraceMessage.REQUEST_VOTE;
        Object agrees = fields.get(kind == TraceMessage.REQUEST_VOTE_RESPONSE ? "voteGranted" : "success");
        return new ReportedMessage(
                kind,
                number(fields.get("term")),
                fields.get("from") instanceof String from ? from : "",
                fields.get("to") instanceof String to ? to : "",
                number(fields.get(isRequestVote ? "lastLogIndex" : "prevLogIndex")),
                number(fields.get(isRequestVote ? "lastLogTerm" : "prevLogTerm")),
                entriesIn(fields.get("entries")),
                sizeOf(fields.get("entries")),
                number(fields.get("leaderCommit")),
                agrees instanceof Boolean flag ? flag : null,
                number(fields.get("matchIndex")));
    }

    static long number(@Nullable Object value) {
        return value instanceof Long number ? number : UNKNOWN;
    }

    @SuppressWarnings("unchecked") // TraceEvent specifies the types of the fields
    private static List<Entry> entriesIn(@Nullable Object field) {
        return field instanceof List<?> ? (List<Entry>) field : List.of();
    }

    private static @Nullable LogSize sizeOf(@Nullable Object field) {
        if (!(field instanceof List<?>)) {
            return field instanceof LogSize size ? size : null;
        }
        List<Entry> all = entriesIn(field);
        return new LogSize(all.size(), all.isEmpty() ? 0 : all.getLast().term());
    }

    /** Returns this message with the given sender and receiver filled in where they are not reported. */
    public ReportedMessage between(String sender, String receiver) {
        return new ReportedMessage(
                kind,
                term,
                from.isEmpty() ? sender : from,
                to.isEmpty() ? receiver : to,
                logIndex,
                logTerm,
                entries,
                size,
                leaderCommit,
                agrees,
                matchIndex);
    }

    public boolean isResponse() {
        return kind == TraceMessage.REQUEST_VOTE_RESPONSE || kind == TraceMessage.APPEND_ENTRIES_RESPONSE;
    }

    /** Whether it is a RequestVote, or the response to one. */
    public boolean isOfElection() {
        return kind == TraceMessage.REQUEST_VOTE || kind == TraceMessage.REQUEST_VOTE_RESPONSE;
    }

    /** Whether it is an AppendEntries or a Heartbeat. */
    public boolean isFromLeader() {
        return !isResponse() && !isOfElection();
    }

    /** Whether this message could answer the request: it is the matching kind of response, and goes to the request's sender. */
    public boolean isResponseTo(ReportedMessage request) {
        return isResponse()
                && !request.isResponse()
                && to.equals(request.from)
                && isOfElection() == request.isOfElection();
    }

    /** Whether it is known to grant a vote, or to report success. */
    public boolean accepts() {
        return Boolean.TRUE.equals(agrees);
    }

    public boolean refuses() {
        return Boolean.FALSE.equals(agrees);
    }

    /** The index of the last entry that an AppendEntries covers, which may be unknown; 0 for other messages. */
    public long lastIndex() {
        LogSize known = size;
        if (kind != TraceMessage.APPEND_ENTRIES) {
            return 0;
        }
        return known == null || logIndex == UNKNOWN ? UNKNOWN : logIndex + known.length();
    }

    /** The term of the entry at {@link #lastIndex}, which may be {@link #UNKNOWN}. */
    public long lastTerm() {
        LogSize known = size;
        return known == null ? UNKNOWN : known.length() == 0 ? logTerm : known.lastTerm();
    }

    /** Whether {@link #entries} has the message's entries, as opposed to their number alone, or nothing. */
    public boolean listsEntries() {
        LogSize known = size;
        return known != null && known.length() == entries.size();
    }

    /** The index that a successful AppendEntriesResponse acknowledges; 0 if it is unknown, and for other messages. */
    public long acknowledged() {
        return accepts() ? Math.max(0, matchIndex) : 0;
    }

    /** Whether the message is known to carry entries, at a known log position. */
    public boolean hasEntries() {
        return lastIndex() > Math.max(0, logIndex);
    }

    /**
     * Whether the message may be a snapshot: it starts at index 1, reports only its size, and marks all its entries committed.
     */
    public boolean isSnapshot() {
        return hasEntries() && entries.isEmpty() && logIndex == 0 && leaderCommit >= lastIndex();
    }
}
