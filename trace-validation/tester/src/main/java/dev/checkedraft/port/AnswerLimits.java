package dev.checkedraft.port;

import dev.checkedraft.schedule.ScheduleLimits;

/** The limits on what a port's answer may report. Within the length of a line, it could otherwise take any memory. */
public final class AnswerLimits {
    /** The highest index of a snapshot, which stands for as many entries: those of a schedule, and leaders' own. */
    public static final int SNAPSHOT_INDEX = 2 * ScheduleLimits.ENTRIES;

    /** The most messages in one answer. */
    public static final int MESSAGES = 2_000;

    private AnswerLimits() {}

    /** Refuses an answer that has sent this many messages. */
    public static void checkMessages(int count) throws ProtocolException {
        if (count > MESSAGES) {
            throw new ProtocolException("too many messages: one response may contain at most " + MESSAGES);
        }
    }
}
