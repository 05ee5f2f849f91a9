package dev.checkedraft.existing;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Written;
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

/** Normalizes a server's reported states for the trace, hiding harmless differences from the spec. */
final class TracedStates {
    private final String name;
    private final SimulatedDisk disk;

    /** The initial voters; null if this run has no membership changes. */
    private final @Nullable Voters initialVoters;

    /** Whether a membership change takes effect only once it is committed. */
    final boolean votersWaitForCommit;

    /** Whether steps are checked against Raft.tla instead of the more permissive AnyRaft.tla. */
    private final boolean isStrict;

    /** Whether the implementation lists the feature "snapshots". It may then take them in any run. */
    private final boolean takesSnapshots;

    /**
     * A lower bound on the traced commit index: the index of the configuration that the server restarted with, {@link
     * #restored}, or the previous commit index if the server resumed as leader.
     */
    private long minCommitIndex = 0;

    /**
     * The index up to which the server may have restored its state machine, at its last restart or from a leader's
     * snapshot. In the paper, neither raises the commit index. The server still knows these entries to be committed, so it
     * may send or acknowledge them as a snapshot.
     */
    private long restored = 0;

    /** The part of {@link #restored} for which a write gives evidence, by its description or its lack of one. */
    private long restoredFromOwnRecord = 0;

    /** The last value that has replaced a lower reported commit index since the last restart; 0 if there is none. */
    private long substituteCommitIndex = 0;

    /** A server's term, and the server in its votedFor. */
    private record Vote(long term, String server) {}

    /**
     * Votes that no candidate requested, as when a server records its leader in votedFor. They only prevent other
     * votes, so the trace omits them. The spec still checks each granted vote.
     */
    private final Set<Vote> unrequestedVotes = new HashSet<>();

    TracedStates(
            String name,
            @Nullable Membership membership,
            SimulatedDisk disk,
            boolean isStrict,
            boolean takesSnapshots) {
        this.isStrict = isStrict;
        this.takesSnapshots = takesSnapshots;
        this.name = name;
        this.disk = disk;
        initialVoters = membership == null ? null : membership.voters();
        votersWaitForCommit = membership != null && !membership.onAppend();
    }

    /** Records a restart in this state. {@code committed} is the server's commit index before its crash. */
    void restarted(StateFields state, long committed, StoredCommits stored) {
        Voters voters = votersWaitForCommit ? ReportedState.of(state).voters() : null;
        List<Entry> log = disk.log();
        int index = voters == null ? 0 : (int) Math.min(committed, log.size());
        while (index > 0 && !Objects.equals(voters, log.get(index - 1).voters())) {
            index--;
        }
        long mayRemember = isStrict ? 0 : committed; // Raft.tla restarts with commit index 0
        restoredFromOwnRecord = Math.min(mayRemember, stored.inOwnRecord());
        restored = restoredFromOwnRecord;
        if (takesSnapshots && ReportedState.of(state).commitIndex() == 0) {
            long inSharedRecord = Math.min(mayRemember, stored.inAnyRecord());
            // A snapshot includes its configuration, so it ends before any change that the server has yet to apply.
            restored = Math.max(
                    restored,
                    voters == null ? inSharedRecord : Math.min(inSharedRecord, lastIndexBeforeChange(log, index)));
        }
        minCommitIndex = Math.max(index, restored);
        substituteCommitIndex = 0;
    }

    /** The last index before the first configuration entry after index {@code after}, or else the log's last index. */
    private static int lastIndexBeforeChange(List<Entry> log, int after) {
        int last = after;
        while (last < log.size() && log.get(last).voters() == null) {
            last++;
        }
        return last;
    }

    /** Records that the server resumes as leader after a restart, with this commit index. */
    void resumed(long committed) {
        minCommitIndex = committed;
    }

    /** Records the snapshot that a step installs, if it does. Call it before normalizing the step's state. */
    void noteInstalled(List<Deed> effects, StateFields after, @Nullable ReportedMessage input) {
        if (isStrict
                || input == null
                || !input.isSnapshot()
                || input.term() != ReportedState.of(after).currentTerm()) {
            return;
        }
        long index = input.lastIndex();
        for (Deed effect : effects) {
            if (effect instanceof Written written
                    && written.snapshotIndex == index
                    && written.snapshotTerm == input.lastTerm()) {
                restoredFromOwnRecord = Math.max(restoredFromOwnRecord, index);
                restored = Math.max(restored, index);
                minCommitIndex = Math.max(minCommitIndex, index);
            }
        }
    }

    /** How far the trace's commit index is ahead of the reported one, which a restart may reset; 0 if it is not. */
    long forgottenCommits(StateFields reported) {
        return Math.max(0, minCommitIndex - ReportedState.of(reported).commitIndex());
    }

    /**
     * Whether a read in this state misses entries that the trace shows as committed, because a restart has lost them. The read
     * may come from a restored state machine. That excuses it if a write gives evidence of one, or if a follower reports the
     * read's contents, which are then checked instead.
     */
    boolean readMissesForgottenCommits(StateFields reported, boolean hasContents) {
        long mayHaveApplied = hasContents && !ReportedState.of(reported).leads() ? restored : restoredFromOwnRecord;
        return forgottenCommits(reported) > 0 && mayHaveApplied < minCommitIndex;
    }

    /** Explains a traced commit index that the server has not reported, for a report that shows it; otherwise null. */
    @Nullable
    String commitIndexNote(long traced) {
        return substituteCommitIndex == 0 || traced > substituteCommitIndex
                ? null
                : "note: " + name + " has reported a commitIndex below " + substituteCommitIndex
                        + ". The trace keeps that index, which " + name + " knew before its restart or from a snapshot";
    }

    boolean isUnrequested(long term, @Nullable String vote) {
        return vote != null && unrequestedVotes.contains(new Vote(term, vote));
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
        boolean isNotVoteRequest = input != null && (input.isResponse() || !input.isOfElection());
        if (isNotVoteRequest && !isStrict && !vote.server.equals(name) && !Objects.equals(vote, vote(before))) {
            unrequestedVotes.add(vote);
        }
        return unrequestedVotes.contains(vote) ? state.without("votedFor") : state;
    }

    /**
     * Converts a reported state to the state for the trace.
     *
     * <p>Runs without membership changes omit the voters. Runs with membership changes omit matchIndex, because the trace format
     * cannot express that a leader drops the matchIndex of a removed server. The validator then derives matchIndex from
     * acknowledgements, so it is traced only when a rejection raises it.
     *
     * @param input the message that the server handled since {@code before}; null if none
     */
    StateFields normalize(StateFields before, StateFields reported, @Nullable ReportedMessage input) {
        StateFields state = withoutUnrequestedVote(before, reported, input);
        if (isPersistingOwnVote(reported)) {
            state = state.without("votedFor").votedFor(name);
        }
        if (forgottenCommits(reported) > 0) {
            state = state.without("commitIndex").commitIndex(minCommitIndex);
            substituteCommitIndex = minCommitIndex;
        }
        if (initialVoters == null) {
            return state.without(TraceEvent.VOTERS);
        } else if (hasUnusedVoters(before, reported) || mayBePersistingVoters(before, reported)) {
            state = state.without(TraceEvent.VOTERS);
        }
        boolean rejectionRaisesMatch = input != null
                && input.refuses()
                && !input.isOfElection()
                && ReportedState.of(reported).matchOfSender(input)
                        > ReportedState.of(before).matchOfSender(input);
        return rejectionRaisesMatch ? state : state.without("matchIndex");
    }

    /** Whether a candidate is between persisting its term and persisting its own vote. */
    private boolean isPersistingOwnVote(StateFields state) {
        ReportedState fields = ReportedState.of(state);
        return !isStrict && !disk.isSynced() && fields.role().equals("Candidate") && fields.hasNoVote();
    }

    /** Whether a server keeps its old configuration while writes are pending, and may switch after the fsync. */
    private boolean mayBePersistingVoters(StateFields before, StateFields state) {
        return !isStrict
                && !disk.isSynced()
                && Objects.equals(
                        ReportedState.of(state).voters(),
                        ReportedState.of(before).voters());
    }

    /**
     * Whether a follower's configuration may differ from its log, because it applies changes late or learned them on
     * joining. It does not use the configuration until it campaigns, which is when it is checked.
     */
    private boolean hasUnusedVoters(StateFields before, StateFields state) {
        ReportedState fields = ReportedState.of(state);
        Voters voters = fields.voters();
        if (voters == null || !fields.follows()) {
            return false;
        }
        return votersWaitForCommit
                && (!voters.include(name)
                        || Objects.equals(voters, initialVoters)
                        || disk.snapshotEnd() > 0 // the voters before the snapshot are unknown
                        || Objects.equals(voters, ReportedState.of(before).voters())
                        || disk.log().stream()
                                .limit(fields.commitIndex())
                                .anyMatch(entry -> Objects.equals(voters, entry.voters())));
    }
}
