package dev.checkedraft.host.replica;

/**
 * Limits how many entries a leader may have appended but not yet applied. A write in the log can no longer be refused,
 * so the log must not hold more work than the state machine can do in about 200 ms.
 */
final class WriteWindow {
    private static final long MAX_WORK_NANOS = 200_000_000;

    /** The largest window after an idle period, when the next commands may cost much more than the last ones did. */
    private static final int INITIAL = 256;

    private static final int MIN = 8;
    private static final int MAX = 8192;

    /** The length of the moving averages: in commands for the cost, and in ticks for the command count. */
    private static final int HISTORY = 16;

    private double nanosPerCommand = 0;
    private double recentCommands = 0;

    void applied(long nanos) {
        nanosPerCommand += (nanos - nanosPerCommand) / HISTORY;
        recentCommands++;
    }

    void tick() {
        recentCommands -= recentCommands / HISTORY;
    }

    long size() {
        double entries = Math.min(INITIAL + recentCommands, MAX_WORK_NANOS / Math.max(1, nanosPerCommand));
        return Math.max(MIN, Math.min(MAX, (long) entries));
    }
}
