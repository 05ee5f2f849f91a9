package dev.checkedraft.server;

import java.util.Set;
import java.util.function.LongSupplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/** What a {@link ServerBuilder} was told. Timeouts are in ticks.
 *
 * @param reorderTicks for how long a follower waits for an AppendEntries that a later one has overtaken
 */
record Settings(
        String id,
        String clusterName,
        Set<String> firstVoters,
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
        @Nullable Leases leases,
        StepObserver observer) {
    /** A clock, the length of a promise, and the drift allowed during one, all in nanoseconds. */
    record Leases(LongSupplier clock, long duration, long drift) {}
}
