package dev.checkedraft.port;

import dev.checkedraft.schedule.ScheduleLimits;

/** Size limits for a port's answer. Without them, even a short line could exhaust the tester's memory. */
public final class AnswerLimits {
    /** The maximum snapshot index. It allows for a schedule's entries plus those that leaders add. */
    public static final int SNAPSHOT_INDEX = 2 * ScheduleLimits.ENTRIES;

    /** The maximum number of messages in one answer. */
    public static final int MESSAGES = 2_000;

    private AnswerLimits() {}

    /** Throws if an answer has too many messages. */
    public static void checkMessages(int count) throws ProtocolException {
        if (count > MESSAGES) {
            throw new ProtocolException("too many messages: one response may contain at most " + MESSAGES);
        }
    }
}
