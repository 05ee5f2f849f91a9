package dev.checkedraft.cluster.sim;

import dev.checkedraft.core.SplitMix64;
import dev.checkedraft.host.replica.NodeSettings;
import dev.checkedraft.host.snapshot.MemoryLimits;
import java.util.Random;

/**
 * The settings that all nodes of a run share, drawn from the run's seed. The limits are small, so that short runs reach
 * them.
 *
 * @param maxWaitingBytes the limit on a leader's uncommitted writes, in bytes
 * @param timeoutTicks the timeout of a client's request
 * @param nanosPerEntry how far the clock advances with each applied entry. If it is above 0, an iteration of the event
 *     loop applies only a few entries
 * @param sharesTurns whether some messages are handled together with the next input, as on a busy node
 */
record RunSettings(
        MemoryLimits limits,
        int maxWaitingBytes,
        int timeoutTicks,
        long nanosPerEntry,
        boolean sharesTurns,
        boolean hasShortTraces) {
    /** The approximate size of one entry of the simulated clients. */
    static final int ENTRY_BYTES = 100;

    static RunSettings of(long seed) {
        Random random = new Random(SplitMix64.mix(seed));
        // Keep few entries, so that followers often need a snapshot. In half the runs, it has several chunks.
        long keptBytes = random.nextInt(4) * 3L * ENTRY_BYTES;
        MemoryLimits limits = new MemoryLimits(
                2 + random.nextInt(8),
                random.nextBoolean() ? 0 : keptBytes,
                keptBytes,
                Long.MAX_VALUE,
                random.nextBoolean() ? 1024 : 2);
        return new RunSettings(
                limits,
                random.nextInt(3) == 0 ? 2 * ENTRY_BYTES : 1 << 20,
                random.nextBoolean() ? 12 : 100,
                random.nextInt(3) * NodeSettings.TICK.toNanos() / 5,
                random.nextBoolean(),
                random.nextBoolean());
    }
}
