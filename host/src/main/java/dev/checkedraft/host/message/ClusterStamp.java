package dev.checkedraft.host.message;

import dev.checkedraft.host.table.NodeRows;
import dev.checkedraft.host.table.ReplicatedState;
import java.util.List;

/**
 * Identifies the cluster that a message belongs to. The first two fields are its <i>origin</i>, which all members know
 * from the start.
 *
 * @param firstVoters a hash of the initial voters
 * @param backup a hash of the backup from which the cluster was restored; 0 if there is none
 * @param id the random ID that the cluster has committed; 0 if the sender has not applied it yet
 */
public record ClusterStamp(long firstVoters, long backup, long id) {
    public static ClusterStamp of(List<String> firstVoters, ReplicatedState state) {
        String restored = state.rows().get(NodeRows.RESTORED);
        // A restore from database version 5 or earlier leaves this row empty.
        long backup = restored == null || restored.isEmpty() ? 0 : NodeRows.hash("", restored);
        return new ClusterStamp(NodeRows.hash("", String.join(",", firstVoters)), backup, state.clusterId());
    }

    /** This stamp without its ID. */
    public ClusterStamp origin() {
        return new ClusterStamp(firstVoters, backup, 0);
    }

    /**
     * Whether two stamps can belong to the same cluster. An ID of 0 matches any ID, since a lagging member may not know
     * it yet.
     */
    public boolean isCompatible(ClusterStamp other) {
        return firstVoters == other.firstVoters
                && backup == other.backup
                && (id == other.id || id == 0 || other.id == 0);
    }
}
