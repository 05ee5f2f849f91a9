package dev.checkedraft.trace;

/**
 * Limits on what the reader accepts from an untrusted trace.
 *
 * @param lineBytes the maximum length of a line in bytes, without its terminator
 * @param logEntries the maximum length of a log, in entries
 */
public record TraceLimits(int lineBytes, int logEntries) {
    /** Allows lines of up to 1 MiB, and logs of up to {@link TraceEvent#MAX_NUMBER} entries. */
    public static final TraceLimits DEFAULT = new TraceLimits(1 << 20, TraceEvent.MAX_NUMBER);

    public TraceLimits {
        if (lineBytes < 2 || lineBytes > 1 << 28 || logEntries < 0) {
            throw new IllegalArgumentException("a line of " + lineBytes + " bytes, a log of " + logEntries);
        }
    }
}
