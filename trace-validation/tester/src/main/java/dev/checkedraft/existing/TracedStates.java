package dev.checkedraft.existing;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceEvent;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Selects what the trace gets of a server's reported states. */
final class TracedStates {
    private final String name;
    private final SimulatedDisk disk;

    /** The voters before any change; null if they do not change in this run. */
    private final @Nullable Voters firstVoters;

    /** Whether a change of voters takes effect only once it is committed. */
    private final boolean votersWaitForCommit;

    private final boolean isStrict;

    /**
     * The least commit index in the trace since the last restart, whatever the server reports: that of its stored voters,
     * or all that it had committed if it continues to lead.
     */
    private long leastCommit = 0;

    /** A server's term, and the server in its votedFor. */
    private record Vote(long term, String server) {}

    /**
     * Votes that nobody requested: the server has recorded its leader, or a vote that it heard of. They only keep it from
     * voting for others, so the trace omits them, and the spec checks each grant against the votes that were requested.
     */
    private final Set<Vote> unrequested = new HashSet<>();

    TracedStates(String name, @Nullable Membership membership, SimulatedDisk disk, boolean isStrict) {
        this.isStrict = isStrict;
        this.name = name;
        this.disk = disk;
        firstVoters = membership == null ? null : membership.voters();
        votersWaitForCommit = membership != null && !membership.onAppend();
    }

    /** @param committed the server's commit index before its crash */
    void restarted(StateFields state, long committed) {
        Voters voters = votersWaitForCommit ? ReportedState.of(state).voters() : null;
        List<Entry> log = disk.log();
        int index = voters == null ? 0 : (int) Math.min(committed, log.size());
        while (index > 0 && !Objects.equals(voters, log.get(index - 1).voters())) {
            index--;
        }
        leastCommit = index;
    }

    /** The server restarts as the leader that it was, with this commit index. */
    void resumed(long committed) {
        leastCommit = committed;
    }

    /** How far the trace's commit index is ahead of one that the server reports; 0 if it is not. */
    long forgottenCommits(StateFields reported) {
        return Math.max(0, leastCommit - ReportedState.of(reported).commitIndex());
    }

    boolean isUnrequested(long term, @Nullable String vote) {
        return vote != null && unrequested.contains(new Vote(term, vote));
    }

    private static @Nullable Vote vote(StateFields state) {
        String vote = ReportedState.of(state).votedFor();
        return vote == null || vote.isEmpty()
                ? null
                : new Vote(ReportedState.of(state).currentTerm(), vote);
    }

    private StateFields withoutUnrequestedVote(StateFields before, StateFields state, @Nullable ReportedMessage input) {
        Vote vote = vote(state);
        if (vote == null) {
            return state;
        }
        boolean isOtherMessage = input != null && (input.isResponse() || !input.isOfElection());
        if (isOtherMessage && !isStrict && !vote.server.equals(name) && !Objects.equals(vote, vote(before))) {
            unrequested.add(vote);
        }
        return unrequested.contains(vote) ? state.without("votedFor") : state;
    }

    /**
     * The fields of a state that go into the trace: voters only if they change in this run, otherwise matchIndex. The
     * trace format cannot express that a leader drops the matchIndex of a removed server. The validator then derives
     * matchIndex from acknowledgements, so it is only traced where a refusal raises it.
     *
     * @param input the message that the server handled since {@code before}; null if none
     */
    StateFields of(StateFields before, StateFields reported, @Nullable ReportedMessage input) {
        StateFields state = withoutUnrequestedVote(before, reported, input);
        if (isStoringOwnVote(reported)) {
            state = state.without("votedFor").votedFor(name);
        }
        if (forgottenCommits(reported) > 0) {
            state = state.without("commitIndex").commitIndex(leastCommit);
        }
        if (firstVoters == null) {
            return state.without(TraceEvent.VOTERS);
        } else if (hasUnusedVoters(before, reported) || mayBeStoringVoters(before, reported)) {
            state = state.without(TraceEvent.VOTERS);
        }
        boolean countsRefusal = input != null
                && input.refuses()
                && !input.isOfElection()
                && ReportedState.of(reported).matchOfSender(input)
                        > ReportedState.of(before).matchOfSender(input);
        return countsRefusal ? state : state.without("matchIndex");
    }

    /** Whether a candidate has no vote while it waits for its disk. It stores its term first, and then its own vote. */
    private boolean isStoringOwnVote(StateFields state) {
        ReportedState fields = ReportedState.of(state);
        return !isStrict && !disk.isSynced() && fields.role().equals("Candidate") && fields.hasNoVote();
    }

    /** Whether a server keeps its voters while it waits for its disk. It may adopt new ones once they are stored. */
    private boolean mayBeStoringVoters(StateFields before, StateFields state) {
        return !isStrict
                && !disk.isSynced()
                && Objects.equals(
                        ReportedState.of(state).voters(),
                        ReportedState.of(before).voters());
    }

    /**
     * Whether a follower reports voters that may differ from its log: its state machine applies changes later, or it has
     * learned them when it was invited to join. It does not use them before it starts an election, and they are checked
     * then.
     */
    private boolean hasUnusedVoters(StateFields before, StateFields state) {
        ReportedState fields = ReportedState.of(state);
        Voters voters = fields.voters();
        if (voters == null || !fields.follows()) {
            return false;
        }
        return votersWaitForCommit
                && (!voters.include(name)
                        || Objects.equals(voters, firstVoters)
                        || disk.snapshotEnd() > 0 // the voters before it are unknown
                        || Objects.equals(voters, ReportedState.of(before).voters())
                        || disk.log().stream()
                                .limit(fields.commitIndex())
                                .anyMatch(entry -> Objects.equals(voters, entry.voters())));
    }
}
