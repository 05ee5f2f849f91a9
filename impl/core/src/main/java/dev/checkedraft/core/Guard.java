package dev.checkedraft.core;

import static java.lang.Math.addExact;

import dev.checkedraft.core.Message.RequestVote;
import java.util.Map;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Makes the safety decisions for ReadIndex and lease reads (sections 6.4 and 6.4.1 of the Raft thesis). Each method is
 * proved to implement {@code spec/Guard.tla}, and {@code spec/Cluster.tla} specifies what the caller must do. Internal:
 * used by {@code server.RaftServer}.
 *
 * <p>The leader sends {@link Confirm}s. A response shows that the follower is still in the leader's term, and may
 * include a <i>promise</i> not to vote for the lease duration. A read is linearizable once a quorum has answered a
 * Confirm created after the read arrived, or while the leader holds a lease: unexpired promises from a quorum.
 *
 * <p>A server that makes promises must vote only through {@link #vote}, and campaign only through {@link #stand}.
 * {@code now} is its monotonic clock, which must be non-negative and use the same unit on all servers.
 */
public final class Guard {
    /**
     * A leadership confirmation request, which asks whether the recipient is still in the leader's term.
     *
     * @param round the leader's latest ReadIndex round
     * @param stamp the leader's clock when it created the request, or an earlier time
     * @param promise the requested lease duration; 0 if leases are disabled
     */
    public record Confirm(long term, String from, String to, long round, long stamp, long promise) {}

    /**
     * A follower's confirmation that it is in the leader's term. It echoes {@code round} and {@code stamp}.
     *
     * @param promise how long the follower will not vote, by its own clock
     */
    public record ConfirmResponse(long term, String from, String to, long round, long stamp, long promise) {}

    /**
     * A ReadIndex round. Once it is confirmed, reads that arrived before it began may be served at or after
     * {@code index}.
     */
    public record Round(long term, long number, long index) {}

    /** The last round that a peer confirmed in a term, and when its promise expires by the leader's clock. */
    private record Heard(long term, long round, long until) {}

    private final Map<String, Heard> heard;

    /** The number of the latest ReadIndex round. It never decreases while the server runs. */
    private long round = 0;

    /** The last term in which this server released its lease. */
    private long releasedTerm = 0;

    /** The term in which this server last promised not to vote; 0 for a promise from before a restart. */
    private long promisedTerm = 0;

    private long promisedUntil = 0;

    Guard() {
        heard = new TreeMap<>();
    }

    Guard(Guard other) {
        heard = new TreeMap<>(other.heard);
        round = other.round;
        releasedTerm = other.releasedTerm;
        promisedTerm = other.promisedTerm;
        promisedUntil = other.promisedUntil;
    }

    // Promises and votes ----------------------------------------------------------------------------------------------

    /**
     * Blocks voting until any promise made before a restart has expired. Call it before any other input.
     *
     * @param until the restart time plus the longest lease that the server may have granted
     */
    public static void resume(RaftNode node, long until) {
        node.guard.promisedTerm = 0;
        node.guard.promisedUntil = Math.max(node.guard.promisedUntil, until);
    }

    /** Whether an unexpired promise keeps this server from voting or campaigning. */
    public static boolean isBound(RaftNode node, long now) {
        return now < node.guard.promisedUntil;
    }

    /**
     * Whether this server may vote or campaign in a term. Only the leaseholder can release it from a promise early.
     *
     * @param released whether the previous term's leader called {@link #release} and requested this election
     */
    public static boolean mayVote(RaftNode node, long term, boolean released, long now) {
        long promisedTerm = node.guard.promisedTerm;
        return !isBound(node, now) || (released && promisedTerm > 0 && term == addExact(promisedTerm, 1));
    }

    /** Handles a RequestVote. Requires {@link #mayVote} for the request's term. */
    public static Ready vote(RaftNode node, RequestVote m, boolean released, long now) {
        checkMayVote(node, m.term(), released, now);
        Ready ready = node.step(m);
        node.guard.promisedUntil = 0;
        return ready;
    }

    /** Starts an election. Requires {@link #mayVote} for the next term, and that this server is not the leader. */
    public static Ready stand(RaftNode node, boolean released, long now) {
        checkMayVote(node, addExact(node.currentTerm(), 1), released, now);
        Ready ready = node.startElection();
        node.guard.promisedUntil = 0;
        return ready;
    }

    private static void checkMayVote(RaftNode node, long term, boolean released, long now) {
        if (!mayVote(node, term, released, now)) {
            throw new InvalidInputException(node.id() + " has promised not to vote in term " + term + " yet");
        }
    }

    /**
     * Handles a ReadIndex heartbeat, and returns null if the terms differ. The response promises nothing while a
     * promise from an earlier term, or from before a restart, is unexpired.
     *
     * @param longest the maximum lease duration that this server grants
     */
    public static @Nullable ConfirmResponse confirm(RaftNode node, Confirm m, long longest, long now) {
        Guard guard = node.guard;
        if (m.term() != node.currentTerm()) {
            return null;
        }
        boolean isFree = !isBound(node, now) || guard.promisedTerm == m.term();
        long promise = isFree ? Math.min(m.promise(), longest) : 0;
        if (promise > 0) {
            guard.promisedTerm = m.term();
            guard.promisedUntil = Math.max(guard.promisedUntil, addExact(now, promise));
        }
        return new ConfirmResponse(m.term(), node.id(), m.from(), m.round(), m.stamp(), promise);
    }

    // The leader's side -----------------------------------------------------------------------------------------------

    /** Creates a leadership confirmation request for a peer. Returns null unless this server is the leader. */
    public static @Nullable Confirm ask(RaftNode node, String peer, long promise, long now) {
        return node.isLeader()
                ? new Confirm(node.currentTerm(), node.id(), peer, node.guard.round, now, promise)
                : null;
    }

    /** Records a confirmation, if this server is the leader of its term and has started its round. */
    public static void confirmed(RaftNode node, ConfirmResponse m) {
        if (node.isLeader() && m.term() == node.currentTerm() && m.round() <= node.guard.round) {
            Heard before = heardFrom(node, m.from());
            // The promise began after the stamp was taken, so it ends no earlier than this.
            long until = Math.max(before.until(), addExact(m.stamp(), m.promise()));
            node.guard.heard.put(m.from(), new Heard(m.term(), Math.max(before.round(), m.round()), until));
        }
    }

    /**
     * Starts a ReadIndex round. Returns null unless this server is the leader and has committed an entry in its term.
     */
    public static @Nullable Round begin(RaftNode node) {
        if (!knowsCommitted(node)) {
            return null;
        }
        node.guard.round = addExact(node.guard.round, 1);
        return new Round(node.currentTerm(), node.guard.round, node.commitIndex());
    }

    /** Whether a quorum has confirmed a round, and this server is still the leader of the round's term. */
    public static boolean isConfirmed(RaftNode node, Round round) {
        long number = round.number();
        return node.isLeader()
                && round.term() == node.currentTerm()
                && node.voters().quorumIndex(voter -> roundOf(node, voter, number)) >= number;
    }

    /**
     * Whether this leader holds a lease, so that it can serve reads at its commit index without contacting a quorum.
     *
     * @param drift how far this server's clock may fall behind another's during one lease
     */
    public static boolean holdsLease(RaftNode node, long drift, long now) {
        // Promises must expire strictly after now + drift. Clock rounding costs one more unit.
        long needed = addExact(addExact(now, drift), 2);
        return knowsCommitted(node)
                && node.guard.releasedTerm != node.currentTerm()
                && node.voters().quorumIndex(voter -> untilOf(node, voter, needed)) >= needed;
    }

    /**
     * Releases the lease for the rest of the term, before a leadership transfer. Returns whether this server is the
     * leader.
     */
    public static boolean release(RaftNode node) {
        if (node.isLeader()) {
            node.guard.releasedTerm = node.currentTerm();
        }
        return node.isLeader();
    }

    /**
     * A new leader has all committed entries, but its commit index is only current once it commits an entry in its
     * term.
     */
    private static boolean knowsCommitted(RaftNode node) {
        return node.isLeader() && node.termAt(node.commitIndex()) == node.currentTerm();
    }

    private static long roundOf(RaftNode node, String voter, long own) {
        return voter.equals(node.id()) ? own : heardFrom(node, voter).round();
    }

    private static long untilOf(RaftNode node, String voter, long own) {
        return voter.equals(node.id()) ? own : heardFrom(node, voter).until();
    }

    private static Heard heardFrom(RaftNode node, String server) {
        Heard last = node.guard.heard.get(server);
        return last == null || last.term() != node.currentTerm() ? new Heard(0, 0, 0) : last;
    }
}
