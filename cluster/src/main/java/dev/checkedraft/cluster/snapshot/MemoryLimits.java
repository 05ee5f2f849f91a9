package dev.checkedraft.cluster.snapshot;

/**
 * Limits what a node keeps in memory.
 *
 * @param kept how many applied entries are always kept for slow followers. Once there are twice as many, the saved state
 *     machine replaces the others.
 * @param keptBytes how many bytes further entries may take while a follower receives them, or a snapshot that precedes
 *     them
 * @param rowBytes how many bytes keys and sessions may take. Beyond that, a leader accepts no values.
 * @param partRows how many rows of the state machine are sent together, at most {@link SnapshotMessage#MAX_ROWS}
 */
public record MemoryLimits(int kept, long keptBytes, long rowBytes, int partRows) {
    /** What a node without keys needs. */
    private static final long BASE = 16 << 20;

    /** The limits for a heap of this size. */
    public static MemoryLimits of(long heap) {
        // Commands have up to 4 KB, so the kept entries take at most an eighth of the heap. While a follower installs a
        // snapshot, it has both the old and the new rows.
        return new MemoryLimits(
                (int) Math.min(8192, heap >> 16), heap / 8, Math.max(0, heap - BASE) / 3, SnapshotMessage.MAX_ROWS);
    }

    /** The limits for this JVM. */
    public static MemoryLimits ofHeap() {
        return of(Runtime.getRuntime().maxMemory());
    }
}
