package dev.checkedraft.trace;

import java.io.IOException;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Reads a log of messages line by line. Anything that violates the format (see {@code docs/FORMAT.md}) throws a {@link
 * TraceFormatException}. Encodings and line ends are those of a trace.
 */
public final class MessageLogReader {
    private final TraceInput in;
    private final MessageLogHeader header;
    private final MessageParser parser;

    MessageLogReader(TraceInput in) throws IOException {
        this.in = in;
        header = new HeaderParser(in.lines, in.name, in.limits).messageLogHeader();
        parser = new MessageParser(in.lines, in.name, in.limits, header.servers());
    }

    public MessageLogHeader header() {
        return header;
    }

    /** Returns the next message, or null at the end of the log. */
    public @Nullable ReportedMessage next() throws IOException {
        if (!in.nextLine()) {
            return null;
        }
        parser.name = in.name;
        return parser.message();
    }

    /** The time of the last message returned, as the log has it; empty if it has none. */
    public String time() {
        return parser.time();
    }

    /** The line of the last message returned. */
    public TraceLocation where() {
        return new TraceLocation(in.name, in.lines.number());
    }
}
