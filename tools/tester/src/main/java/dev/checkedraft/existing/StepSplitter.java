package dev.checkedraft.existing;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.existing.Deeds.Applied;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Synced;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Splits the effects between two reported states of a server into steps of AnyRaft.tla. An implementation may do in one
 * step what takes the spec several, such as counting a vote and then appending entries as leader.
 *
 * @param isStrict whether steps are checked against Raft.tla, whose leader handles a response in one step
 * @param votersWaitForCommit whether a membership change takes effect only once it is committed
 */
record StepSplitter(SimulatedDisk disk, boolean isStrict, boolean votersWaitForCommit) {
    /** One or more spec steps: their effects, the resulting state, and the handled message or null. */
    record Part(
            List<Deed> effects, StateFields after, @Nullable ReportedMessage input) {}

    /** Splits {@code whole}, which begins in {@code lastState}. Returns only {@code whole} if it is one step. */
    List<Part> split(StateFields lastState, Part whole) {
        List<Deed> effects = whole.effects();
        StateFields after = whole.after();
        ReportedMessage input = whole.input();
        String earlierRole = roleBeforeStepDown(lastState, effects, after, input);
        if (earlierRole != null) {
            List<Part> parts = new ArrayList<>(split(
                    lastState, new Part(effects, after.without("matchIndex").role(earlierRole), input)));
            parts.add(new Part(List.of(), after, null));
            return Collections.unmodifiableList(parts);
        } else if (isStrict) {
            return List.of(whole);
        } else if (input == null) {
            return splitAtMembershipChanges(lastState, whole);
        }
        StateFields afterResponse = stateAfterResponse(lastState, effects, after, input);
        if (lowersMatchIndex(lastState, input, after)) {
            // If the leader also commits, it must first have counted the response, with a matchIndex that it never
            // reported. Otherwise the response changes nothing, and lowering matchIndex is the next step.
            boolean commits = ReportedState.of(after).commitIndex()
                    > ReportedState.of(lastState).commitIndex();
            afterResponse = (commits && afterResponse != null) ? afterResponse.without("matchIndex") : lastState;
        }
        if (afterResponse == null) {
            return List.of(whole);
        }
        List<Part> parts = new ArrayList<>(List.of(new Part(List.of(), afterResponse, input)));
        parts.addAll(splitAtMembershipChanges(afterResponse, new Part(effects, after, null)));
        return Collections.unmodifiableList(parts);
    }

    /**
     * Splits a leader's effects before each configuration entry that it appends. Each intermediate state gets the lowest commit
     * index that covers the applied entries and the {@code leaderCommit} of the messages sent so far, and that permits the
     * change. The index is raised to permit a change only as far as the leader's final commit index.
     */
    private List<Part> splitAtMembershipChanges(StateFields lastState, Part whole) {
        List<Deed> effects = whole.effects();
        if (!ReportedState.of(lastState).leads()
                || !ReportedState.of(whole.after()).leads()
                || !changesVoters(effects)) {
            return List.of(whole);
        }
        List<Part> parts = new ArrayList<>();
        List<Entry> log = new ArrayList<>(disk.log());
        long finalCommit = ReportedState.of(whole.after()).commitIndex();
        long previousCommit = ReportedState.of(lastState).commitIndex();
        long term = ReportedState.of(whole.after()).currentTerm();
        int start = 0;
        for (int k = 0; k < effects.size(); k++) {
            List<Deed> current = effects.subList(k, k + 1);
            if (changesVoters(current)) {
                long commit = Math.max(previousCommit, Math.min(finalCommit, requiredCommitIndex(log, term)));
                // The part ends before this write, or before the first message that carries the change.
                int end = start;
                for (; end < k; end++) {
                    ReportedMessage message = effects.get(end) instanceof Sent sent ? sent.description : null;
                    if (message != null && message.lastIndex() > log.size()) {
                        break; // a leader may send the change before it writes it
                    }
                    commit = Math.max(commit, message == null ? 0 : message.leaderCommit());
                    if (effects.get(end) instanceof Applied applied && applied.index() <= log.size()) {
                        commit = Math.max(commit, Math.min(finalCommit, applied.index()));
                    }
                }
                if (end > start || commit > previousCommit) {
                    StateFields between =
                            whole.after().without(TraceEvent.VOTERS).commitIndex(commit);
                    parts.add(new Part(effects.subList(start, end), between, null));
                }
                start = end;
                previousCommit = commit;
            }
            log.addAll(appended(current));
        }
        parts.add(new Part(effects.subList(start, effects.size()), whole.after(), null));
        return Collections.unmodifiableList(parts);
    }

    private static boolean changesVoters(List<Deed> effects) {
        return appended(effects).stream().anyMatch(entry -> entry.voters() != null);
    }

    /**
     * The index that must be committed before a membership change: that of the previous configuration entry or, if it is later
     * and changes take effect on append, that of the first entry of this term. Returns 0 if there is neither.
     */
    private long requiredCommitIndex(List<Entry> log, long term) {
        for (int index = log.size(); index > 0; index--) {
            Entry entry = log.get(index - 1);
            boolean beginsTerm =
                    entry.term() == term && (index == 1 || log.get(index - 2).term() != term);
            if (entry.voters() != null || (beginsTerm && !votersWaitForCommit)) {
                return index;
            }
        }
        return 0;
    }

    /** Whether a step only makes the server a follower, perhaps of a newer term, which needs no message. */
    static boolean onlyStepsDown(StateFields lastState, List<Deed> effects, StateFields after) {
        ReportedState state = ReportedState.of(after);
        ReportedState before = ReportedState.of(lastState);
        boolean isSameTerm = state.currentTerm() == before.currentTerm();
        return state.follows()
                && state.commitIndex() == before.commitIndex()
                && Objects.equals(state.votedFor(), isSameTerm ? before.votedFor() : "")
                && effects.stream()
                        .allMatch(effect -> effect instanceof Synced
                                || (effect instanceof Written written
                                        && written.log == null
                                        && written.snapshotIndex == 0));
    }

    /**
     * If a server acted and then stepped down in the same term, returns its role in between; otherwise null. This
     * happens when a removed leader announces its last commit, when another thread demotes a new candidate, or when a
     * timer fires during an input that cannot cause a step-down.
     */
    private static @Nullable String roleBeforeStepDown(
            StateFields lastState, List<Deed> effects, StateFields after, @Nullable ReportedMessage input) {
        if (!ReportedState.of(after).follows()) {
            return null;
        }
        ReportedState before = ReportedState.of(lastState);
        long term = ReportedState.of(after).currentTerm();
        boolean isNewTerm = before.currentTerm() != term;
        if (input != null && !isNewTerm && !before.follows() && !mayCauseStepDown(before, input)) {
            return before.role();
        }
        for (Deed effect : effects) {
            ReportedMessage message = effect instanceof Sent sent ? sent.description : null;
            if (message == null || message.isResponse() || message.term() != term) {
                continue;
            }
            if (isNewTerm && message.isOfElection()) {
                return "Candidate";
            } else if (!isNewTerm && before.leads() && message.leaderCommit() > before.commitIndex()) {
                return "Leader";
            }
        }
        return null;
    }

    /** Whether the spec lets a leader or a candidate step down in its term when it handles this message. */
    private static boolean mayCauseStepDown(ReportedState state, ReportedMessage message) {
        long term = state.currentTerm();
        if (message.term() < term) {
            return false;
        } else if (!message.isResponse()) {
            return message.isFromLeader();
        } else if (message.isOfElection()) {
            return !state.leads();
        }
        return message.term() > term || (state.leads() && message.accepts());
    }

    /** Whether a leader lowers matchIndex on a rejection or stale response. That is a separate spec step. */
    private static boolean lowersMatchIndex(StateFields lastState, ReportedMessage input, StateFields after) {
        return input.kind() == TraceMessage.APPEND_ENTRIES_RESPONSE
                && ReportedState.of(after).leads()
                && ReportedState.of(after).matchOfSender(input)
                        < ReportedState.of(lastState).matchOfSender(input);
    }

    /**
     * The state of a leader right after it counts a vote or acknowledgement, if it then does more; otherwise null. It
     * may go on to append entries, commit under a newly committed configuration, or lower a matchIndex.
     */
    private @Nullable StateFields stateAfterResponse(
            StateFields lastState, List<Deed> effects, StateFields after, ReportedMessage input) {
        ReportedState oldState = ReportedState.of(lastState);
        ReportedState newState = ReportedState.of(after);
        if (!input.isResponse() || input.term() != oldState.currentTerm() || !newState.leads()) {
            return null;
        }
        List<Entry> appended = appended(effects);
        StateFields counted = after.without(TraceEvent.VOTERS);
        long oldCommit = oldState.commitIndex();
        if (!oldState.leads()) {
            // The spec lets a candidate win and append its no-op in one step.
            boolean isOneStep = appended.size() <= 1 && appended.stream().allMatch(Entry::isNoOp);
            return (isOneStep || input.term() != newState.currentTerm()) ? null : counted.commitIndex(oldCommit);
        }
        long newCommit = Math.min(newState.commitIndex(), disk.log().size());
        long firstCommit = votersWaitForCommit ? firstConfigurationIndex(oldCommit, newCommit) : newCommit;
        // A commit may depend on a matchIndex that the leader has lowered since, so use the higher value.
        Map<String, Long> highestMatches = new LinkedHashMap<>(newState.matchIndex());
        if (newCommit > oldCommit) {
            oldState.matchIndex().forEach((server, index) -> highestMatches.merge(server, index, Math::max));
        }
        // A commit after a newly appended membership change may depend on the new voters.
        counted.commitIndex((firstCommit == newCommit && changesVoters(effects)) ? oldCommit : firstCommit);
        if (!highestMatches.equals(newState.matchIndex())) {
            return counted.matchIndex(highestMatches);
        }
        boolean doesMore = firstCommit < newCommit || !appended.isEmpty();
        return doesMore ? counted : null;
    }

    private static List<Entry> appended(List<Deed> effects) {
        List<Entry> entries = new ArrayList<>();
        for (Deed effect : effects) {
            LogChange change = effect instanceof Written written ? written.log : null;
            entries.addAll(change == null ? List.of() : change.entries());
        }
        return entries;
    }

    /** The first newly committed index that holds a configuration; {@code newCommit} if there is none. */
    private long firstConfigurationIndex(long oldCommit, long newCommit) {
        return LongStream.range(oldCommit + 1, newCommit)
                .filter(index -> disk.log().get((int) index - 1).voters() != null)
                .findFirst()
                .orElse(newCommit);
    }
}
