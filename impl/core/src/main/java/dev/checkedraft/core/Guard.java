package dev.checkedraft.core;

import dev.checkedraft.core.Message.RequestVote;
import java.util.Map;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Takes every decision on which reads and leases depend (sections 6.4 and 6.4.1 of Ongaro's thesis). Each
 * method is proved to do what {@code spec/Guard.tla} says, and {@code spec/Cluster.tla} has the duties of its
 * caller. Internal: it serves {@code server.RaftServer}.
 *
 * <p>A leader sends {@link Confirm}s. A server that responds shows that it is still in the leader's term, and may also
 * promise not to vote for a while. A read is current once a quorum has responded to a Confirm that was made after the
 * read arrived, or while a quorum is bound by promises.
 *
 * <p>A server that makes promises must vote only through {@link #vote} and {@link #stand}. {@code now} is its clock:
 * not negative, never decreasing, and in the same unit on all servers.
 */
public final class Guard {
    /**
     * A leader's question whether the recipient is still in its term.
     *
     * @param round the last round of reads that the leader has begun
     * @param stamp the leader's clock
     * @param promise for how long the leader asks the recipient not to vote; 0 without leases
     */
    public record Confirm(long term, String from, String to, long round, long stamp, long promise) {}

    /**
     * The response of a server in the leader's term. It repeats {@code round} and {@code stamp}.
     *
     * @param promise for how long the sender will not vote, by its own clock
     */
    public record ConfirmResponse(long term, String from, String to, long round, long stamp, long promise) {}

    /** Once it is confirmed, the reads that arrived before it began may return the state at {@code index} or later. */
    public record Round(long term, long number, long index) {}

    /** The last round that a server has confirmed in a term, and when its promise ends by this server's clock. */
    private record Heard(long term, long round, long until) {}

    private final Map<String, Heard> heard;

    /** The number of the last round that this server has begun. */
    private long round = 0;

    /** The last term in which this server gave up its lease. */
    private long releasedTerm = 0;

    /** The term of the leader that has this server's promise; 0 for a promise from before a restart. */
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
     * Keeps the promises from before a restart, which the server no longer knows. Call it before any other input.
     *
     * @param until the time of the restart, plus the longest promise that the server may have made
     */
    public static void resume(RaftNode node, long until) {
        node.guard.promisedTerm = 0;
        node.guard.promisedUntil = Math.max(node.guard.promisedUntil, until);
    }

    /** Whether a promise keeps this server from voting, also for itself. */
    public static boolean isBound(RaftNode node, long now) {
        return now < node.guard.promisedUntil;
    }

    /**
     * Whether this server may vote in a term, also for itself. Only the leader that has a promise can end it early.
     *
     * @param released whether the leader of the term before has called {@link #release}, and asked for this election
     */
    public static boolean mayVote(RaftNode node, long term, boolean released, long now) {
        long promisedTerm = node.guard.promisedTerm;
        return !isBound(node, now) || (released && promisedTerm > 0 && term == promisedTerm + 1);
    }

    /** Handles a request for a vote. Invalid unless the server {@link #mayVote} in the request's term. */
    public static Ready vote(RaftNode node, RequestVote m, boolean released, long now) {
        checkMayVote(node, m.term(), released, now);
        Ready ready = node.step(m);
        node.guard.promisedUntil = 0;
        return ready;
    }

    /** Starts an election. Invalid on a leader, and unless the server {@link #mayVote} in the next term. */
    public static Ready stand(RaftNode node, boolean released, long now) {
        checkMayVote(node, node.currentTerm() + 1, released, now);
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
     * Responds to a leader; null if this server is in another term. It promises nothing while an earlier leader still
     * has its promise.
     *
     * @param longest the longest promise that this server makes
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
            guard.promisedUntil = Math.max(guard.promisedUntil, now + promise);
        }
        return new ConfirmResponse(m.term(), node.id(), m.from(), m.round(), m.stamp(), promise);
    }

    // The leader's side -----------------------------------------------------------------------------------------------

    /** The question to send to another server now; null unless this server leads. */
    public static @Nullable Confirm ask(RaftNode node, String peer, long promise, long now) {
        return node.isLeader()
                ? new Confirm(node.currentTerm(), node.id(), peer, node.guard.round, now, promise)
                : null;
    }

    /** Counts a response, if it is one to this leader in this term. */
    public static void confirmed(RaftNode node, ConfirmResponse m) {
        if (node.isLeader() && m.term() == node.currentTerm() && m.round() <= node.guard.round) {
            Heard before = heardFrom(node, m.from());
            // The promise began after the stamp was taken, so it ends no earlier than this.
            long until = Math.max(before.until(), m.stamp() + m.promise());
            node.guard.heard.put(m.from(), new Heard(m.term(), Math.max(before.round(), m.round()), until));
        }
    }

    /** Begins a round for the reads that have arrived; null until this leader has committed an entry of its term. */
    public static @Nullable Round begin(RaftNode node) {
        if (!knowsCommitted(node)) {
            return null;
        }
        node.guard.round++;
        return new Round(node.currentTerm(), node.guard.round, node.commitIndex());
    }

    /** Whether a quorum has confirmed a round, and this server still leads its term. */
    public static boolean isConfirmed(RaftNode node, Round round) {
        long number = round.number();
        return node.isLeader()
                && round.term() == node.currentTerm()
                && node.voters().quorumIndex(voter -> roundOf(node, voter, number)) >= number;
    }

    /**
     * Whether a read that has arrived by now may return the state at the commit index.
     *
     * @param drift by how much this server's clock may fall behind another's during one promise
     */
    public static boolean holdsLease(RaftNode node, long drift, long now) {
        // A promise must outlast this moment. Rounding the clocks down takes one more unit.
        long needed = now + drift + 2;
        return knowsCommitted(node)
                && node.guard.releasedTerm != node.currentTerm()
                && node.voters().quorumIndex(voter -> untilOf(node, voter, needed)) >= needed;
    }

    /** Gives up the lease for the rest of the term, before a transfer. Returns whether this server leads. */
    public static boolean release(RaftNode node) {
        if (node.isLeader()) {
            node.guard.releasedTerm = node.currentTerm();
        }
        return node.isLeader();
    }

    /** A new leader has all committed entries, but knows which these are only once it has committed one of its own. */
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
