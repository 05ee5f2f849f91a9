package dev.checkedraft.options;

import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A leader lease, with which the leader answers reads at once, without a round of heartbeats (section 6.4.1 of Ongaro's
 * thesis; {@code spec/Reads.tla}). A server that responds to an AppendEntries promises to vote for no other candidate
 * for the shortest election timeout. While a quorum has promised this, no newer leader can have committed anything.
 *
 * <p>Safety depends on clocks: during that time, the clocks of two servers may differ by {@code drift} ticks at most.
 * Elections take longer, because a new leader must wait for the old promises to expire. Use leases on all servers of a
 * cluster or on none.
 *
 * <p>Send {@link #stamp} with each AppendEntries, and copy it to the response if that has the request's term. Pass the
 * node only messages that {@link #allows} accepts. Call {@link #heard} after a response, {@link #followed} after an
 * AppendEntries, and {@link #tick} after each tick.
 */
public final class Lease {
    private final RaftNode node;
    private final int length;
    private long tick = 0;

    /** The tick until which this server grants no vote. It may have promised so before a restart. */
    private long promised;

    /** For each server, the tick at which the last AppendEntries that it answered was sent. */
    private final Map<String, Long> answered = new HashMap<>();

    /** The term of these responses. */
    private long term = 0;

    /** The last term in which the lease was given up. */
    private long givenUp = 0;

    /**
     * Creates the lease of a new or restarted node.
     *
     * @param drift the maximum difference between two clocks after the shortest election timeout, in ticks; less than
     *     that timeout
     */
    public Lease(RaftNode node, int drift) {
        this.node = node;
        length = node.config().minElectionTimeout() - drift;
        promised = node.config().minElectionTimeout();
        if (drift < 0 || length < 1) {
            throw new IllegalArgumentException("expected a drift from 0 to less than the shortest election timeout, "
                    + node.config().minElectionTimeout() + ", found " + drift);
        }
    }

    public void tick() {
        tick++;
    }

    /** The stamp to send with an AppendEntries now. */
    public long stamp() {
        return tick;
    }

    /** Records that a server has answered an AppendEntries with this stamp, in this leader's term. */
    public void heard(String server, long stamp) {
        if (term != node.currentTerm()) {
            term = node.currentTerm();
            answered.clear();
        }
        answered.merge(server, stamp, Math::max);
    }

    /** Records that the node has handled an AppendEntries. If it follows the sender, this renews its promise. */
    public void followed(String leader) {
        if (leader.equals(node.leader())) {
            promised = tick + node.config().minElectionTimeout();
        }
    }

    /**
     * Whether the node may handle a message. Drop a RequestVote if this returns false, because a promise to a leader is
     * still valid.
     */
    public boolean allows(Message message) {
        return !(message instanceof Message.RequestVote) || tick >= promised;
    }

    /** Whether this node is a leader that may answer reads from its committed state. */
    public boolean isHeld() {
        if (!node.isLeader()
                || term != node.currentTerm()
                || givenUp == term
                || node.termAt(node.commitIndex()) != term) {
            return false;
        }
        Set<String> promising = new TreeSet<>(Set.of(node.id()));
        answered.forEach((server, sent) -> {
            if (tick - sent < length) {
                promising.add(server);
            }
        });
        return node.voters().isQuorum(promising);
    }

    /** Gives up the lease for the rest of the term. Call it before sending a {@link Transfer.TimeoutNow}. */
    public void giveUp() {
        givenUp = node.currentTerm();
    }
}
