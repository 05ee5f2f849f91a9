package dev.checkedraft.safety;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.RaftState;
import dev.checkedraft.core.Ready;
import dev.checkedraft.schedule.NodeIds;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The state of a node after a step, as checkers see it.
 *
 * @param node the node's number, from 1
 * @param restarted whether the step was a restart rather than an input
 * @param term its current term
 * @param votedFor the name of the node it voted for in that term; null if none
 * @param leads whether it is the leader
 * @param commitIndex its commit index
 * @param matchIndex the leader's matchIndex by node, 0 for itself; empty if it is not the leader
 * @param log the change to its durable log; null if none
 * @param core the details that only the Java core exposes; null if they were not observed
 */
public record Observation(
        int node,
        boolean restarted,
        long term,
        @Nullable String votedFor,
        boolean leads,
        long commitIndex,
        List<Long> matchIndex,
        @Nullable LogChange log,
        @Nullable Core core) {
    public Observation {
        matchIndex = List.copyOf(matchIndex);
    }

    /**
     * What the Java core exposes beyond the spec's state.
     *
     * @param hardState the term and vote made durable in this step; null if none
     * @param logView its log in memory right after the step
     * @param leader the node it regards as leader of its term; null if unknown
     * @param appliedFrom the index of the first entry in {@code applied}
     * @param applied the entries that it returned in this step for the state machine to apply
     */
    record Core(
            @Nullable HardState hardState,
            List<Entry> logView,
            @Nullable String leader,
            long appliedFrom,
            List<Entry> applied) {}

    /** Observes a node of any Raft implementation after it handled an input. A leader's matchIndex is not observed. */
    public static Observation of(
            int node, long term, @Nullable String votedFor, boolean leads, long commitIndex, @Nullable LogChange log) {
        return new Observation(node, false, term, votedFor, leads, commitIndex, List.of(), log, null);
    }

    /** Observes a node that has just sent a message in the middle of a step, and may crash before the step ends. */
    public static Observation heard(int node, int nodes, RaftState now) {
        return of(node, nodes, false, now, null, null);
    }

    /** Observes a node of any Raft implementation after it restarted from its durable state. */
    public static Observation restarted(int node, long term, @Nullable String votedFor) {
        return new Observation(node, true, term, votedFor, false, 0, List.of(), null, null);
    }

    public static Observation handled(int node, int nodes, RaftNode after, Ready ready) {
        return handled(node, nodes, (RaftState) after, ready);
    }

    /** Observes a node of the Java core that completed a step and returned this {@link Ready}. */
    public static Observation handled(int node, int nodes, RaftState after, Ready ready) {
        Core core = new Core(ready.hardState(), after.log(), after.leader(), ready.committedFrom(), ready.committed());
        return of(node, nodes, false, after, ready.log(), core);
    }

    public static Observation restarted(int node, int nodes, RaftNode after) {
        return restarted(node, nodes, (RaftState) after);
    }

    /** Observes a node of the Java core after a restart. */
    public static Observation restarted(int node, int nodes, RaftState after) {
        return of(node, nodes, true, after, null, new Core(null, after.log(), after.leader(), 1, List.of()));
    }

    private static Observation of(
            int node, int nodes, boolean restarted, RaftState after, @Nullable LogChange log, @Nullable Core core) {
        return new Observation(
                node,
                restarted,
                after.currentTerm(),
                after.votedFor(),
                after.isLeader(),
                after.commitIndex(),
                matchIndex(node, nodes, after),
                log,
                core);
    }

    private static List<Long> matchIndex(int node, int nodes, RaftState after) {
        if (!after.isLeader()) {
            return List.of();
        }
        Long[] matchIndex = new Long[nodes];
        for (int peer = 1; peer <= nodes; peer++) {
            matchIndex[peer - 1] = peer == node ? 0L : after.matchIndex(NodeIds.name(peer));
        }
        return List.of(matchIndex);
    }

    /** The same observation with another commit index. */
    public Observation withCommitIndex(long index) {
        return new Observation(node, restarted, term, votedFor, leads, index, matchIndex, log, core);
    }

    /** The leader's matchIndex for a peer; 0 if this node is not the leader. */
    long matchOf(int peer) {
        return matchIndex.isEmpty() ? 0 : matchIndex.get(peer - 1);
    }
}
