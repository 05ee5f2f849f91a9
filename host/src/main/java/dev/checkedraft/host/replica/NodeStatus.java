package dev.checkedraft.host.replica;

import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Status;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A node's state after a turn.
 *
 * @param applied the last log index that has been applied to the rows
 * @param lastCommand an index after which the log has no command
 * @param rows the number of rows that belong to the service
 * @param bytes the approximate memory use of all rows
 * @param digest a hash of all rows, equal on all nodes that have applied the same entries
 * @param lastEntries the last few entries of the log
 */
public record NodeStatus(
        Status server,
        @Nullable String votedFor,
        long applied,
        long lastCommand,
        int rows,
        int sessions,
        long bytes,
        long digest,
        List<LogEntry> lastEntries) {}
