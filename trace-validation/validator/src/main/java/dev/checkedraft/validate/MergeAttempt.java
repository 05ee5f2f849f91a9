package dev.checkedraft.validate;

import dev.checkedraft.replay.MergingReplay;
import dev.checkedraft.replay.MergingReplay.Readiness;
import dev.checkedraft.replay.Replay;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.messages.MemoryEstimates;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.trace.TraceAction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Searches, with backtracking, for an interleaving of several traces that the spec explains.
 *
 * <p>An event is <i>ready</i> if it handles no message, or if it identifies its message uniquely and that message has been
 * sent in every state of the frontier. A message that agrees with the initial logs counts as sent before the traces began.
 *
 * <p>Replaying a ready event first excludes no order. Take any order of the remaining events that the spec explains, and
 * move the ready event to the front. The events that it overtakes belong to other servers, since one trace has all events
 * of a server, so they neither read nor change its server's state. Its message has been sent, and sent messages are never
 * removed. It only adds messages, and no event requires a message to be absent. So every event has the same effect as
 * before.
 *
 * <p>This argument fails in two cases:
 *
 * <ul>
 *   <li>The event's message was sent in only some states of the frontier, because the send was reported in part.
 *   <li>The event may mean a message that is sent later, because it reports its message in part, or may have handled a
 *       message from before the traces began.
 * </ul>
 *
 * <p>If no event is ready, the search picks such an event and branches. It replays the event now, with the states and
 * messages for which that is possible, and stores the alternative of replaying it later. The two branches cover all orders:
 * if the event handles a message that is already sent, the argument above moves it to the front.
 */
final class MergeAttempt {
    /** The maximum number of states in all stored alternatives together, as a multiple of the frontier's limit. */
    private static final int MAX_STATES_FACTOR = 10;

    /** The maximum number of steps of the spec tried in failed alternatives, as a multiple of the frontier's limit. */
    private static final int MAX_WASTED_FACTOR = 20;

    /** What a {@link #step} has come to. */
    enum Progress {
        /** An event was replayed, or the search has backtracked. */
        MOVED,
        /** No event can be replayed until a trace continues. */
        WAITS,
        /** The replay has a final verdict. */
        ENDED,
        /** No order is left to try. */
        FAILED,
        /** The next event says so little about its message that the witness search should take over. */
        VAGUE
    }

    /** The divergence in some order, and the number of events replayed before it. */
    record DeadEnd(Verdict.Diverged verdict, long replayed) {}

    /**
     * An alternative that was not tried yet.
     *
     * @param mark the state of the replay to backtrack to
     * @param replayed the number of events replayed at that point
     * @param delays for each trace, the restriction on its next event
     * @param postponed the event that this alternative replays later
     */
    private record Alternative(MergingReplay.Mark mark, long replayed, List<Delay> delays, LocatedEvent postponed) {}

    /**
     * Postpones a trace's next event, so that an alternative does not repeat what the search has tried.
     *
     * @param skipped the number of oldest messages that the event must not handle
     * @param until the number of events that must be replayed before it
     */
    private record Delay(int skipped, long until) {
        static final Delay NONE = new Delay(0, 0);
    }

    private final MergeQueues queues;
    private final MergingReplay merging;
    private final ValidatorOptions options;
    private final int likely;
    private final boolean isResumed;
    private final ArrayDeque<Alternative> alternatives = new ArrayDeque<>();

    /** The number of states in all stored alternatives. */
    private long storedStates;

    /** For each trace, the restriction that the current branch of the search puts on its next event. */
    private List<Delay> delays;

    /** The number of steps of the spec tried and undone. */
    private long wastedSteps;

    /** The postponed event of an alternative that was dropped because of a limit; null if there is none. */
    private @Nullable LocatedEvent droppedEvent;

    /** The order that got furthest; null if none has failed yet. */
    private @Nullable DeadEnd furthest;

    /** @param isResumed whether the replay starts after a divergence */
    MergeAttempt(MergeQueues queues, MergingReplay merging, TraceValidator validator, boolean isResumed) {
        this.queues = queues;
        this.merging = merging;
        this.isResumed = isResumed;
        options = validator.options();
        likely = validator.likely();
        delays = Collections.nCopies(queues.traces(), Delay.NONE);
    }

    Replay replay() {
        return merging.replay();
    }

    boolean checksReads() {
        return merging.checksReads();
    }

    /** The order that got furthest. Call this only once some order has failed. */
    DeadEnd furthest() {
        if (furthest == null) {
            throw new IllegalStateException("internal error: merging the traces failed, but no event diverged");
        }
        return furthest;
    }

    /** The limit that has kept the search from trying some order or message; null if there is none. */
    @Nullable
    String limit() {
        String ofReplay = replay().untried().reason();
        LocatedEvent postponed = droppedEvent;
        if (ofReplay != null || postponed == null) {
            return ofReplay;
        }
        return "the merged traces have too many possible interleavings: report all fields of msg in "
                + postponed.values().event.action().label() + " at " + postponed.where();
    }

    /** Whether an event has no place in the current order, because its message has not been sent. */
    boolean isBlocked(LocatedEvent event) {
        return merging.readiness(event.values(), 0) == Readiness.WAITING;
    }

    /**
     * Replays an event, or backtracks.
     *
     * @param mayContinue whether a trace without waiting events may still have more
     * @param yieldsToWitness whether to stop at an event whose message is vague
     */
    Progress step(boolean mayContinue, boolean yieldsToWitness) {
        Choice choice = choose(mayContinue);
        if (choice != null) {
            storeAlternative(choice); // This ends the checks of reads if the order is in doubt.
            if (yieldsToWitness && callsForWitness(choice) && !hasReadsToCheck()) {
                return Progress.VAGUE;
            }
            return replayNext(choice.trace, choice.event);
        }
        List<LocatedEvent> heads = mayContinue ? List.of() : queues.heads();
        return heads.isEmpty() ? Progress.WAITS : handleNoneReady(heads);
    }

    private boolean callsForWitness(Choice next) {
        PackedMessage handled = next.event.values().handled;
        return (next.hasRivals && handled != null && handled.isVague())
                || replay().untried().callsForWitness();
    }

    /** Whether the traces are known to have reads, and this attempt still checks them. The witness search never does. */
    private boolean hasReadsToCheck() {
        return queues.firstRead() != null && checksReads();
    }

    // -------------------------------------------------------------------------------------------------- the next event

    /** @param hasRivals whether the event of another trace could be replayed instead */
    private record Choice(int trace, LocatedEvent event, Readiness readiness, boolean hasRivals) {}

    /** The event to replay next; null if there is none, or if that depends on how other traces continue. */
    private @Nullable Choice choose(boolean mayContinue) {
        Choice ambiguousSend = null;
        List<Choice> unready = new ArrayList<>();
        for (int k = 0; k < queues.traces(); k++) {
            Choice next = candidate((queues.lastTrace() + k) % queues.traces());
            if (next == null) {
                continue;
            }
            if (next.readiness != Readiness.READY) {
                unready.add(next);
            } else if (!next.event.values().isAmbiguousSend()) {
                return next;
            } else if (ambiguousSend == null) {
                ambiguousSend = next;
            }
        }
        // If the frontier is large, prefer events that exclude some states to sends that add more.
        if (ambiguousSend != null && merging.frontierSize() <= likely) {
            return ambiguousSend;
        }
        return mayContinue ? null : leastAmbiguous(unready, ambiguousSend);
    }

    /** A trace's next event, unless that must wait. */
    private @Nullable Choice candidate(int trace) {
        LocatedEvent next = queues.next(trace);
        Delay delay = delays.get(trace);
        if (next == null || delay.until > queues.replayed()) {
            return null;
        }
        Readiness readiness = merging.readiness(next.values(), delay.skipped);
        return readiness == Readiness.WAITING ? null : new Choice(trace, next, readiness, false);
    }

    private static @Nullable Choice leastAmbiguous(List<Choice> unready, @Nullable Choice ambiguousSend) {
        if (unready.isEmpty()) {
            return ambiguousSend;
        }
        Choice best =
                Collections.min(unready, Comparator.comparing(Choice::readiness).thenComparingInt(Choice::trace));
        return ambiguousSend != null && best.readiness != Readiness.SENT_IN_SOME_STATES
                ? ambiguousSend
                : new Choice(best.trace, best.event, best.readiness, unready.size() > 1);
    }

    /** Stores the alternative of replaying an event later, unless the event is ready. */
    private void storeAlternative(Choice choice) {
        long replayed = queues.replayed();
        Alternative later;
        if (choice.readiness == Readiness.SENT_IN_SOME_STATES) {
            later = new Alternative(merging.split(choice.event.values()), replayed, delays, choice.event);
        } else if (choice.hasRivals) {
            List<Delay> delayed = delaysWith(choice.trace, new Delay(merging.messageCount(), replayed + 1));
            later = new Alternative(merging.mark(), replayed, delayed, choice.event);
        } else {
            return;
        }
        alternatives.addLast(later);
        storedStates += later.mark.frontier().size();
    }

    private Progress replayNext(int trace, LocatedEvent next) {
        int skipped = delays.get(trace).skipped;
        long triedBefore = replay().untried().triedSteps();
        boolean isExplained = merging.tryEvent(next.values(), next.where(), skipped);
        long tried = replay().untried().triedSteps() - triedBefore;
        if (!isExplained) {
            wastedSteps += tried;
            return backtrackFrom(next);
        } else if (replay().finalVerdict() instanceof Verdict.Diverged read) {
            // A read or disk loss diverged. Those are checked only when no other order remains, so this is final.
            furthest = new DeadEnd(read, queues.replayed());
            return Progress.ENDED;
        }
        queues.advance(trace, tried);
        if (skipped > 0) {
            delays = delaysWith(trace, Delay.NONE);
        }
        if (replay().finalVerdict() != null) {
            return Progress.ENDED;
        }
        keepWithinLimits();
        return Progress.MOVED;
    }

    private List<Delay> delaysWith(int trace, Delay delay) {
        List<Delay> changed = new ArrayList<>(delays);
        changed.set(trace, delay);
        return changed;
    }

    /** Drops the oldest alternatives. Together they may take an eighth of the memory, not counting logs, which states share. */
    private void keepWithinLimits() {
        queues.settle(options.bytes() / 8);
        long maxStates =
                Math.min((long) MAX_STATES_FACTOR * options.frontier(), options.bytes() / 8 / MemoryEstimates.STATE);
        Alternative oldest = alternatives.peekFirst();
        while (oldest != null && (oldest.replayed < queues.settled() || storedStates > maxStates)) {
            droppedEvent = oldest.postponed;
            storedStates -= oldest.mark.frontier().size();
            alternatives.removeFirst();
            oldest = alternatives.peekFirst();
            releaseMarksBefore(oldest == null ? null : oldest.mark);
        }
    }

    /**
     * Frees the data that is needed only to backtrack to a point before this mark. After a divergence, frees nothing
     * while the search can still restart, since a restart undoes every message sent since the divergence.
     */
    private void releaseMarksBefore(MergingReplay.@Nullable Mark mark) {
        if (!isResumed || queues.settled() > 0) {
            merging.releaseMarksBefore(mark);
        }
    }

    // --------------------------------------------------------------------------------------------------- backtracking

    private Progress handleNoneReady(List<LocatedEvent> heads) {
        List<LocatedEvent> blocked = heads.stream()
                .filter(next -> !next.values().event.action().isRead() && isBlocked(next))
                .toList();
        LocatedEvent stuck = rootCause(blocked, heads);
        if (stuck != null) {
            return backtrackFrom(stuck);
        }
        int read = blockedRead();
        LocatedEvent ofRead = read < 0 ? null : queues.next(read);
        if (ofRead != null) {
            // No later event can tell more about this read, so check it now.
            return replayNext(read, ofRead);
        }
        return blocked.isEmpty() ? backtrack() : backtrackFrom(blocked.get(0));
    }

    /**
     * The blocked event that does not just wait for another one; null if there is none. Either its message is not admitted, or
     * its sender has no waiting event, and so is not blocked itself.
     */
    private @Nullable LocatedEvent rootCause(List<LocatedEvent> blocked, List<LocatedEvent> heads) {
        for (LocatedEvent next : blocked) {
            if (merging.isNotAdmitted(next.values())) {
                return next;
            }
            merging.recordUntried(next.values(), next.where());
        }
        for (LocatedEvent next : blocked) {
            String sender = next.values().reported().msg().from();
            if (!sender.isEmpty()
                    && heads.stream()
                            .noneMatch(other -> other.values().event.node().equals(sender))) {
                return next;
            }
        }
        return null;
    }

    /**
     * The trace whose next event belongs to a read; -1 if there is none. Prefers a ConfirmRead, which waits only if its read
     * was never started.
     */
    private int blockedRead() {
        int found = -1;
        for (int trace = 0; trace < queues.traces(); trace++) {
            LocatedEvent next = queues.next(trace);
            TraceAction action = next == null ? null : next.values().event.action();
            if (action != null && action.isRead() && (found < 0 || action == TraceAction.CONFIRM_READ)) {
                found = trace;
            }
        }
        return found;
    }

    /** Records that no state of the frontier explains this event, and backtracks. */
    private Progress backtrackFrom(LocatedEvent event) {
        DeadEnd before = furthest;
        if (before == null || queues.replayed() > before.replayed) {
            furthest = new DeadEnd(replay().divergence(event.values(), event.where()), queues.replayed());
        }
        return backtrack();
    }

    /** Backtracks to the most recent alternative. */
    private Progress backtrack() {
        Alternative alternative = alternatives.pollLast();
        if (alternative == null) {
            return Progress.FAILED;
        }
        storedStates -= alternative.mark.frontier().size();
        wastedSteps += queues.undo(alternative.replayed);
        merging.backtrackTo(alternative.mark);
        delays = alternative.delays;
        if (alternatives.isEmpty()) {
            releaseMarksBefore(null);
        }
        if (wastedSteps > (long) MAX_WASTED_FACTOR * options.frontier()) {
            droppedEvent = alternative.postponed;
            return Progress.FAILED;
        }
        return Progress.MOVED;
    }
}
