package dev.checkedraft.server;

import org.checkerframework.checker.nullness.qual.Nullable;

/** The monotonic clock for leases, in nanoseconds since startup. It always reads 0 if leases are disabled. */
final class LeaseClock {
    private final Settings.@Nullable Leases leases;
    private final long origin;

    /** The longest lease that this server may have granted before it restarted, in nanoseconds. */
    private final long promiseBeforeRestart;

    private long lastRead = 0;
    private boolean isBroken = false;

    LeaseClock(Settings.@Nullable Leases leases, long promiseBeforeRestart) {
        this.leases = leases;
        this.origin = leases == null ? 0 : leases.clock().getAsLong();
        this.promiseBeforeRestart = promiseBeforeRestart;
    }

    /**
     * Reads the clock. This can fail, so call it before changing any state. A clock that has gone backwards is never
     * trusted again, because a lease could then outlast the followers' promises not to vote.
     */
    long now() {
        if (leases == null) {
            return 0;
        }
        long now = leases.clock().getAsLong() - origin;
        isBroken |= now < lastRead || now >= Decoder.LIMIT;
        if (isBroken) {
            throw new IllegalStateException("the clock for leases has gone back or jumped, after " + lastRead
                    + " ns: restart the server with a monotonic clock");
        }
        lastRead = now;
        return now;
    }

    /** Reads the clock without side effects. Returns -1 if it has gone backwards or is out of range. */
    long peek() {
        long now = leases == null ? 0 : leases.clock().getAsLong() - origin;
        return isBroken || now < lastRead || now >= Decoder.LIMIT ? -1 : now;
    }

    long lastRead() {
        return lastRead;
    }

    long duration() {
        return leases == null ? 0 : leases.duration();
    }

    long drift() {
        return leases == null ? 0 : leases.drift();
    }

    /** The lease duration to persist: the longest that may be outstanding now or be granted before the next restart. */
    long maxPromise() {
        return lastRead < promiseBeforeRestart ? Math.max(promiseBeforeRestart, duration()) : duration();
    }
}
