package dev.checkedraft.options;

import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Voters;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Linearizable reads without log entries (ReadIndex, section 6.4 of Ongaro's thesis; {@code spec/Reads.tla}). A read
 * returns the state at the leader's commit index when its round begins. Once the leader has committed an entry of its
 * term, this includes every write acknowledged before. A round of heartbeats then confirms leadership: a quorum that
 * answers in the leader's term had seen no newer term when the read arrived, so no newer leader had committed anything
 * by then.
 *
 * <p>An AppendEntries response in the Raft paper's figure 2 does not identify the heartbeat that it answers. So send
 * the {@link #number} with each AppendEntries, and copy it to the response if that has the request's term. A number is
 * unique within a term, because a server that restarts never leads the same term again.
 *
 * <p>A round fails when its leader steps down; a later term cannot confirm it. Reject the reads that
 * {@link #takeFailed} returns, or wait for {@link #takeOlderThan} to return them. Create a new object when the node
 * restarts, also for {@link CheckQuorum}: the old node does not know that it was replaced.
 *
 * @param <R> the caller's representation of a read
 * @deprecated Use {@code server.RaftServer} and its {@code readIndex}, whose decisions are proved.
 */
@Deprecated
public class ReadRounds<R> {
    private final List<PendingRead<R>> newReads = new ArrayList<>();
    private final Deque<Round<R>> rounds = new ArrayDeque<>();
    private long number = 0;

    /** The node that was last passed to {@link #begin(RaftNode)}. */
    private @Nullable RaftNode current;

    /** A read, and the tick at which it arrived. */
    private record PendingRead<R>(R read, long arrival) {}

    /**
     * A batch of reads that one round of heartbeats confirms.
     *
     * @param leader the node that began the round, in {@code term}; null if {@link #begin(String)} began it
     */
    private record Round<R>(
            long number, @Nullable RaftNode leader, long term, List<PendingRead<R>> reads, Set<String> heard) {}

    /** Adds a read that arrived at the leader at this tick. */
    public void add(R read, long tick) {
        newReads.add(new PendingRead<>(read, tick));
    }

    /** Whether there are reads that are not part of a round yet. */
    public boolean hasFresh() {
        return !newReads.isEmpty();
    }

    /** Whether any read is not answered yet. */
    public boolean isWaiting() {
        return !newReads.isEmpty() || !rounds.isEmpty();
    }

    /** The number of the latest round, to send with each AppendEntries; 0 before the first round. */
    public long number() {
        return number;
    }

    /** Like {@link #number}, but 0 if no round waits for responses. */
    public long openNumber() {
        return rounds.isEmpty() || hasFailed(rounds.getLast()) ? 0 : number;
    }

    /** The trace name of a round, whose reads are traced as one read. It is unique because a term has one leader. */
    public static String name(String leader, long term, long round) {
        return leader + "." + term + "." + round;
    }

    /**
     * Like {@link #begin(RaftNode)}, for a Raft implementation other than {@link RaftNode}. Such a round has no term,
     * so the caller must meet two more requirements. The leader must have committed an entry of its term. And as soon
     * as it steps down, drop all reads with {@code takeOlderThan(Long.MAX_VALUE)}: a later term would confirm them, and
     * they would be stale.
     */
    public void begin(String self) {
        begin(self, null, 0);
    }

    private void begin(String self, @Nullable RaftNode leader, long term) {
        number++;
        rounds.addLast(new Round<>(number, leader, term, List.copyOf(newReads), new TreeSet<>(Set.of(self))));
        newReads.clear();
    }

    /**
     * Begins a round for all new reads, if there are any and the node is a leader that has committed an entry of its
     * term. Returns whether it did; then send heartbeats.
     */
    public boolean begin(RaftNode node) {
        current = node;
        boolean mayRead = node.isLeader() && node.termAt(node.commitIndex()) == node.currentTerm();
        if (!mayRead || newReads.isEmpty()) {
            return false;
        }
        begin(node.id(), node, node.currentTerm());
        return true;
    }

    /** Records a response that echoes a round's {@link #number}. It counts only for rounds of the response's term. */
    public void heard(AppendEntriesResponse response, long round) {
        for (Round<R> open : rounds) {
            if (open.term == response.term() && open.number <= round) {
                open.heard.add(response.from());
            }
        }
    }

    /** Records a peer's response that echoes this round number. Call it only for a response of the leader's term. */
    public void heard(String peer, long round) {
        for (Round<R> open : rounds) {
            if (open.number <= round) {
                open.heard.add(peer);
            }
        }
    }

    /**
     * Removes and returns the reads that a quorum has confirmed. Before answering them, apply all entries that the
     * leader has committed by now.
     */
    public List<R> takeDone(Voters voters) {
        return takeDone(voters, round -> {});
    }

    /** Like {@link #takeDone(Voters)}. Passes the number of each confirmed round to {@code confirmed}, for a trace. */
    public List<R> takeDone(Voters voters, LongConsumer confirmed) {
        List<R> done = new ArrayList<>();
        for (Iterator<Round<R>> it = rounds.iterator(); it.hasNext(); ) {
            Round<R> round = it.next();
            if (!hasFailed(round) && isEnough(round.heard, voters)) {
                round.reads.forEach(pending -> done.add(pending.read));
                confirmed.accept(round.number);
                it.remove();
            }
        }
        return done;
    }

    /** Removes and returns the reads whose round has failed. They may be added again, at any leader. */
    public List<R> takeFailed() {
        List<R> failed = new ArrayList<>();
        for (Iterator<Round<R>> it = rounds.iterator(); it.hasNext(); ) {
            Round<R> round = it.next();
            if (hasFailed(round)) {
                round.reads.forEach(pending -> failed.add(pending.read));
                it.remove();
            }
        }
        return failed;
    }

    private boolean hasFailed(Round<R> round) {
        RaftNode leader = round.leader;
        return leader != null && !(leader.equals(current) && leader.isLeader() && leader.currentTerm() == round.term);
    }

    /** Whether responses from the {@code heard} servers confirm a round, which by default takes a quorum. */
    protected boolean isEnough(Set<String> heard, Voters voters) {
        return voters.isQuorum(heard);
    }

    /** Removes and returns the reads that arrived before this tick. */
    public List<R> takeOlderThan(long tick) {
        List<R> old = new ArrayList<>();
        newReads.removeIf(pending -> pending.arrival < tick && old.add(pending.read));
        for (Iterator<Round<R>> it = rounds.iterator(); it.hasNext(); ) {
            Round<R> round = it.next();
            if (round.reads.stream().allMatch(pending -> pending.arrival < tick)) {
                round.reads.forEach(pending -> old.add(pending.read));
                it.remove();
            }
        }
        return old;
    }
}
