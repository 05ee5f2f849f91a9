package dev.checkedraft.host.snapshot;

import dev.checkedraft.host.disk.RowChange;

/** Persists changes to a snapshot's staging table, in order and asynchronously. */
@FunctionalInterface
public interface RowWriter {
    /** Queues a change. The callback runs on the node's thread. */
    void write(RowChange change, Runnable whenDurable);
}
