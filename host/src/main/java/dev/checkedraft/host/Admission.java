package dev.checkedraft.host;

import java.util.concurrent.atomic.LongAdder;

/**
 * Decides whether a node accepts another request from its clients.
 *
 * <p>A long queue absorbs a burst. Under sustained overload it only adds latency, and its requests live long enough to
 * cause full garbage collections, so the node then keeps the queue short.
 */
final class Admission {
    /** Overload counts as sustained once most requests were rejected in this many consecutive periods. */
    static final int SUSTAINED_PERIODS = 10;

    /** Under sustained overload, each open request reserves room for an average reply, and at least this many bytes. */
    private static final int MIN_RESERVED_BYTES = 4096;

    /** The lowest limit on open requests. With fewer, the node would be idle while they wait for a quorum. */
    private static final int MIN_OPEN = 64;

    private final long shareBytes;
    private final LongAdder replies = new LongAdder();
    private final LongAdder replyBytes = new LongAdder();
    private final LongAdder excessRejections = new LongAdder();
    private int overloadedPeriods = 0;
    private volatile long maxOpen = Long.MAX_VALUE;

    Admission(long shareBytes) {
        this.shareBytes = shareBytes;
    }

    /** Whether to accept a new request. Any thread may call this method. */
    boolean admit(boolean hasMemory, int openRequests) {
        boolean isAdmitted = hasMemory && openRequests < maxOpen;
        excessRejections.add(isAdmitted ? -1 : 1);
        return isAdmitted;
    }

    void replied(int bytes) {
        replies.increment();
        replyBytes.add(bytes);
    }

    /** Ends a measuring period, and recomputes the limit on open requests. The supervisor calls this regularly. */
    void endPeriod() {
        overloadedPeriods = excessRejections.sumThenReset() > 0 ? overloadedPeriods + 1 : 0;
        long averageReply = replyBytes.sumThenReset() / Math.max(1, replies.sumThenReset());
        maxOpen = overloadedPeriods < SUSTAINED_PERIODS
                ? Long.MAX_VALUE
                : Math.max(MIN_OPEN, shareBytes / Math.max(MIN_RESERVED_BYTES, averageReply));
    }
}
