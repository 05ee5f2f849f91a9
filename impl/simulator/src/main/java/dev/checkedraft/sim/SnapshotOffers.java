package dev.checkedraft.sim;

import dev.checkedraft.core.Compaction;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import java.util.List;
import java.util.Objects;

/**
 * Checks {@link Compaction#snapshotFor}, on which ports and other callers of the core rely. A {@code RaftServer} decides
 * for itself when to send a snapshot, so no simulated run would otherwise call that method.
 */
final class SnapshotOffers {
    private SnapshotOffers() {}

    /**
     * Checks that a leader offers a snapshot to exactly those peers whose next entry is compacted, and that the snapshot
     * describes the applied entries.
     *
     * @param applied all entries that the leader has applied, from index 1
     */
    static void check(RaftNode leader, List<Entry> applied) {
        int compacted = Math.toIntExact(leader.snapshot().index());
        if (compacted == 0) {
            return;
        }
        for (int index : List.of(compacted, applied.size())) {
            Snapshot snapshot =
                    snapshotOf(applied.subList(0, index), leader.config().voters());
            for (String peer : leader.config().peers()) {
                InstallSnapshot expected = leader.nextIndex(peer) > compacted
                        ? null
                        : new InstallSnapshot(leader.currentTerm(), leader.id(), peer, snapshot, leader.commitIndex());
                InstallSnapshot offered = Compaction.snapshotFor(leader, peer, index);
                if (!Objects.equals(expected, offered)) {
                    throw new IllegalStateException(leader.id() + " has compacted its log up to index " + compacted
                            + ", and its nextIndex for " + peer + " is " + leader.nextIndex(peer)
                            + ", but Compaction.snapshotFor returns " + offered + " instead of " + expected);
                }
            }
        }
    }

    private static Snapshot snapshotOf(List<Entry> entries, Voters initialVoters) {
        Voters voters = initialVoters;
        for (Entry entry : entries) {
            Voters changed = entry.voters();
            voters = changed == null ? voters : changed;
        }
        return new Snapshot(entries.size(), entries.getLast().term(), voters);
    }
}
