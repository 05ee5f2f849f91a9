package dev.checkedraft.trace;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The fields of one line in a log of messages, while it is read. Checks that they are those of the message's type. */
final class MessageLine {
    static final List<TraceMessage> KINDS = List.of(TraceMessage.values());

    /** The fields of all kinds of messages, since the type may come last in a line. */
    static final List<String> FIELDS =
            KINDS.stream().flatMap(kind -> kind.fields().stream()).distinct().toList();

    private static final int TYPE = FIELDS.indexOf("type");
    private static final int TERM = FIELDS.indexOf("term");
    private static final int FROM = FIELDS.indexOf("from");
    private static final int TO = FIELDS.indexOf("to");
    private static final int LAST_LOG_INDEX = FIELDS.indexOf("lastLogIndex");
    private static final int LAST_LOG_TERM = FIELDS.indexOf("lastLogTerm");
    private static final int VOTE_GRANTED = FIELDS.indexOf("voteGranted");
    private static final int PREV_LOG_INDEX = FIELDS.indexOf("prevLogIndex");
    private static final int PREV_LOG_TERM = FIELDS.indexOf("prevLogTerm");
    private static final int ENTRIES = FIELDS.indexOf("entries");
    private static final int LEADER_COMMIT = FIELDS.indexOf("leaderCommit");
    private static final int SUCCESS = FIELDS.indexOf("success");
    private static final int MATCH_INDEX = FIELDS.indexOf("matchIndex");

    /** The fields of each kind, as bits. */
    private static final int[] ALLOWED = KINDS.stream()
            .mapToInt(kind -> kind.fields().stream()
                    .mapToInt(field -> 1 << FIELDS.indexOf(field))
                    .sum())
            .toArray();

    private final List<String> servers;

    /** A type or a server is its position in its list, and a flag is 0 or 1. */
    private final long[] values = new long[FIELDS.size()];

    private Object entries = List.of();
    private int present;

    MessageLine(List<String> servers) {
        this.servers = servers;
    }

    void clear() {
        present = 0;
    }

    /** Sets the field at a position of {@link #FIELDS}. Returns false if the line already had it. */
    boolean set(int field, long value) {
        boolean isNew = !has(field);
        present |= 1 << field;
        values[field] = value;
        return isNew;
    }

    boolean setEntries(Object read) {
        entries = read;
        return set(ENTRIES, 0);
    }

    private boolean has(int field) {
        return (present & (1 << field)) != 0;
    }

    /** Also true of a response without a term that acknowledges nothing. */
    private boolean isRefusal() {
        boolean isEmpty = has(MATCH_INDEX) && values[MATCH_INDEX] == 0 && values[TERM] == 0;
        return (has(VOTE_GRANTED) && values[VOTE_GRANTED] == 0) || (has(SUCCESS) && values[SUCCESS] == 0) || isEmpty;
    }

    /** What is wrong with the fields; null if nothing is. */
    @Nullable
    String problem() {
        if (!has(TYPE)) {
            return "expected a message with \"type\"";
        }
        int allowed = ALLOWED[(int) values[TYPE]];
        // A request may go to all servers, and a refusal acknowledges nothing.
        int optional = (has(VOTE_GRANTED) || has(SUCCESS) ? 0 : 1 << TO) | (isRefusal() ? 1 << MATCH_INDEX : 0);
        int missing = allowed & ~optional & ~present;
        int others = present & ~allowed;
        if (missing != 0 || others != 0) {
            String field = '"' + FIELDS.get(Integer.numberOfTrailingZeros(others != 0 ? others : missing)) + "\" in "
                    + KINDS.get((int) values[TYPE]).label();
            return others != 0 ? "expected no " + field : "expected " + field + ", also if it is 0, false or empty";
        }
        return values[TERM] > 0 || isRefusal()
                ? null
                : "expected a \"term\" of 1 or more; in a response, that of the request";
    }

    /** The message, if there is no {@link #problem}. */
    LoggedMessage message() {
        String from = servers.get((int) values[FROM]);
        long term = values[TERM];
        if (isRefusal()) {
            return new LoggedMessage.Refusal(from, term);
        }
        return switch (KINDS.get((int) values[TYPE])) {
            case REQUEST_VOTE -> new LoggedMessage.Request(from, term, values[LAST_LOG_INDEX], values[LAST_LOG_TERM]);
            case REQUEST_VOTE_RESPONSE -> new LoggedMessage.Vote(from, term, servers.get((int) values[TO]));
            case APPEND_ENTRIES ->
                new LoggedMessage.Entries(
                        from, term, values[PREV_LOG_INDEX], values[PREV_LOG_TERM], entries, values[LEADER_COMMIT]);
            case HEARTBEAT -> new LoggedMessage.Entries(from, term, 0, 0, List.of(), values[LEADER_COMMIT]);
            case APPEND_ENTRIES_RESPONSE ->
                new LoggedMessage.Acknowledgement(from, term, servers.get((int) values[TO]), values[MATCH_INDEX]);
        };
    }
}
