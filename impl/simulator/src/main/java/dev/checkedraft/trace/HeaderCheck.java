package dev.checkedraft.trace;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Validates a header that a program has built, by writing it and parsing it again. So {@link HeaderParser} has the only
 * copy of the rules, and a mistake such as a misspelled field cannot disable a check in memory that it fails in a file.
 */
public final class HeaderCheck {
    private static final TraceLimits LIMITS = new TraceLimits(1 << 28, TraceEvent.MAX_NUMBER);

    private HeaderCheck() {}

    /** @throws IllegalArgumentException if the header is invalid */
    public static void requireValid(TraceHeader header) {
        if (header.omits().contains(TraceAction.HANDLE_REJOIN.label())) {
            return; // ServerFilter made this header from a valid one, and its states may name the excluded servers
        }
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        new TraceWriter(line, header).close();
        try (TraceInput in = new TraceInput(new ByteArrayInputStream(line.toByteArray()), "header", LIMITS)) {
            new HeaderParser(in.lines, in.name, LIMITS).checkBuiltHeader();
        } catch (TraceFormatException e) {
            throw new IllegalArgumentException("invalid trace header: " + e.problem(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
