package dev.checkedraft.host.disk;

import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** What one transaction does to a node's persisted rows. */
public sealed interface RowChange {
    /**
     * Persists the rows that have changed, and deletes the entries that the server no longer needs.
     *
     * @param applied the index of the last entry that the rows have applied
     * @param rows the changed rows by name; null for a deleted one
     * @param size the number of rows after the change
     * @param digest the digest of all these rows, as the node has them in memory
     */
    record Checkpoint(long applied, Map<String, ? extends @Nullable String> rows, int size, long digest)
            implements RowChange {}

    /**
     * Adds a chunk of a snapshot to a staging table. Staged rows are not part of the node's state, and a restart drops them.
     *
     * @param table a positive number that no other snapshot has had since the store was opened
     */
    record Stage(long table, List<Map.Entry<String, String>> rows) implements RowChange {}

    /**
     * Stages the last chunk of a snapshot, and replaces all rows and entries with that snapshot. It must be in the same
     * transaction as the Save that depends on the snapshot.
     */
    record Install(Stage last, long applied, int size, long digest) implements RowChange {}

    /** Drops a staged snapshot. */
    record Discard(long table) implements RowChange {}
}
