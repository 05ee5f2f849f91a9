package dev.checkedraft.host.snapshot;

import dev.checkedraft.host.disk.RowChange;

/** Persists changes to staged rows in their order, without waiting. */
@FunctionalInterface
public interface RowWriter {
    /** Queues a change. The callback runs on the node's thread. */
    void write(RowChange change, Runnable whenDurable);
}
