package dev.checkedraft.cluster.replica;

import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.options.Lease;
import dev.checkedraft.options.Transfer.TimeoutNow;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Handles leader leases, under which a leader answers reads without asking other nodes: connects {@link Lease} with the
 * node's messages. Uses the {@linkplain Input.Time time} of a clock that does not stop with the node, and does nothing
 * before the first such time.
 */
final class Leases {
    /** By how many ticks a leader's lease is shorter than its followers' promises, besides one for rounding. */
    private static final int DRIFT = 1;

    /** The lease value of a vote request if the leader itself asked the sender to stand for election. */
    private static final long RELEASED = 1;

    private RaftNode core;
    private @Nullable Lease lease = null;
    private long time = 0;

    /** The leader that this node last heard from. */
    private String leader = "";

    /** The leader's term. */
    private long term = 0;

    /** The last stamp that the leader sent. */
    private long stamp = 0;

    /** The last term in which this node stood for election at its leader's request. */
    private long requestedTerm = 0;

    Leases(RaftNode core) {
        this.core = core;
    }

    /** Continues with a new core. The promises of the old one remain valid. */
    void replaceCore(RaftNode newCore) {
        core = newCore;
        lease = lease == null ? null : new Lease(newCore, DRIFT);
    }

    void advanceTo(long now) {
        Lease current = lease;
        if (current == null) {
            lease = new Lease(core, DRIFT);
            time = now;
            return;
        }
        for (; time < now; time++) {
            current.tick();
        }
    }

    /** Whether the node may handle a message: it grants no vote while it has a promise to another leader. */
    boolean allows(Input.RaftMessage raft) {
        Lease current = lease;
        return current == null
                || (raft.message() instanceof RequestVote && raft.lease() == RELEASED)
                || current.allows(raft.message());
    }

    /** Updates the lease after the node has handled a message. */
    void handled(Input.RaftMessage raft) {
        Lease current = lease;
        if (current == null || raft.lease() == 0 || raft.message().term() != core.currentTerm()) {
            return;
        }
        if (raft.message() instanceof AppendEntries) {
            current.followed(raft.from());
            stamp = raft.from().equals(leader) && term == core.currentTerm()
                    ? Math.max(stamp, raft.lease())
                    : raft.lease();
            leader = raft.from();
            term = core.currentTerm();
        } else if (raft.message() instanceof AppendEntriesResponse && core.isLeader()) {
            current.heard(raft.from(), raft.lease() - 1);
        }
    }

    /**
     * Updates the lease after the node has handled a TimeoutNow.
     *
     * @param stood whether the node has stood for election
     */
    void handled(TimeoutNow message, boolean stood) {
        requestedTerm = stood ? message.term() + 1 : requestedTerm;
    }

    /** Adds the lease's value to an outgoing message. */
    Input.PeerMessage stamped(Input.PeerMessage outgoing) {
        Lease current = lease;
        if (current == null || !(outgoing instanceof Input.RaftMessage raft)) {
            return outgoing;
        }
        long value = 0;
        if (raft.message() instanceof AppendEntries) {
            value = current.stamp() + 1;
        } else if (raft.message() instanceof AppendEntriesResponse m && m.term() == term && m.to().equals(leader)) {
            value = stamp;
        } else if (raft.message() instanceof RequestVote m && m.term() == requestedTerm) {
            value = RELEASED;
        }
        return new Input.RaftMessage(raft.message(), raft.round(), value);
    }

    /** Whether the node leads and holds a lease, and so may answer reads at once. */
    boolean isHeld() {
        return lease != null && lease.isHeld();
    }

    /** Gives up the lease, because leadership is being transferred. */
    void giveUp() {
        if (lease != null) {
            lease.giveUp();
        }
    }
}
