package dev.checkedraft.host.snapshot;

/**
 * Limits what a node keeps in memory. The bytes of entries are counted as the server counts them.
 *
 * @param checkpointEntries after how many applied entries the rows are saved, and replace these entries
 * @param tailBytes how many bytes of such entries are always kept for slow followers. The rows are also saved after so many
 * @param keptBytes how many bytes entries may take while a follower receives them, or a snapshot that precedes them. It
 *     also sets the size of the budget for queues and caches
 * @param rowBytes how many bytes the rows may take. Beyond that, a leader accepts no command that adds to them
 * @param partRows how many rows are sent together
 */
public record MemoryLimits(int checkpointEntries, long tailBytes, long keptBytes, long rowBytes, int partRows) {
    /** What a node without rows needs. */
    private static final long BASE = 16 << 20;

    /** The limits for a node that may use so many bytes of the heap. */
    public static MemoryLimits of(long memory) {
        // A third is for the table, and a third for snapshots: a follower's new rows, or a leader's old ones.
        // The rest is for queues, and for the log, in which small entries take up to twice their count.
        return new MemoryLimits(
                8192, Math.min(4 << 20, memory / 128), memory / 16, Math.max(0, memory - BASE) / 3, 1024);
    }
}
