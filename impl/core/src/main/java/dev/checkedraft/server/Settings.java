package dev.checkedraft.server;

import java.util.function.LongSupplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The validated settings from a {@link ServerBuilder}. Timeouts are in ticks.
 *
 * @param asyncWrites whether log writes are asynchronous; false in synchronous mode ({@link ServerBuilder#start})
 * @param reorderTicks how long a follower waits for a missing AppendEntries before rejecting a later one; 0 disables
 *     the {@link ReorderBuffer}
 */
record Settings(
        ServerIdentity owner,
        boolean asyncWrites,
        int heartbeatInterval,
        int minElectionTimeout,
        int maxElectionTimeout,
        long requestTimeout,
        int reorderTicks,
        long seed,
        int maxPacketBytes,
        long maxBytesInFlight,
        long maxWaitingBytes,
        long maxKeptBytes,
        long tailBytes,
        @Nullable Leases leases,
        StepObserver observer) {
    /** The lease clock, the lease duration and the maximum clock drift per lease, all in nanoseconds. */
    record Leases(LongSupplier clock, long duration, long drift) {}
}
