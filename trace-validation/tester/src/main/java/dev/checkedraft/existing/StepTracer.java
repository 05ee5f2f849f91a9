package dev.checkedraft.existing;

import dev.checkedraft.core.Entry;
import dev.checkedraft.drive.RunAborted;
import dev.checkedraft.drive.SpecChecker;
import dev.checkedraft.existing.Deeds.Applied;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Handles;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Stepped;
import dev.checkedraft.existing.Deeds.Synced;
import dev.checkedraft.existing.Deeds.Told;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.schedule.Decision.CrashWithin;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Divides the actions of an existing Raft's server into steps, up to a crash, and traces each step once others can
 * know of it.
 */
final class StepTracer {
    private final StepEvents events;
    /** A copy of the server's disk, which is changed step by step. */
    private final SimulatedDisk disk = new SimulatedDisk();

    private final boolean isStrict;
    private final TracedStates states;
    private final StepSplitter splitter;
    private final ReceivedMessages received;

    /** The steps that are not traced yet: a crash would lose their writes, and no other server knows of them. */
    private final Deque<Step> untraced = new ArrayDeque<>();

    /** The last state that the server reported. */
    private StateFields lastState;

    /** Whether a later step of the same answer may have this step's writes or its response. */
    private boolean endsLater = false;

    /** Whether the server is handling a message that the spec does not have, such as a PreVote. */
    private boolean handlesOtherMessage = false;

    /**
     * @param firstLog the server's log after its first start
     * @param first its state then
     */
    StepTracer(
            String name,
            TraceHeader header,
            SpecChecker specChecker,
            ReceivedMessages received,
            List<Entry> firstLog,
            StateFields first) {
        disk.setInitialLog(firstLog);
        this.received = received;
        this.states = new TracedStates(name, header.membership(), disk, specChecker.isStrict());
        this.splitter = new StepSplitter(header.membership(), disk, specChecker.isStrict());
        this.events = new StepEvents(name, header, specChecker, disk, states, first);
        this.isStrict = specChecker.isStrict();

        this.lastState = first;
    }

    void restarted(StateFields after) {
        events.restarted(lastState, after);
        lastState = after;
    }

    /**
     * Handles what the server did for an input.
     *
     * @param input the message that it handled, in terms of the spec; null for other inputs
     * @param crash where it crashed; null if it did not
     */
    void handled(List<Deed> deeds, StateFields after, @Nullable ReportedMessage input, @Nullable CrashWithin crash) {
        ReportedMessage handles = input;
        int lastWrite = deeds.size() - 1;
        while (lastWrite >= 0 && !(deeds.get(lastWrite) instanceof Written)) {
            lastWrite--;
        }
        int from = 0;
        for (int k = 0; k <= deeds.size(); k++) {
            Deed deed = k == deeds.size() ? new Stepped(after) : deeds.get(k);
            if (deed instanceof Handles next && k == from) {
                handles = take(next); // the input itself has no effect yet
                from = k + 1;
            } else if (deed instanceof Stepped || deed instanceof Handles) {
                StateFields itsState = deed instanceof Stepped stepped ? stepped.state() : lastState;
                List<Deed> step = deeds.subList(from, k);
                endsLater = k < lastWrite || respondsAfterOtherMessage(deeds.subList(k, deeds.size()));
                boolean waits = deed instanceof Stepped
                        && handles != null
                        && !isStrict
                        && StepSplitter.isBeforeHandling(lastState, step, itsState)
                        && respondsNext(deeds.subList(Math.min(k + 1, deeds.size()), deeds.size()), handles);
                ReportedMessage own = waits ? null : handles;
                List<StepSplitter.Part> parts = splitter.split(lastState, new StepSplitter.Part(step, itsState, own));
                if (crash != null && (crash.deeds() <= k || k == deeds.size())) {
                    traceCrashedStep(parts, Math.max(0, Math.min(crash.deeds(), k) - from), crash.kept());
                    return;
                }
                parts.forEach(part -> step(part.deeds(), part.after(), part.input()));
                handles = deed instanceof Handles next ? take(next) : waits ? handles : null;
                from = k + 1;
            }
        }
        handlesOtherMessage = false;
    }

    private static boolean respondsAfterOtherMessage(List<Deed> deeds) {
        return deeds.stream()
                .dropWhile(deed -> !(deed instanceof Handles))
                .anyMatch(deed -> deed instanceof Sent sent && sent.is != null && sent.is.isResponse());
    }

    /** Whether the first step of these actions responds to a request, before it enters any later term. */
    private boolean respondsNext(List<Deed> deeds, ReportedMessage request) {
        return deeds.stream()
                .takeWhile(deed -> !(deed instanceof Stepped)
                        && !(deed instanceof Written written && isAfter(written.term, request))
                        && !(deed instanceof Handles other && !isSame(request, received.find(other))))
                .anyMatch(deed -> deed instanceof Sent sent && sent.is != null && sent.is.isResponseTo(request));
    }

    @SuppressWarnings("ReferenceEquality") // two messages with equal fields are still two
    private static boolean isSame(@Nullable ReportedMessage a, @Nullable ReportedMessage b) {
        return a == b;
    }

    private boolean isAfter(@Nullable Long term, ReportedMessage request) {
        return term != null
                && term > Math.max(request.term(), ReportedState.of(lastState).currentTerm());
    }

    /** The server receives a message. */
    void receives(Sent message) {

        handlesOtherMessage = message.is == null;
    }

    /** Begins to handle an earlier message, whose response then belongs to the next step, not to its arrival. */
    private @Nullable ReportedMessage take(Handles handles) {
        ReportedMessage message = received.find(handles);
        handlesOtherMessage = message == null;
        untraced.removeIf(step -> step.effect().isIdle() && step.deeds().isEmpty() && isSame(step.input(), message));
        return message;
    }

    /** Takes note of a complete step, and traces it once it may matter to others. */
    private void step(List<Deed> deeds, StateFields after, @Nullable ReportedMessage input) {
        carryOut(deeds);
        List<Deed> own = withoutLateMessages(deeds, after);
        Step.Effect effect = effect(own, after, input);
        boolean hasVisibleDeed = deeds.stream().anyMatch(StepTracer::isVisible);
        if (hasVisibleDeed) {
            traceUpToUnsyncedVote();
        }
        if (own.size() == deeds.size() && isIndependent(own, after, input)) {
            events.traceWithoutChange(own, input);
            return;
        }
        untraced.add(new Step(own, states.of(lastState, after, input), input, effect));
        lastState = after;
        if (hasVisibleDeed) {
            traceSeenSteps();
        }
        boolean tracesAll = (disk.isSynced() && !endsLater) || hasVisibleDeed;
        while ((tracesAll ? !untraced.isEmpty() : hasUntracedOnDisk()) && !isStoringVote()) {
            traceNextStep();
        }
    }

    /** Traces what a message may depend on, although a vote is still being stored: idle steps, and a durable term. */
    private void traceUpToUnsyncedVote() {
        while (!untraced.isEmpty() && untraced.element().effect().isIdle()) {
            traceNextStep();
        }
        if (!isStrict && !untraced.isEmpty() && isStoringVote()) {
            events.traceDurableTerm(untraced.element());
        }
    }

    private Step.Effect effect(List<Deed> deeds, StateFields after, @Nullable ReportedMessage input) {
        boolean lacksEntries = input != null && !disk.hasEntries(input);
        if (deeds.stream().noneMatch(deed -> Step.isChange(deed) || isVisible(deed))
                && after.map().equals(lastState.map())) {
            return lacksEntries ? Step.Effect.LACKS_ENTRIES : Step.Effect.NONE;
        }
        if (handlesOtherMessage
                && input == null
                && !isStrict
                && !ReportedState.of(after).leads()
                && ReportedState.of(after).currentTerm()
                        == ReportedState.of(lastState).currentTerm()
                && ReportedState.of(after)
                        .role()
                        .equals(ReportedState.of(lastState).role())
                && ReportedState.of(after).commitIndex()
                        > ReportedState.of(lastState).commitIndex()) {
            return Step.Effect.LEARNS_COMMIT_INDEX;
        }
        boolean lacksVote =
                input != null && input.isOfElection() && ReportedState.of(after).hasNoVote();
        List<Deed> rest = deeds.stream().filter(deed -> !Step.isRemoval(deed)).toList();
        boolean isUnfinished = (lacksEntries || lacksVote) && StepSplitter.isBeforeHandling(lastState, rest, after);
        return isUnfinished ? Step.Effect.UNFINISHED : Step.Effect.SOME;
    }

    /**
     * Whether the oldest untraced step waits for the last sync of its term or vote. A crash would then leave only its
     * earlier writes.
     */
    private boolean isStoringVote() {
        return untraced.element().writes().stream()
                        .anyMatch(written -> written.term != null && !disk.isDurable(written))
                && untraced.stream()
                        .skip(1)
                        .flatMap(step -> step.writes().stream())
                        .noneMatch(disk::isDurable);
    }

    /**
     * Whether a step only syncs, and sends messages that do not depend on a term or vote that is being stored, as
     * another thread may do meanwhile. It is traced before that write, which a crash may still lose.
     */
    private boolean isIndependent(List<Deed> deeds, StateFields after, @Nullable ReportedMessage input) {
        if (isStrict || !waitsOnlyForTermOrVote()) {
            return false;
        }
        boolean keepsState =
                after.map().equals(lastState.map()) && ReportedState.of(after).commitIndex() == events.tracedCommit();
        boolean hasNoNewerInput = input == null || input.term() <= events.tracedTerm();
        return keepsState
                && hasNoNewerInput
                && deeds.stream().anyMatch(StepTracer::isVisible)
                && deeds.stream().allMatch(this::fitsTrace);
    }

    /** Whether the untraced steps are storing another term or vote, and leave the log alone. */
    private boolean waitsOnlyForTermOrVote() {
        return !untraced.isEmpty()
                && isStoringVote()
                && events.hasOtherVote(untraced.element().after())
                && untraced.stream().flatMap(step -> step.deeds().stream()).noneMatch(Step::changesLog);
    }

    /** Whether an action is a sync, or a message that depends on no other term or vote than the trace has. */
    private boolean fitsTrace(Deed deed) {
        return deed instanceof Synced
                || (deed instanceof Sent sent && (sent.is == null || events.fitsTracedTermAndVote(sent.is)));
    }

    private void carryOut(List<Deed> deeds) {
        for (Deed deed : deeds) {
            if (!disk.fits(deed)) {
                throw RunAborted.misbehaved("wrote log entries after a gap: its log has only "
                        + disk.log().size() + " entries");
            }
            disk.carryOut(deed);
        }
    }

    /** Whether a step that is not traced yet has a write that would survive a crash. */
    private boolean hasUntracedOnDisk() {
        return untraced.stream().flatMap(step -> step.writes().stream()).anyMatch(disk::isDurable);
    }

    /**
     * Moves messages to the earlier steps that caused them, if these are not traced yet. The server has sent them later,
     * perhaps in a newer term, because it waited for its disk.
     */
    private List<Deed> withoutLateMessages(List<Deed> deeds, StateFields after) {
        List<Deed> rest = new ArrayList<>();
        for (Deed deed : deeds) {
            ReportedMessage message = deed instanceof Sent sent ? sent.is : null;
            Step cause = null;
            if (message != null
                    && (message.isResponse() || !ReportedState.of(after).maySend(message))) {
                boolean isFirst = message.isOfElection() || message.isResponse();
                for (Step step : untraced) {
                    // A leader's message may need all entries that it has proposed.
                    cause = step.causes(message) && (cause == null || !isFirst) ? step : cause;
                }
            }
            (cause == null ? rest : cause.deeds()).add(deed);
        }
        return rest;
    }

    /** Whether no crash can undo the steps before this action. */
    private static boolean isVisible(Deed deed) {
        return (deed instanceof Synced synced && synced.file() == null)
                || deed instanceof Told
                || deed instanceof Applied
                || (deed instanceof Sent sent && sent.is != null);
    }

    /** Traces the steps up to the last one that others have seen. A crash may still undo later ones. */
    private void traceSeenSteps() {
        while (untraced.stream()
                .flatMap(step -> step.deeds().stream())
                .anyMatch(deed -> isVisible(deed) && !(deed instanceof Synced))) {
            traceNextStep();
        }
    }

    /** Traces all steps so far. */
    void traceSteps() {
        while (!untraced.isEmpty()) {
            traceNextStep();
        }
    }

    private void traceNextStep() {
        Step step = untraced.remove();
        events.trace(step, step.deeds().size(), false);
        events.traceReads(step.deeds(), lastState);
    }

    /**
     * Traces a step in which the server crashed.
     *
     * @param parts the steps of the spec that it consists of
     * @param completedDeeds how many actions it completed before the crash
     * @param kept how many unsynced writes are not lost
     */
    private void traceCrashedStep(List<StepSplitter.Part> parts, int completedDeeds, int kept) {
        int acts = 0;
        int end = completedDeeds;
        int unfinished = parts.stream().mapToInt(part -> part.deeds().size()).sum();
        for (; acts < parts.size() - 1; acts++) {
            StepSplitter.Part part = parts.get(acts);
            int size = part.deeds().size();
            if (size == 0 && unfinished > 0) {
                // It remains only if some later action does.
                StateFields traced = states.of(lastState, part.after(), part.input());
                untraced.add(new Step(new ArrayList<>(), traced, part.input(), Step.Effect.SOME));
                lastState = part.after();
            } else if (size < end) {
                step(part.deeds(), part.after(), part.input());
            } else {
                break;
            }
            end -= size;
            unfinished -= size;
        }
        List<Deed> deeds = parts.get(acts).deeds();
        StateFields after = parts.get(acts).after();
        ReportedMessage input = parts.get(acts).input();
        carryOut(deeds.subList(0, end));
        StateFields tracedAfter = states.of(lastState, after, input);
        disk.syncOldest(kept);
        List<Deed> completed = withoutLateMessages(deeds.subList(0, end), after);
        // The confirmation of a read may leave in a message that the spec does not have.
        boolean hasConfirmed =
                completed.stream().dropWhile(deed -> !(deed instanceof Told)).anyMatch(Sent.class::isInstance);
        boolean hasShown = hasConfirmed || completed.stream().anyMatch(this::outlivesCrash);
        traceSeenSteps();
        if (completed.stream().anyMatch(StepTracer::isVisible)) {
            traceSteps();
        }
        List<Deed> last = new ArrayList<>(completed);
        last.addAll(deeds.subList(end, deeds.size()));
        untraced.add(new Step(last, tracedAfter, input, Step.Effect.SOME));
        // The last step remains if it has shown. Otherwise, the steps up to the last write on disk remain.
        while (!untraced.isEmpty() && (hasShown || hasUntracedOnDisk())) {
            Step step = untraced.remove();
            boolean isLast = untraced.isEmpty();
            List<Written> writes = step.writes();
            boolean isStored = writes.stream().allMatch(disk::isDurable);
            if ((hasShown && isLast) || isStored || hasUntracedOnDisk()) {
                events.trace(step, isLast ? completed.size() : step.deeds().size(), isStored && !writes.isEmpty());
                events.traceReads(isLast ? completed : step.deeds(), lastState);
            } else {
                events.traceDurableWrites(step);
                break;
            }
        }
    }

    /** Whether an action shows its whole step: a message that others may get, or a higher commit index on disk. */
    private boolean outlivesCrash(Deed deed) {
        return deed instanceof Written written
                ? written.commitIndex > events.tracedCommit() && disk.isDurable(written)
                : deed instanceof Sent sent && sent.is != null;
    }

    /** Whether a leader has reported a higher commit index than the trace has, so that a client may have its answer. */
    private boolean hasUntracedCommit() {
        return untraced.stream()
                .anyMatch(step -> ReportedState.of(step.after()).leads()
                        && ReportedState.of(step.after()).commitIndex() > events.tracedCommit());
    }

    /** Traces a crash between two inputs. */
    void crashBetweenInputs() {
        while (hasUntracedCommit()) {
            traceNextStep();
        }
        crash();
    }

    /** Traces a crash. The steps that are not traced yet are lost, except for their durable writes. */
    void crash() {
        if (hasUntracedOnDisk()) {
            events.traceDurableWrites(untraced.element());
        }
        events.crash();
        disk.crash();
        handlesOtherMessage = false;
        untraced.clear();
    }
}
