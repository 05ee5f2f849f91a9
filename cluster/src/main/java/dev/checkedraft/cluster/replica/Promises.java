package dev.checkedraft.cluster.replica;

import dev.checkedraft.core.Guard;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Connects a node's messages with {@link Guard}, which decides whether it votes, what it promises, and whether it holds a
 * lease. An AppendEntries also stands for a {@link Guard.Confirm}, and its response for a {@link Guard.ConfirmResponse}:
 *
 * <ul>
 *   <li>{@link Input.RaftMessage#round} is their round, or 0 if no read waits.
 *   <li>{@link Input.RaftMessage#lease} is their stamp plus 1, or 0 without a promise. A promise has no length on the
 *       wire: it is the shortest election timeout, which is the same on all nodes.
 * </ul>
 *
 * <p>The clock is that of {@link Input.Time}. A node that gets no such input asks for no promise, and makes none.
 */
final class Promises {
    /** By how many ticks a leader's clock may fall behind a follower's during a promise. */
    private static final int DRIFT = 1;

    /** The lease value of a vote request if the leader itself asked the sender to stand for election. */
    private static final long RELEASED = 1;

    private final RaftNode core;

    /** The length of a promise, in ticks; 0 without leases. */
    private long length = 0;

    /** The first time that the node was given, and the ticks since. */
    private long origin = 0;

    private long now = 0;

    /** The last term in which this node stood for election at its leader's request. */
    private long releasedTerm = 0;

    Promises(RaftNode core) {
        this.core = core;
    }

    void advanceTo(long time) {
        if (length == 0) {
            length = core.config().minElectionTimeout();
            origin = time;
            Guard.resume(core, length);
        }
        now = Math.max(now, time - origin);
    }

    /** Starts an election; null if a promise forbids it. */
    @Nullable
    Ready stand(boolean released) {
        if (core.isLeader() || !Guard.mayVote(core, core.currentTerm() + 1, released, now)) {
            return null;
        }
        Ready ready = Guard.stand(core, released, now);
        releasedTerm = released ? core.currentTerm() : releasedTerm;
        return ready;
    }

    /** Gives a message to the core; null if a promise makes the node ignore it. */
    @Nullable
    Ready step(Input.RaftMessage raft) {
        if (raft.message() instanceof RequestVote m) {
            boolean released = raft.lease() == RELEASED;
            return Guard.mayVote(core, m.term(), released, now) ? Guard.vote(core, m, released, now) : null;
        }
        Ready ready = core.step(raft.message());
        if (raft.message() instanceof AppendEntriesResponse m) {
            long stamp = raft.lease() - 1;
            // A stamp from the future is not of this clock.
            boolean promises = 0 <= stamp && stamp <= now;
            Guard.confirmed(
                    core,
                    new Guard.ConfirmResponse(
                            m.term(), m.from(), m.to(), raft.round(), promises ? stamp : 0, promises ? length : 0));
        }
        return ready;
    }

    /** Answers the question in an AppendEntries that the core has just handled; null for any other message or term. */
    Guard.@Nullable ConfirmResponse confirm(Input.RaftMessage raft) {
        if (!(raft.message() instanceof AppendEntries m)) {
            return null;
        }
        boolean asks = raft.lease() > 0;
        Guard.Confirm question = new Guard.Confirm(
                m.term(), m.from(), m.to(), raft.round(), asks ? raft.lease() - 1 : 0, asks ? length : 0);
        return Guard.confirm(core, question, length, now);
    }

    /** An AppendEntries with this leader's question. */
    Input.RaftMessage asking(AppendEntries append, boolean hasOpenRound) {
        Guard.Confirm m = Guard.ask(core, append.to(), length, now);
        return m == null
                ? new Input.RaftMessage(append, 0)
                : new Input.RaftMessage(append, hasOpenRound ? m.round() : 0, lease(m.stamp(), m.promise()));
    }

    /** Any other message of the core, with the answer of {@link #confirm} if it is the response that carries that. */
    Input.RaftMessage carrying(Message message, Guard.@Nullable ConfirmResponse answer) {
        if (answer != null) {
            return new Input.RaftMessage(message, answer.round(), lease(answer.stamp(), answer.promise()));
        }
        boolean released = message instanceof RequestVote && message.term() == releasedTerm;
        return new Input.RaftMessage(message, 0, released ? RELEASED : 0);
    }

    private static long lease(long stamp, long promise) {
        return promise > 0 ? stamp + 1 : 0;
    }

    /** Whether the node may answer the reads that have arrived at once. */
    boolean holdsLease() {
        return length > 0 && Guard.holdsLease(core, DRIFT, now);
    }
}
