package dev.checkedraft.core;

import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Role.Leader;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Log compaction: snapshots replace the beginning of a log (section 7). A leader's snapshot is, in the spec and in
 * traces, an AppendEntries with all entries up to its index.
 *
 * <p>The caller has three more requirements:
 *
 * <ul>
 *   <li>Persist the result of {@link #compact} atomically with the state machine's data, which must match the snapshot
 *       index. After {@link #install}, replace both.
 *   <li>On the leader, call {@link #snapshotFor} for each peer at least once per heartbeat. A {@link Ready} never
 *       requests a snapshot, so a follower that needs compacted entries would otherwise never catch up. A snapshot may
 *       be sent in chunks, interleaved with heartbeats.
 *   <li>Pass {@code snapshotFor} the index of the data you send. The persisted snapshot is always valid. The live state
 *       machine is valid only if the node has already delivered its last applied entry, which may not be the case after
 *       a restart.
 * </ul>
 */
public final class Compaction {
    private Compaction() {}

    /**
     * Replaces the entries up to an index by a snapshot. The caller must persist the returned snapshot and the state
     * machine's data at that index in one step, after the Readys so far and before later ones.
     *
     * @param index the index of an entry that a {@link Ready} has handed out
     */
    public static Snapshot compact(RaftNode node, long index) {
        Log log = node.raft.log();
        long first = log.snapshot().index();
        if (index <= first || index > node.handedOut) {
            throw new InvalidInputException(node.id() + " cannot give up the entries up to " + index
                    + ": expected an index after " + first + ", up to " + node.handedOut);
        }
        log.beginAfter(log.snapshotAt(index));
        return log.snapshot();
    }

    /**
     * The snapshot that a follower needs because entries that it lacks were compacted; null if it needs none. Like
     * any message, send it only once the Readys so far are durable.
     *
     * <p>No {@link Ready} asks for a snapshot. Once you compact, call this at a leader for each peer, at least with each
     * heartbeat: otherwise a follower that is behind never catches up, and the leader may need it to commit.
     *
     * @param applied the index of the data that you send with it. That of the saved snapshot, {@code
     *     node.snapshot().index()}, is always valid. That of the state machine is valid if this node has handed the entry
     *     out, which it may not have done yet after a restart
     */
    public static @Nullable InstallSnapshot snapshotFor(RaftNode node, String peer, long applied) {
        Raft raft = node.raft;
        long first = node.snapshot().index();
        if (applied < first || applied > node.handedOut) {
            throw new InvalidInputException(node.id() + " cannot have applied the entries up to " + applied
                    + ": expected an index from " + first + " to " + node.handedOut
                    + ". After a restart, send the saved snapshot, of index " + first);
        }
        return raft.role() instanceof Leader leader && leader.of(peer).nextIndex() <= first
                ? new InstallSnapshot(
                        raft.currentTerm(), node.id(), peer, raft.log().snapshotAt(applied), raft.commitIndex())
                : null;
    }

    /**
     * Handles a leader's snapshot once all of its data has arrived. If {@link Ready#snapshot} is null, discard the
     * data: the log contains it already, or the leader was deposed.
     */
    public static Ready install(RaftNode node, InstallSnapshot message) {
        node.checkAddress(message.from(), message.to());
        return node.after(Action.HANDLE_APPEND_ENTRIES, () -> install(node.raft, message));
    }

    /**
     * Has the same effect as {@link Raft#handleAppendEntries} with all entries up to the snapshot's index. If the log
     * already contains the snapshot's last entry, all entries are kept (figure 13).
     */
    private static void install(Raft raft, InstallSnapshot m) {
        if (m.term() < raft.currentTerm()) {
            raft.handleAppendEntries(new AppendEntries(m.term(), m.from(), m.to(), 0, 0, List.of(), 0));
            return;
        }
        InputChecks.checkLeader(
                raft, m.term(), m.from(), m.snapshot().index(), m.snapshot().term());
        if (!raft.log().hasTerm(m.snapshot().index(), m.snapshot().term())) {
            raft.log().beginAfter(m.snapshot());
        }
        // The log now matches the leader's up to there.
        raft.handleAppendEntries(m.heartbeat());
    }
}
