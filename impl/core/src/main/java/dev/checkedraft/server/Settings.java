package dev.checkedraft.server;

import java.util.Set;
import java.util.function.LongSupplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/** What a {@link ServerBuilder} was told. Timeouts are in ticks. */
record Settings(
        String id,
        Set<String> firstVoters,
        int heartbeatInterval,
        int minElectionTimeout,
        int maxElectionTimeout,
        long requestTimeout,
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
