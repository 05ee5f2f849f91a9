package dev.checkedraft.host.disk;

import dev.checkedraft.host.table.NodeRows;
import dev.checkedraft.host.table.Operation.SetClusterId;
import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Save;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The facts about a validated database that decide whether a new backup may replace an existing one.
 *
 * @param clusterId the cluster ID's row, as it will be once the log is applied; null if there is none
 * @param restored the row that names the backup from which the cluster was restored; null if there is none
 * @param hasClientData whether there is a row of the service or of a session, or the log has a command other than
 *     {@link SetClusterId}
 */
record BackupSummary(
        NodeData data,
        Save state,
        @Nullable String clusterId,
        @Nullable String restored,
        boolean hasClientData) {
    /** Validates a database, and summarizes it. */
    static BackupSummary read(Path database) throws IOException, StoreException {
        Map<String, String> hostRows = new HashMap<>();
        AtomicBoolean hasClientData = new AtomicBoolean();
        NodeData data = NodeData.read(database, null, (name, text) -> {
            if (NodeRows.isClientData(name)) {
                hasClientData.set(true);
            } else {
                hostRows.put(name, text);
            }
        });
        Save state = data.state();
        if (state == null || state.lastIndex() == 0) {
            throw new StoreException(database + ": " + Backup.NO_DATA + ": back up another node");
        }
        for (LogEntry entry : state.entries()) {
            if (entry.isCommand() && Backup.proposalIn(entry).operation() instanceof SetClusterId id) {
                hostRows.putIfAbsent(NodeRows.CLUSTER_ID, id.row(entry.index()));
            } else if (entry.isCommand()) {
                hasClientData.set(true);
            }
        }
        return new BackupSummary(
                data, state, hostRows.get(NodeRows.CLUSTER_ID), hostRows.get(NodeRows.RESTORED), hasClientData.get());
    }

    /**
     * Whether the database shows that no client has ever written. An empty table is not enough, since rows can be
     * deleted.
     */
    boolean isUnused() {
        return !hasClientData && restored == null && state.firstIndex() == 1;
    }

    /** Whether this database's cluster was restored from exactly this backup: same name, cluster ID and last entry. */
    boolean isRestoredFrom(BackupSummary backup) {
        return hasNameOf(backup)
                && restored != null
                && restored.startsWith(Backup.nameOf(backup.state, backup.clusterId));
    }

    /**
     * Whether this database can belong to the same cluster as an earlier backup. Both must have the same cluster name
     * and the same {@code restored} row, and their cluster IDs must be equal unless a missing ID has an explanation.
     */
    boolean isOfClusterOf(BackupSummary earlier) {
        if (!hasNameOf(earlier) || !Objects.equals(restored, earlier.restored)) {
            return false;
        } else if (earlier.clusterId != null) {
            // A node that lags may not have learned the ID yet.
            return clusterId == null ? isBehind(earlier) : clusterId.equals(earlier.clusterId);
        }
        // The earlier backup has no ID. That fits if this cluster is an upgraded one, which got its ID after that
        // backup. A new cluster gets its ID before any client's entry.
        long idIndex = clusterId == null ? state.lastIndex() + 1 : SetClusterId.indexIn(clusterId);
        return (hasClientData || restored != null) && idIndex > earlier.data.applied();
    }

    boolean hasIdOf(BackupSummary other) {
        return clusterId != null && clusterId.equals(other.clusterId);
    }

    /**
     * Whether this database certainly has every committed entry that the other has. A higher last term does not prove
     * that: see Figure 8 of the Raft paper.
     */
    boolean covers(BackupSummary other) {
        return !lacksCommitsOf(other) && coversUnappliedEntriesOf(other);
    }

    /**
     * Whether this log has every entry that the other database has not applied, but that may be committed. That is so
     * if this log has the other's last entry. It is also so if the other log lacks an entry that is applied here: the
     * other log then leaves the committed log at or before that entry, so its differing entries were never committed.
     */
    private boolean coversUnappliedEntriesOf(BackupSummary other) {
        return !lacksLastEntryOf(other) || other.lacksCommitsOf(this);
    }

    /**
     * Whether this log lacks an entry that the other database has applied, as that of a rolled-back node does, whatever
     * its term.
     */
    private boolean lacksCommitsOf(BackupSummary other) {
        return lacksEntryOf(other, other.data.applied());
    }

    /**
     * Whether this log lacks the other's last entry. That entry was either never committed, or lost in a rollback, and
     * the two cases look alike.
     */
    boolean lacksLastEntryOf(BackupSummary other) {
        return lacksEntryOf(other, other.state.lastIndex());
    }

    private boolean lacksEntryOf(BackupSummary other, long index) {
        long term = termAt(index);
        long otherTerm = other.termAt(index);
        return state.lastIndex() < index
                || state.lastTerm() < otherTerm
                || (term != 0 && otherTerm != 0 && term != otherTerm);
    }

    /**
     * Whether each database lacks an entry that the other has applied, or they have different entries with the same
     * index and term. Only a rollback causes either.
     */
    boolean contradicts(BackupSummary other) {
        if (lacksCommitsOf(other) && other.lacksCommitsOf(this)) {
            return true;
        }
        Map<Long, LogEntry> own = state.entries().stream().collect(Collectors.toMap(LogEntry::index, entry -> entry));
        return other.state.entries().stream().anyMatch(theirs -> {
            LogEntry ours = own.get(theirs.index());
            return ours != null && ours.term() == theirs.term() && !Arrays.equals(ours.bytes(), theirs.bytes());
        });
    }

    /** The term of an entry; 0 if the log does not have it. */
    private long termAt(long index) {
        if (index == state.lastIndex()) {
            return state.lastTerm();
        }
        return state.entries().stream()
                .filter(entry -> entry.index() == index)
                .mapToLong(LogEntry::term)
                .findAny()
                .orElse(0);
    }

    private boolean hasNameOf(BackupSummary other) {
        return data.owner().cluster().equals(other.data.owner().cluster());
    }

    private boolean isBehind(BackupSummary other) {
        return state.lastTerm() == other.state.lastTerm()
                ? state.lastIndex() < other.state.lastIndex()
                : state.lastTerm() < other.state.lastTerm();
    }
}
