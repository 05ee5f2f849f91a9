package dev.checkedraft.host.disk;

import java.util.SplittableRandom;
import java.util.function.IntSupplier;

/**
 * How a database makes its transactions durable, and how often it checkpoints its WAL.
 *
 * @param syncsDatabase whether anything other than the commits is fsynced. Only tests turn that off
 * @param fsync makes the commits in the WAL durable
 * @param checkpointFrames gives the WAL length, in frames, of each next WAL checkpoint
 */
public record SyncPolicy(boolean syncsDatabase, SqliteStore.Fsync fsync, IntSupplier checkpointFrames) {
    private static final int MIN_FRAMES = 1_700;
    private static final int MAX_FRAMES = 2_000;

    /**
     * Randomized WAL lengths for checkpoints, different for each node. A WAL checkpoint stalls a node's writes for four
     * fsyncs, so the WAL is allowed to grow almost to its size limit first. Followers write the same transactions, so
     * with equal lengths they would all stall at once, which would delay commits.
     */
    static IntSupplier staggered(NodeIdentity owner) {
        SplittableRandom random = new SplittableRandom(owner.node().hashCode());
        return () -> random.nextInt(MIN_FRAMES, MAX_FRAMES);
    }
}
