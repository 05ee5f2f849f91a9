package dev.checkedraft.options;

import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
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
 * <p>Send {@link #stamp} with each AppendEntries, and copy it to the response if that has the request's term. Pass the
 * node only messages that {@link #allows} accepts. Call {@link #heard} after a response with a stamp, {@link #followed}
 * after an AppendEntries, and {@link #tick} after each tick. Elections take longer, because a new leader must wait for
 * the old promises to expire.
 *
 * <p>This class sees only its own server, so the caller must enforce these rules. Breaking one can cause a stale read:
 *
 * <ol>
 *   <li>All servers use leases, <b>with the same promise</b>, also across restarts. By default that is the shortest
 *       election timeout. If the servers' timeouts differ, use {@link #Lease(RaftNode, int, int)}.
 *   <li>During a promise, the clocks of two servers differ by {@code drift} ticks at most. So take the ticks from a
 *       clock that runs while the process is paused, and catch up with it before {@link #isHeld} and {@link #followed}.
 *   <li>Do not call {@link RaftNode#startElection} yourself: the node's vote for itself would break its promise.
 *   <li>Give the lease to {@link Transfer}, which ends it before the successor campaigns.
 * </ol>
 *
 * <p>A successor also needs the votes of servers that are bound by a promise. For that, send {@link #isReleased} with
 * each RequestVote, and pass it to {@link #allows(Message, boolean)}. Without that, a transfer among more than three
 * voters is safe but fails, and the cluster has no leader for an election timeout.
 *
 * @deprecated Use {@code server.RaftServer} with {@code ServerBuilder.leases}, whose decisions are proved.
 */
@Deprecated
public final class Lease {
    private final RaftNode node;
    private final int length;
    private long tick = 0;

    /** The tick until which this server grants no vote. It starts above 0, to honor a promise made before a restart. */
    private long promised;

    /** For each server, the tick at which the leader sent the last AppendEntries that the server answered. */
    private final Map<String, Long> answered = new HashMap<>();

    /** The term of the responses in {@link #answered}. */
    private long term = 0;

    /** The last term in which the lease was given up. */
    private long givenUp = 0;

    /** The last term in which this server campaigned because of a leadership transfer. */
    private long releasedTerm = 0;

    /** Creates the lease of a new or restarted node, in a cluster whose servers have the same shortest timeout. */
    public Lease(RaftNode node, int drift) {
        this(node, drift, node.config().minElectionTimeout());
    }

    /**
     * Creates the lease of a new or restarted node. The lease lasts for {@code promise - drift - 1} ticks from a stamp.
     * One tick is subtracted because a follower's promise may begin just before its next tick.
     *
     * @param drift the maximum difference between two clocks after a promise, in ticks; less than the promise
     * @param promise for how many ticks the leader relies on a follower's promise not to vote: the same on all servers,
     *     and at most the shortest election timeout of each
     */
    public Lease(RaftNode node, int drift, int promise) {
        int timeout = node.config().minElectionTimeout();
        if (promise > timeout) {
            throw new IllegalArgumentException(node.id() + " may stand for election after " + timeout
                    + " ticks, so it cannot keep a promise of " + promise);
        }
        if (drift < 0 || drift >= promise) {
            throw new IllegalArgumentException(
                    "expected a drift from 0 to less than the promise, " + promise + " ticks, found " + drift);
        }
        this.node = node;
        length = promise - drift - 1;
        promised = timeout;
    }

    public void tick() {
        tick++;
    }

    /** The current tick, to send as a timestamp with an AppendEntries. The response must echo it. */
    public long stamp() {
        return tick;
    }

    /** Records a response that echoes this {@link #stamp}. It is ignored unless it has this leader's term. */
    public void heard(AppendEntriesResponse response, long stamp) {
        if (response.term() == node.currentTerm()) {
            heard(response.from(), stamp);
        }
    }

    /**
     * Records that a server has answered an AppendEntries with this stamp. Call it only for a response of this leader's
     * term. A stamp from the future is ignored: it must come from another clock.
     */
    public void heard(String server, long stamp) {
        if (!node.isLeader() || stamp > tick) {
            return;
        }
        if (term != node.currentTerm()) {
            term = node.currentTerm();
            answered.clear();
        }
        answered.merge(server, stamp, Math::max);
    }

    /**
     * Records that the node has handled an AppendEntries. If the sender is its leader, the node's promise is renewed.
     */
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
        return allows(message, false);
    }

    /** Like {@link #allows(Message)}, given the result of the sender's {@link #isReleased} for the message. */
    public boolean allows(Message message, boolean isReleased) {
        return !(message instanceof RequestVote) || isReleased || tick >= promised;
    }

    /**
     * Whether an outgoing message is a RequestVote that overrides the voters' promises. That is so after a leadership
     * transfer: the leader has given up its lease, and asked this node to campaign.
     */
    public boolean isReleased(Message message) {
        return message instanceof RequestVote && message.term() == releasedTerm;
    }

    /** Records that the node has just started an election because of a {@link Transfer.TimeoutNow}. */
    void release() {
        releasedTerm = node.currentTerm();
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

    /**
     * Gives up the lease for the rest of the term. Call it before sending a {@link Transfer.TimeoutNow}, unless the
     * {@link Transfer} has this lease.
     */
    public void giveUp() {
        givenUp = node.currentTerm();
    }
}
