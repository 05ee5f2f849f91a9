package dev.checkedraft.core;

import dev.checkedraft.core.Message.AppendEntries;
import java.util.List;

/**
 * A leader's snapshot, for a follower that needs entries which the leader has compacted (section 7). The caller sends
 * it with the state machine's data, in any number of parts, and passes it to {@link Compaction#install} once all of
 * them have arrived.
 *
 * <p>In the spec and in traces it is an AppendEntries with all entries up to the snapshot's index.
 *
 * @param leaderCommit the leader's commit index, which may be less than the snapshot's: a restarted leader does not
 *     know yet what is committed
 */
public record InstallSnapshot(long term, String from, String to, Snapshot snapshot, long leaderCommit) {
    public InstallSnapshot {
        heartbeat(term, from, to, snapshot, leaderCommit);
    }

    /** The heartbeat for a follower that has the snapshot. It also validates the fields of this record. */
    public AppendEntries heartbeat() {
        return heartbeat(term, from, to, snapshot, leaderCommit);
    }

    private static AppendEntries heartbeat(long term, String from, String to, Snapshot snapshot, long leaderCommit) {
        return new AppendEntries(term, from, to, snapshot.index(), snapshot.term(), List.of(), leaderCommit);
    }
}
