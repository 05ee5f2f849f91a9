package dev.checkedraft.existing;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Synced;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Splits the effects between two reported states of a server into steps of AnyRaft.tla. */
final class StepSplitter {
    /** A sequence of effects, the resulting state, and the handled message or null. */
    record Part(
            List<Deed> effects, StateFields after, @Nullable ReportedMessage input) {}

    private final SimulatedDisk disk;

    /** Whether steps are checked against Raft.tla, whose leader handles a response in one step. */
    private final boolean isStrict;

    /** Whether a membership change takes effect only once it is committed. */
    private final boolean votersWaitForCommit;

    StepSplitter(@Nullable Membership membership, SimulatedDisk disk, boolean isStrict) {
        this.isStrict = isStrict;
        this.disk = disk;
        votersWaitForCommit = membership != null && !membership.onAppend();
    }

    /** @param lastState the state before */
    List<Part> split(StateFields lastState, Part whole) {
        List<Deed> effects = whole.effects();
        StateFields after = whole.after();
        ReportedMessage input = whole.input();
        String role = roleBeforeStepDown(lastState, effects, after, input);
        if (role != null) {
            List<Part> parts = new ArrayList<>(split(
                    lastState, new Part(effects, after.without("matchIndex").role(role), input)));
            parts.add(new Part(List.of(), after, null));
            return parts;
        } else if (isStrict) {
            return List.of(whole);
        } else if (input == null) {
            return splitAtMembershipChanges(lastState, whole);
        }
        StateFields first = stateAfterCounting(lastState, effects, after, input);
        if (lowersMatchIndex(lastState, input, after)) {
            // If it has committed, it first counted the response, with a matchIndex that it does not report.
            boolean commits = ReportedState.of(after).commitIndex()
                    > ReportedState.of(lastState).commitIndex();
            first = commits && first != null ? first.without("matchIndex") : lastState;
        }
        if (first == null) {
            return List.of(whole);
        }
        List<Part> parts = new ArrayList<>(List.of(new Part(List.of(), first, input)));
        parts.addAll(splitAtMembershipChanges(first, new Part(effects, after, null)));
        return parts;
    }

    /**
     * Splits a leader's effects before each configuration entry that it appends. The intermediate commit index is the
     * lowest that explains its messages and, if it ever gets that far, permits the change.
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
        long last = ReportedState.of(whole.after()).commitIndex();
        long traced = ReportedState.of(lastState).commitIndex();
        long term = ReportedState.of(whole.after()).currentTerm();
        int from = 0;
        for (int k = 0; k < effects.size(); k++) {
            List<Deed> current = effects.subList(k, k + 1);
            if (changesVoters(current)) {
                long commit = Math.max(traced, Math.min(last, requiredCommitIndex(log, term)));
                int end = from;
                for (; end < k; end++) {
                    ReportedMessage message = effects.get(end) instanceof Sent sent ? sent.description : null;
                    if (message != null && message.lastIndex() > log.size()) {
                        break; // a leader may send the change before it writes it
                    }
                    commit = Math.max(commit, message == null ? 0 : message.leaderCommit());
                }
                if (end > from || commit > traced) {
                    StateFields between =
                            whole.after().without(TraceEvent.VOTERS).commitIndex(commit);
                    parts.add(new Part(effects.subList(from, end), between, null));
                }
                from = end;
                traced = commit;
            }
            log.addAll(appended(current));
        }
        parts.add(new Part(effects.subList(from, effects.size()), whole.after(), null));
        return parts;
    }

    private static boolean changesVoters(List<Deed> effects) {
        return appended(effects).stream().anyMatch(entry -> entry.voters() != null);
    }

    /** The commit index that a membership change requires: the previous change and an entry of this term. */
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
        boolean isNewTerm = before.currentTerm() != ReportedState.of(after).currentTerm();
        if (input != null && !isNewTerm && !before.follows() && !mayEndRole(before, input)) {
            return before.role();
        }
        for (Deed effect : effects) {
            ReportedMessage message = effect instanceof Sent sent ? sent.description : null;
            if (message == null
                    || message.isResponse()
                    || message.term() != ReportedState.of(after).currentTerm()) {
                continue;
            }
            if (isNewTerm && message.isOfElection()) {
                return "Candidate";
            }
            boolean hasCommitted = message.leaderCommit() > before.commitIndex();
            if (!isNewTerm && hasCommitted && ReportedState.of(lastState).leads()) {
                return "Leader";
            }
        }
        return null;
    }

    /** Whether the spec lets a leader or a candidate step down in its term when it handles this message. */
    private static boolean mayEndRole(ReportedState state, ReportedMessage message) {
        long own = state.currentTerm();
        if (message.term() < own || !message.isResponse()) {
            return message.term() >= own && !message.isOfElection();
        }
        return message.isOfElection() ? !state.leads() : message.term() > own || (state.leads() && message.accepts());
    }

    /** Whether a leader lowers matchIndex on a rejection or stale response. That is a separate spec step. */
    private static boolean lowersMatchIndex(StateFields lastState, ReportedMessage input, StateFields after) {
        return input.kind() == TraceMessage.APPEND_ENTRIES_RESPONSE
                && ReportedState.of(after).leads()
                && ReportedState.of(after).matchOfSender(input)
                        < ReportedState.of(lastState).matchOfSender(input);
    }

    /**
     * The intermediate state of a leader that counts a response and then does more; otherwise null. It may go on to
     * append entries, commit under a newly committed configuration, or lower a matchIndex.
     */
    private @Nullable StateFields stateAfterCounting(
            StateFields lastState, List<Deed> effects, StateFields after, ReportedMessage input) {
        if (!input.isResponse()
                || input.term() != ReportedState.of(lastState).currentTerm()
                || !ReportedState.of(after).leads()) {
            return null;
        }
        List<Entry> appended = appended(effects);
        StateFields counted = after.without(TraceEvent.VOTERS);
        long before = ReportedState.of(lastState).commitIndex();
        if (!ReportedState.of(lastState).leads()) {
            boolean isOneStep = appended.size() <= 1 && appended.stream().allMatch(Entry::isNoOp);
            return isOneStep || input.term() != ReportedState.of(after).currentTerm()
                    ? null
                    : counted.commitIndex(before);
        }
        long commit = Math.min(ReportedState.of(after).commitIndex(), disk.log().size());
        long first = firstCommit(before, commit);
        Map<String, Long> matches = new LinkedHashMap<>(ReportedState.of(after).matchIndex());
        if (commit > before) {
            ReportedState.of(lastState)
                    .matchIndex()
                    .forEach((server, index) -> matches.merge(server, index, Math::max));
        }
        boolean lowers = !matches.equals(ReportedState.of(after).matchIndex());
        // A commit after a newly appended membership change may depend on the new voters.
        counted.commitIndex(first == commit && changesVoters(effects) ? before : first);
        if (lowers) {
            return counted.matchIndex(matches);
        }
        boolean doesMore = first < commit || !appended.isEmpty();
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

    /** The first index in the range whose commit activates a new configuration; {@code after} if there is none. */
    private long firstCommit(long before, long after) {
        return LongStream.range(before + 1, votersWaitForCommit ? after : 0)
                .filter(index -> disk.log().get((int) index - 1).voters() != null)
                .findFirst()
                .orElse(after);
    }
}
