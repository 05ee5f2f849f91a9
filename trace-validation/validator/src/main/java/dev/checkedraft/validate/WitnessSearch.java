package dev.checkedraft.validate;

import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.MergingReplay;
import dev.checkedraft.replay.Replay;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.Verdict.Undecided.Cause;
import dev.checkedraft.replay.WitnessReplay;
import dev.checkedraft.replay.WitnessReplay.Effort;
import dev.checkedraft.replay.messages.MemoryEstimates;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Searches for one behavior of the spec that explains a run whose events do not identify their messages. It replays the
 * events with few states ({@link WitnessReplay}). At an event that none of them explains, it goes back and tries again with
 * more states, and returns to few once that event is explained.
 *
 * <p>Merged traces are replayed term by term. That loses no behavior of Raft.tla, in which a message has its sender's term and
 * raises the receiver's term to at least that.
 */
final class WitnessSearch {
    /** The number of events of each trace to read ahead of the replay, memory permitting. */
    private static final int LOOKAHEAD = 2000;

    /** The number of events between two points to which the search can go back. */
    private static final int CHECKPOINT_INTERVAL = 16;

    /** A retry that starts this many events before the unexplained one. */
    private record Retry(int rewind, Effort effort) {}

    /** The retries in order. All that use only Raft.tla come first, so that a design choice is the last resort. */
    private static final List<Retry> RETRIES = List.of(
            new Retry(32, new Effort(16, 3, false, false)),
            new Retry(128, new Effort(32, 4, false, false)),
            new Retry(512, new Effort(64, 6, false, false)),
            new Retry(0, new Effort(8, 3, true, true)),
            new Retry(64, new Effort(16, 3, true, true)));

    private record Checkpoint(long replayed, MergingReplay.Mark mark) {}

    final MergeQueues queues;
    private final Replay replay;
    private final WitnessReplay witness;
    private final ValidatorOptions options;
    private final Deque<Checkpoint> checkpoints = new ArrayDeque<>();

    /** The number of retries since the search last got further. */
    private int retries;

    /** The number of events before the current retry, and before the earliest of those retries. */
    private long retryStart;

    private long firstRetried;

    /** The effort from each number of events on, in the attempt that got furthest. */
    private final NavigableMap<Long, Effort> efforts = new TreeMap<>();

    /** The highest number of events that the search has explained. */
    private long furthest;

    /** The verdict if the search cannot get further; null if it has not failed there. */
    private Verdict.@Nullable Undecided obstacle;

    /** The verdict that has ended the search; null until then. */
    private @Nullable Verdict failure;

    /** Whether some event has needed a step of AnyRaft.tla, so that later events are likely to need one too. */
    private boolean needsAnyRaft;

    /** The estimated memory of the largest event so far, in bytes. */
    private long largestEvent = 1;

    /** @param witness a replay that has had none of the events in the queues */
    WitnessSearch(MergeQueues queues, WitnessReplay witness, ValidatorOptions options) {
        this.queues = queues;
        this.witness = witness;
        this.options = options;
        replay = witness.replay();
        queues.watchWaiting(event -> {
            witness.foresee(event.values());
            largestEvent = Math.max(largestEvent, MemoryEstimates.of(event.values().event));
        });
    }

    /** The number of events that should wait in each trace before the next {@link #step}. */
    int lookahead() {
        long fitting = options.bytes() / 8 / queues.traces() / largestEvent;
        return Math.clamp(fitting, 1, LOOKAHEAD);
    }

    /** Replays one waiting event, or goes back. Returns false if no event waits, or the search has failed. */
    boolean step() {
        List<LocatedEvent> heads = failure == null ? nextEvents() : List.of();
        if (heads.isEmpty()) {
            return false;
        }
        Checkpoint last = checkpoints.peekLast();
        if (last == null || queues.replayed() >= last.replayed + CHECKPOINT_INTERVAL) {
            addCheckpoint();
        }
        witness.setEffort(effort());
        // An event that would eliminate the best state waits, if another server can continue.
        for (boolean needsBest : heads.size() > 1 ? List.of(true, false) : List.of(false)) {
            for (LocatedEvent next : heads) {
                if (witness.tryEvent(next.values(), next.where(), needsBest)) {
                    advance(next);
                    return true;
                }
            }
        }
        if (obstacle == null) {
            obstacle = unexplained(heads);
        }
        retry(obstacle);
        return true;
    }

    /** The first waiting events that have the lowest term, in the order in which to try them. */
    private List<LocatedEvent> nextEvents() {
        List<LocatedEvent> heads = new ArrayList<>(queues.heads());
        if (heads.size() > 1) {
            int term = heads.stream()
                    .mapToInt(head -> witness.termAfter(head.values()))
                    .min()
                    .orElseThrow();
            heads.removeIf(head -> witness.termAfter(head.values()) > term && !needsAnyRaft);
            heads.sort(Comparator.comparing(
                    LocatedEvent::values,
                    witness.mergeOrder(heads.stream().map(LocatedEvent::values).toList())));
        }
        return heads;
    }

    /** The effort for the next event: that of the current retry, or else the one with which the event was first explained. */
    private Effort effort() {
        if (retries > 0 && queues.replayed() >= retryStart) {
            Effort effort = RETRIES.get(retries - 1).effort;
            return needsAnyRaft ? effort.withAnyRaft() : effort;
        }
        Map.Entry<Long, Effort> since = efforts.floorEntry(queues.replayed());
        return since == null ? Effort.NARROW : since.getValue();
    }

    private void addCheckpoint() {
        checkpoints.addLast(new Checkpoint(queues.replayed(), witness.mark()));
        long oldest = Math.max(queues.settled(), queues.replayed() - LOOKAHEAD);
        while (checkpoints.getFirst().replayed < oldest) {
            checkpoints.removeFirst();
        }
        if (queues.settled() > 0) { // Until then, an exhaustive replay after a divergence may undo all messages.
            witness.releaseMarksBefore(checkpoints.getFirst().mark);
        }
    }

    private void advance(LocatedEvent event) {
        Verdict ended = replay.finalVerdict();
        if (ended != null) {
            // A state that the search has dropped may allow this read or rejoin, so the search itself accuses nobody.
            fail(ended instanceof Verdict.Undecided ? ended : undecided(event, objection(ended)));
            return;
        }
        queues.advance(queues.traceAt(event.where()), 0);
        queues.settle(options.bytes() / 8);
        if (queues.replayed() > furthest) {
            furthest = queues.replayed();
            if (retries > 0) {
                Effort effort = effort();
                needsAnyRaft = effort.triesAnyRaft();
                witness.keepChoices();
                efforts.tailMap(retryStart).clear();
                efforts.put(retryStart, effort);
                efforts.put(furthest, needsAnyRaft ? Effort.NARROW.withAnyRaft() : Effort.NARROW);
                retries = 0;
                obstacle = null;
            }
        }
    }

    private static String objection(Verdict rejected) {
        String what = rejected instanceof Verdict.Diverged diverged
                ? diverged.divergence().breach()
                : ((Verdict.Unsafe) rejected).what();
        return what == null ? "no step was found" : "in the behavior that was tried, " + what;
    }

    private void fail(Verdict verdict) {
        failure = verdict;
        queues.stopWatching();
    }

    /** @param stuck the verdict if no retry is left */
    private void retry(Verdict stuck) {
        if (retries == RETRIES.size()
                || (options.strict() && RETRIES.get(retries).effort.triesAnyRaft())
                || checkpoints.getLast().replayed < queues.settled()) {
            fail(stuck);
            return;
        }
        retryStart = Math.max(0, furthest - RETRIES.get(retries).rewind);
        // Undo the failed retries too, since they may not get as far as the first attempt.
        firstRetried = retries++ == 0 ? retryStart : Math.min(firstRetried, retryStart);
        Checkpoint start = checkpoints.removeLast();
        while (start.replayed > firstRetried
                && !checkpoints.isEmpty()
                && checkpoints.getLast().replayed >= queues.settled()) {
            start = checkpoints.removeLast();
        }
        witness.backtrackTo(start.mark);
        queues.undo(start.replayed);
    }

    /** The verdict if the search has failed; otherwise null. */
    @Nullable
    Verdict failure() {
        return failure;
    }

    /** Whether the search has failed to decide, and an exhaustive replay can still start from the first event. */
    boolean callsForExhaustiveReplay() {
        return failure instanceof Verdict.Undecided && queues.settled() == 0;
    }

    /** Makes an exhaustive replay give up early if it is unlikely to reach the event at which a search has failed. */
    static void limit(Replay exhaustive, @Nullable Verdict ofSearch) {
        if (ofSearch != null) {
            exhaustive.untried().aimAt(ofSearch.evidence().events());
        }
    }

    /** The verdict of an exhaustive replay, unless that has reached a limit before the event at which the search failed. */
    static Verdict moreTelling(@Nullable Verdict ofSearch, Verdict exhaustive) {
        return ofSearch != null
                        && exhaustive instanceof Verdict.Undecided open
                        && (open.cause() == Cause.LIMIT || open.cause() == Cause.NO_WITNESS)
                        && open.evidence().events() <= ofSearch.evidence().events()
                ? ofSearch
                : exhaustive;
    }

    /** Describes the first events that wait, none of which a step explains. */
    private Verdict.Undecided unexplained(List<LocatedEvent> heads) {
        LocatedEvent stuck = heads.get(0);
        TraceEvent event = stuck.values().event;
        StateField field = witness.unexplainedField(stuck.values(), stuck.where());
        StringBuilder why = new StringBuilder(
                "no step was found for " + event.node() + " " + event.action().label());
        if (field != null) {
            why.append(" that explains its ").append(field.label());
            lastReport(field, earlier -> earlier.node().equals(event.node()))
                    .ifPresent(where -> why.append(" (reported before at " + where + ")"));
        }
        if (field == StateField.COMMIT_INDEX && event.action() == TraceAction.HANDLE_APPEND_ENTRIES) {
            lastReport(field, earlier -> earlier.action() == TraceAction.HANDLE_APPEND_ENTRIES_RESPONSE)
                    .ifPresent(where -> why.append(", given the leader's commit at " + where));
        }
        heads.stream().skip(1).forEach(other -> why.append(", nor for ").append(other.where()));
        // A wrong event can pass as a design choice, and make a later one impossible.
        replay.verdict().evidence().choices().entrySet().stream()
                .filter(choice -> choice.getKey().startsWith(Evidence.ASSUMED))
                .reduce((first, second) -> second)
                .ifPresent(last -> why.append(
                        ", after assuming a design choice at " + last.getValue().first()));
        return undecided(stuck, why.toString());
    }

    /** The location of the last of these replayed events that reports a field. */
    private Optional<TraceLocation> lastReport(StateField field, Predicate<TraceEvent> among) {
        return queues.recent().stream()
                .filter(event -> among.test(event.values().event)
                        && event.values().reported().reports(field))
                .map(LocatedEvent::where)
                .reduce((first, second) -> second);
    }

    private Verdict.Undecided undecided(LocatedEvent stuck, String why) {
        String advice = stuck.values().isAmbiguousSend()
                ? "record its msg in full, or drop the send events and list SendAppendEntries under \"omits\""
                : "record " + (witness.knowsLog(stuck.values()) ? "the whole msg" : "log") + " in each event next";
        String limit = why + "; the trace says too little to try every step: " + advice;
        return new Verdict.Undecided(stuck.where(), limit, replay.verdict().evidence(), Cause.NO_WITNESS);
    }
}
