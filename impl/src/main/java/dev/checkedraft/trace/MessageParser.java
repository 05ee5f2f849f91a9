package dev.checkedraft.trace;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import com.fasterxml.jackson.core.JsonToken;
import dev.checkedraft.core.MessageKind.FieldType;
import dev.checkedraft.text.LineReader;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Parses a line of a log of messages, and checks that it has the fields of its type. */
final class MessageParser extends StateParser {
    /** The most characters in the time of a line. */
    private static final int MAX_TIME = 64;

    private static final List<TraceMessage> KINDS = List.of(TraceMessage.values());
    private static final List<String> TYPES =
            KINDS.stream().map(TraceMessage::label).toList();

    /** The fields of all kinds of messages, since the type may come last in a line. */
    private static final List<String> FIELDS =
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
    private static final int LEADER_COMMIT = FIELDS.indexOf("leaderCommit");
    private static final int SUCCESS = FIELDS.indexOf("success");
    private static final int MATCH_INDEX = FIELDS.indexOf("matchIndex");

    /** The fields of each kind, as bits. */
    private static final int[] ALLOWED = KINDS.stream()
            .mapToInt(kind -> kind.fields().stream()
                    .mapToInt(field -> 1 << FIELDS.indexOf(field))
                    .sum())
            .toArray();

    private static final ObjectFormat<MessageParser> MESSAGE = new ObjectFormat<>("a message");

    static {
        for (String name : FIELDS) {
            int field = FIELDS.indexOf(name);
            FieldType type = FieldType.of(name);
            MESSAGE.key(name, in -> in.read(field, type));
        }
        MESSAGE.key("time", MessageParser::readTime);
    }

    /** The fields of the current line. A type or a server is its position in its list, and a flag is 0 or 1. */
    private final long[] values = new long[FIELDS.size()];

    private int present;
    private @Nullable Object entries;
    private String time = "";

    MessageParser(LineReader lines, String name, TraceLimits limits, List<String> all) {
        super(lines, name, limits);
        version = TraceHeader.MEMBERS; // entries in any form
        servers = all;
    }

    ReportedMessage message() throws IOException {
        return line("a message", () -> {
            Arrays.fill(values, UNKNOWN);
            present = 0;
            entries = null;
            time = "";
            MESSAGE.read(this);
            return checked();
        });
    }

    /** The time of the last line; empty if it has none. */
    String time() {
        return time;
    }

    private boolean read(int field, FieldType type) throws IOException {
        present |= 1 << field;
        switch (type) {
            case TYPE -> values[field] = type();
            case SERVER -> values[field] = serverNumber("a server's name");
            case FLAG -> values[field] = bool() ? 1 : 0;
            case NUMBER -> values[field] = integer();
            case ENTRIES -> entries = requiredEntries();
        }
        return true;
    }

    private int type() throws IOException {
        int position = indexIn(TYPES, "a message's type");
        if (position < 0) {
            throw expected("one of " + TYPES + " (leave out PreVote and other messages)");
        }
        return position;
    }

    private String readTime() throws IOException {
        boolean isScalar =
                is(JsonToken.VALUE_STRING) || is(JsonToken.VALUE_NUMBER_INT) || is(JsonToken.VALUE_NUMBER_FLOAT);
        if (!isScalar || in.getText().length() > MAX_TIME) {
            throw expected("a number, or a string of at most " + MAX_TIME + " characters");
        }
        time = in.getText();
        return time;
    }

    private ReportedMessage checked() throws IOException {
        if (values[TYPE] == UNKNOWN) {
            throw problem("expected a message with \"type\"");
        }
        TraceMessage kind = KINDS.get((int) values[TYPE]);
        long flag = Math.max(values[VOTE_GRANTED], values[SUCCESS]);
        // A response without a term that acknowledges nothing counts as a refusal.
        boolean refuses = flag == 0 || (values[MATCH_INDEX] == 0 && values[TERM] == 0);
        int allowed = ALLOWED[(int) values[TYPE]];
        // A request may go to all servers, and a refusal acknowledges nothing.
        int optional = (flag == UNKNOWN ? 1 << TO : 0) | (refuses ? 1 << MATCH_INDEX : 0);
        int missing = allowed & ~optional & ~present;
        int others = present & ~allowed;
        if (missing != 0 || others != 0) {
            String field = '"' + FIELDS.get(Integer.numberOfTrailingZeros(others != 0 ? others : missing)) + "\" in "
                    + kind.label();
            throw problem(
                    others != 0 ? "expected no " + field : "expected " + field + ", also if it is 0, false or empty");
        } else if (values[TERM] == 0 && !refuses) {
            throw problem("expected a \"term\" of 1 or more; in a response, that of the request");
        }
        return new ReportedMessage(
                kind,
                values[TERM],
                servers.get((int) values[FROM]),
                values[TO] == UNKNOWN ? "" : servers.get((int) values[TO]),
                Math.max(values[LAST_LOG_INDEX], values[PREV_LOG_INDEX]),
                Math.max(values[LAST_LOG_TERM], values[PREV_LOG_TERM]),
                ReportedMessage.entriesIn(entries),
                ReportedMessage.sizeOf(entries),
                values[LEADER_COMMIT],
                flag == UNKNOWN ? null : !refuses,
                values[MATCH_INDEX]);
    }

    @Override
    TraceFormatException unknownKey(String key, ObjectFormat<?> format) throws IOException {
        return format == MESSAGE && key.equals("format")
                ? problem("a second header: remove it, or give the files of one run to validate --merge")
                : super.unknownKey(key, format);
    }

    /** Unlike a trace, a log of messages cannot leave them out. */
    private Object requiredEntries() throws IOException {
        if (is(JsonToken.VALUE_NULL)) {
            throw expected("a list of entries, [] if there are none, or their number as {\"length\":2}");
        }
        return entriesOrSize();
    }
}
