package dev.checkedraft.host.disk;

import java.util.SplittableRandom;
import java.util.function.IntSupplier;

/**
 * How a database makes its transactions durable, and how often it checkpoints its WAL.
 *
 * @param syncsDatabase whether the files other than the WAL are fsynced. Only tests turn that off
 * @param fsync makes the commits in the WAL durable
 * @param checkpointFrames gives the WAL length, in frames, of each next WAL checkpoint
 */
public record SyncPolicy(boolean syncsDatabase, SqliteStore.Fsync fsync, IntSupplier checkpointFrames) {
    private static final int MIN_FRAMES = 1_000;
    private static final int MAX_FRAMES = 1_900;

    /**
     * A WAL checkpoint stalls a node's writes for four fsyncs. All nodes write the same entries, so with a fixed length they
     * would stall together. With lengths that differ by node, the others usually still form a quorum.
     */
    static IntSupplier staggered(NodeIdentity owner) {
        SplittableRandom random = new SplittableRandom(owner.node().hashCode());
        return () -> random.nextInt(MIN_FRAMES, MAX_FRAMES);
    }
}
