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

/** Splits what a server did between two reported states into the steps of AnyRaft.tla that it consists of. */
final class StepSplitter {
    /** Actions, the state after them, and the message that they handle; null if they handle none. */
    record Part(
            List<Deed> deeds, StateFields after, @Nullable ReportedMessage input) {}

    private final SimulatedDisk disk;

    /** Whether steps are checked against Raft.tla, whose leader handles a response in one step. */
    private final boolean isStrict;

    /** Whether a change of voters takes effect only once it is committed. */
    private final boolean votersWaitForCommit;

    StepSplitter(@Nullable Membership membership, SimulatedDisk disk, boolean isStrict) {
        this.isStrict = isStrict;
        this.disk = disk;
        votersWaitForCommit = membership != null && !membership.onAppend();
    }

    /** @param lastState the state before */
    List<Part> split(StateFields lastState, Part whole) {
        List<Deed> deeds = whole.deeds();
        StateFields after = whole.after();
        ReportedMessage input = whole.input();
        String role = roleBeforeStepDown(lastState, deeds, after, input);
        if (role != null) {
            List<Part> parts = new ArrayList<>(
                    split(lastState, new Part(deeds, after.without("matchIndex").role(role), input)));
            parts.add(new Part(List.of(), after, null));
            return parts;
        } else if (isStrict) {
            return List.of(whole);
        } else if (input == null) {
            return atChangesOfVoters(lastState, whole);
        }
        StateFields first = stateAfterCounting(lastState, deeds, after, input);
        if (lowersMatchOfSender(lastState, input, after)) {
            // If it has committed, it first counted the response, with a matchIndex that it does not report.
            boolean commits = ReportedState.of(after).commitIndex()
                    > ReportedState.of(lastState).commitIndex();
            first = commits && first != null ? first.without("matchIndex") : lastState;
        }
        if (first == null) {
            return List.of(whole);
        }
        List<Part> parts = new ArrayList<>(List.of(new Part(List.of(), first, input)));
        parts.addAll(atChangesOfVoters(first, new Part(deeds, after, null)));
        return parts;
    }

    /**
     * Ends a step of a leader before each change of voters that it appends. By then it has committed what its messages
     * say, and what the change requires if it commits that at all.
     */
    private List<Part> atChangesOfVoters(StateFields lastState, Part whole) {
        List<Deed> deeds = whole.deeds();
        if (!ReportedState.of(lastState).leads()
                || !ReportedState.of(whole.after()).leads()
                || !changesVoters(deeds)) {
            return List.of(whole);
        }
        List<Part> parts = new ArrayList<>();
        List<Entry> log = new ArrayList<>(disk.log());
        long last = ReportedState.of(whole.after()).commitIndex();
        long traced = ReportedState.of(lastState).commitIndex();
        long term = ReportedState.of(whole.after()).currentTerm();
        int from = 0;
        for (int k = 0; k < deeds.size(); k++) {
            List<Deed> deed = deeds.subList(k, k + 1);
            if (changesVoters(deed)) {
                long commit = Math.max(traced, Math.min(last, neededForChange(log, term)));
                int end = from;
                for (; end < k; end++) {
                    ReportedMessage message = deeds.get(end) instanceof Sent sent ? sent.is : null;
                    if (message != null && message.lastIndex() > log.size()) {
                        break; // a leader may send the change before it writes it
                    }
                    commit = Math.max(commit, message == null ? 0 : message.leaderCommit());
                }
                if (end > from || commit > traced) {
                    StateFields between =
                            whole.after().without(TraceEvent.VOTERS).commitIndex(commit);
                    parts.add(new Part(deeds.subList(from, end), between, null));
                }
                from = end;
                traced = commit;
            }
            log.addAll(appended(deed));
        }
        parts.add(new Part(deeds.subList(from, deeds.size()), whole.after(), null));
        return parts;
    }

    private static boolean changesVoters(List<Deed> deeds) {
        return appended(deeds).stream().anyMatch(entry -> entry.voters() != null);
    }

    /** The index that a leader must have committed to change the voters: the last change, and an entry of its term. */
    private long neededForChange(List<Entry> log, long term) {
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
    static boolean isBeforeHandling(StateFields lastState, List<Deed> deeds, StateFields after) {
        ReportedState state = ReportedState.of(after);
        ReportedState before = ReportedState.of(lastState);

        boolean isSameTerm = state.currentTerm() == before.currentTerm();
        return state.follows()
                && state.commitIndex() == before.commitIndex()
                && Objects.equals(state.votedFor(), isSameTerm ? before.votedFor() : "")
                && deeds.stream()
                        .allMatch(deed -> deed instanceof Synced
                                || (deed instanceof Written written
                                        && written.log == null
                                        && written.snapshotIndex == 0));
    }

    /**
     * The role in which a server acted before it stepped down in the same term, if these are two steps; otherwise null. A
     * leader that has removed itself may commit and send its new commit index, a server may start an election while
     * another thread makes it a follower, and a timer may expire during an input that cannot end a role.
     */
    private static @Nullable String roleBeforeStepDown(
            StateFields lastState, List<Deed> deeds, StateFields after, @Nullable ReportedMessage input) {
        if (!ReportedState.of(after).follows()) {
            return null;
        }
        ReportedState before = ReportedState.of(lastState);
        boolean isNewTerm = before.currentTerm() != ReportedState.of(after).currentTerm();
        if (input != null && !isNewTerm && !before.follows() && !mayEndRole(before, input)) {
            return before.role();
        }
        for (Deed deed : deeds) {
            ReportedMessage message = deed instanceof Sent sent ? sent.is : null;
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

    /** Whether a leader lowers the matchIndex at a refusal or a late response. In AnyRaft.tla, that is a separate step. */
    private static boolean lowersMatchOfSender(StateFields lastState, ReportedMessage input, StateFields after) {
        return input.kind() == TraceMessage.APPEND_ENTRIES_RESPONSE
                && ReportedState.of(after).leads()
                && ReportedState.of(after).matchOfSender(input)
                        < ReportedState.of(lastState).matchOfSender(input);
    }

    /**
     * The state of a leader that has only counted a response, if it then does more; otherwise null. It may append
     * entries, commit more by the voters that it has just committed, or lower the matchIndex of servers that it counted.
     */
    private @Nullable StateFields stateAfterCounting(
            StateFields lastState, List<Deed> deeds, StateFields after, ReportedMessage input) {
        if (!input.isResponse()
                || input.term() != ReportedState.of(lastState).currentTerm()
                || !ReportedState.of(after).leads()) {
            return null;
        }
        List<Entry> appended = appended(deeds);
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
        // What it commits after a change that it appends now may depend on the new voters.
        counted.commitIndex(first == commit && changesVoters(deeds) ? before : first);
        if (lowers) {
            return counted.matchIndex(matches);
        }
        boolean doesMore = first < commit || !appended.isEmpty();
        return doesMore ? counted : null;
    }

    private static List<Entry> appended(List<Deed> deeds) {
        List<Entry> entries = new ArrayList<>();
        for (Deed deed : deeds) {
            LogChange change = deed instanceof Written written ? written.log : null;
            entries.addAll(change == null ? List.of() : change.entries());
        }
        return entries;
    }

    /** Where other voters take effect between two commit indexes; the higher one if they do not. */
    private long firstCommit(long before, long after) {
        return LongStream.range(before + 1, votersWaitForCommit ? after : 0)
                .filter(index -> disk.log().get((int) index - 1).voters() != null)
                .findFirst()
                .orElse(after);
    }
}
