package dev.checkedraft.host.replica;

import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Status;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A node's state after a turn.
 *
 * @param applied the index up to which the rows have applied the log
 * @param lastCommand an index after which the log has no command
 * @param rows how many rows the service has
 * @param bytes about how much memory all rows take
 * @param digest a hash of all rows, equal on all nodes that have applied the same entries
 * @param lastEntries the end of the log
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
