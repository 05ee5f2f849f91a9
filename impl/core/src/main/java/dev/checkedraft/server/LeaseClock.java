package dev.checkedraft.server;

import org.checkerframework.checker.nullness.qual.Nullable;

/** The time of leases, in nanoseconds since the server started, and the length of its promises. Without leases, 0. */
final class LeaseClock {
    private final Settings.@Nullable Leases leases;
    private final long origin;

    /** The longest promise that the server may have made before this start. */
    private final long earlierPromise;

    private long last = 0;
    private boolean isBroken = false;

    LeaseClock(Settings.@Nullable Leases leases, long earlierPromise) {
        this.leases = leases;
        this.origin = leases == null ? 0 : leases.clock().getAsLong();
        this.earlierPromise = earlierPromise;
    }

    /**
     * Reads the clock. Each input that needs the time does so before it changes anything. A clock that went back once
     * is never trusted again, since a lease would then outlast its promises.
     */
    long now() {
        if (leases == null) {
            return 0;
        }
        long now = leases.clock().getAsLong() - origin;
        isBroken |= now < last || now >= Decoder.LIMIT;
        if (isBroken) {
            throw new IllegalStateException("the clock for leases has gone back or jumped, after " + last
                    + " ns: restart the server with a monotonic clock");
        }
        last = now;
        return now;
    }

    /** Reads the clock without remembering the time. Returns -1 if it is broken. */
    long peek() {
        long now = leases == null ? 0 : leases.clock().getAsLong() - origin;
        return isBroken || now < last || now >= Decoder.LIMIT ? -1 : now;
    }

    long lastRead() {
        return last;
    }

    long duration() {
        return leases == null ? 0 : leases.duration();
    }

    long drift() {
        return leases == null ? 0 : leases.drift();
    }

    /** The longest promise that may be open now, or be made before the next restart. */
    long longestPromise() {
        return last < earlierPromise ? Math.max(earlierPromise, duration()) : duration();
    }
}
