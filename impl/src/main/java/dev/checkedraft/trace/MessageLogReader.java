package dev.checkedraft.trace;

import java.io.IOException;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Reads a log of messages line by line. Anything that violates the format (see {@code docs/MESSAGES.md}) throws a {@link
 * TraceFormatException}. Encodings and line ends are those of a trace.
 */
public final class MessageLogReader {
    private final TraceInput in;
    private final MessageLogHeader header;
    private final MessageScanner scanner;
    private final MessageParser parser;

    MessageLogReader(TraceInput in) throws IOException {
        this.in = in;
        header = new HeaderParser(in.lines, in.name, in.limits).messageLogHeader();
        scanner = new MessageScanner(header.servers(), in.limits);
        parser = new MessageParser(in.lines, in.name, in.limits, header.servers());
    }

    public MessageLogHeader header() {
        return header;
    }

    /** Returns the next message, or null at the end of the log. */
    public @Nullable LoggedMessage next() throws IOException {
        if (!in.lines.next()) {
            return null;
        }
        LoggedMessage usual = scanner.message(in.lines);
        return usual != null ? usual : parser.message();
    }

    /** The length of the last line, in bytes. */
    public int lineBytes() {
        return in.lines.length();
    }

    /** The line of the last message returned. */
    public TraceLocation where() {
        return new TraceLocation(in.name, in.lines.number());
    }
}
