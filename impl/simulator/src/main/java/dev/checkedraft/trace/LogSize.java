package dev.checkedraft.trace;

import dev.checkedraft.text.JsonWriter;
import dev.checkedraft.text.Plurals;
import java.util.Map;

/**
 * The size of a log, or of the entries in a message, where a trace does not contain the entries themselves.
 *
 * @param length the number of entries
 * @param lastTerm the term of the last entry; {@link #UNKNOWN} if not given, 0 if there are no entries
 */
public record LogSize(long length, long lastTerm) implements JsonWriter.Convertible {
    /** The value of {@code lastTerm} if the trace does not give it. */
    public static final long UNKNOWN = -1;

    @Override
    public Object asJson() {
        return lastTerm == UNKNOWN ? Map.of("length", length) : JsonWriter.components(this);
    }

    @Override
    public String toString() {
        return length
                + " " + Plurals.things(length, "entries")
                + (lastTerm == UNKNOWN || length == 0 ? "" : ", the last of term " + lastTerm);
    }
}
