package dev.checkedraft.host.snapshot;

/**
 * The limits on what a node keeps in memory. Entry sizes are counted as the server counts them.
 *
 * @param checkpointEntries the number of applied entries after which a checkpoint is taken and the log is compacted
 * @param tailBytes the bytes of already checkpointed entries that are always kept for slow followers. Applying this
 *     many bytes also triggers a checkpoint
 * @param keptBytes the bytes of entries that may be kept for a follower that is catching up or receiving a snapshot. It
 *     also sets the size of the budget for queues and caches
 * @param rowBytes the size limit of the table. Beyond it, a leader accepts no command that grows the table
 * @param partRows the maximum number of rows in a snapshot chunk
 */
public record MemoryLimits(int checkpointEntries, long tailBytes, long keptBytes, long rowBytes, int partRows) {
    /** The memory that a node needs with an empty table. */
    private static final long BASE = 16 << 20;

    /** The limits for a node that may use {@code memory} bytes of the heap. */
    public static MemoryLimits of(long memory) {
        // A third is for the table, and a third for snapshots: a follower's new rows, or a leader's old ones. The rest
        // is for queues and for the log, where small entries take up to twice their counted size.
        return new MemoryLimits(
                8192, Math.min(4 << 20, memory / 128), memory / 16, Math.max(0, memory - BASE) / 3, 1024);
    }
}
