package dev.checkedraft.server;

import dev.checkedraft.core.HardState;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Snapshot;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * What one {@link Output} saves.
 *
 * @param number counts a server's records from 1, so that a missing one is noticed
 * @param base not null if this record is the whole state
 * @param promise the longest promise that may be open, in nanoseconds; a restart waits for so long before it votes
 * @param log the change of the log; with a base, all entries after its snapshot
 */
record SavedRecord(long number, @Nullable Base base, HardState hardState, long promise, LogChange log) {
    /**
     * Whose state this is, and where its log begins.
     *
     * @param target the voters of the snapshot or, in joint consensus, the new ones
     * @param snapshotName the caller's name for the snapshot; null if its index is 0
     */
    record Base(
            String id,
            String clusterName,
            Set<String> firstVoters,
            Snapshot snapshot,
            Set<String> target,
            @Nullable String snapshotName) {
        Base {
            Configurations.checkTarget(snapshot.voters(), target);
        }
    }
}
