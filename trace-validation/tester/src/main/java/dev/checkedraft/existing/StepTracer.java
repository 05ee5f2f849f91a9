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
 * Groups a server's effects into spec steps and decides when to trace each. A step is buffered until it is durable or
 * externally visible, because a crash could otherwise still undo it.
 */
final class StepTracer {
    private final StepEvents events;
    /** A copy of the server's disk, which is changed step by step. */
    private final SimulatedDisk disk = new SimulatedDisk();

    private final boolean isStrict;
    private final TracedStates states;
    private final StepSplitter splitter;
    private final ReceivedMessages received;

    /** The buffered steps, which are neither durable nor externally visible. */
    private final Deque<Step> untraced = new ArrayDeque<>();

    /** The last state that the server reported. */
    private StateFields lastState;

    /** Whether a later step of the same answer may have this step's writes or its response. */
    private boolean continuesLater = false;

    /** Whether the server is handling a message outside the spec, such as a PreVote. */
    private boolean handlesNonSpecMessage = false;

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
     * Processes the effects of one input.
     *
     * @param input the message that it handled, in terms of the spec; null for other inputs
     * @param crash where it crashed; null if it did not
     */
    void onEffects(
            List<Deed> effects, StateFields after, @Nullable ReportedMessage input, @Nullable CrashWithin crash) {
        ReportedMessage handles = input;
        int lastWrite = effects.size() - 1;
        while (lastWrite >= 0 && !(effects.get(lastWrite) instanceof Written)) {
            lastWrite--;
        }
        int from = 0;
        for (int k = 0; k <= effects.size(); k++) {
            Deed effect = k == effects.size() ? new Stepped(after) : effects.get(k);
            if (effect instanceof Handles next && k == from) {
                handles = beginDeferred(next); // the input itself has no effect yet
                from = k + 1;
            } else if (effect instanceof Stepped || effect instanceof Handles) {
                StateFields stepState = effect instanceof Stepped stepped ? stepped.state() : lastState;
                List<Deed> step = effects.subList(from, k);
                continuesLater = k < lastWrite || respondsAfterOtherMessage(effects.subList(k, effects.size()));
                boolean waits = effect instanceof Stepped
                        && handles != null
                        && !isStrict
                        && StepSplitter.onlyStepsDown(lastState, step, stepState)
                        && respondsNext(effects.subList(Math.min(k + 1, effects.size()), effects.size()), handles);
                ReportedMessage own = waits ? null : handles;
                List<StepSplitter.Part> parts = splitter.split(lastState, new StepSplitter.Part(step, stepState, own));
                if (crash != null && (crash.deeds() <= k || k == effects.size())) {
                    traceCrashedStep(parts, Math.max(0, Math.min(crash.deeds(), k) - from), crash.kept());
                    return;
                }
                parts.forEach(part -> step(part.effects(), part.after(), part.input()));
                handles = effect instanceof Handles next ? beginDeferred(next) : waits ? handles : null;
                from = k + 1;
            }
        }
        handlesNonSpecMessage = false;
    }

    private static boolean respondsAfterOtherMessage(List<Deed> effects) {
        return effects.stream()
                .dropWhile(effect -> !(effect instanceof Handles))
                .anyMatch(effect ->
                        effect instanceof Sent sent && sent.description != null && sent.description.isResponse());
    }

    /** Whether the first step among these effects responds to a request, before entering a later term. */
    private boolean respondsNext(List<Deed> effects, ReportedMessage request) {
        return effects.stream()
                .takeWhile(effect -> !(effect instanceof Stepped)
                        && !(effect instanceof Written written && isAfter(written.term, request))
                        && !(effect instanceof Handles other && !isSame(request, received.find(other))))
                .anyMatch(effect -> effect instanceof Sent sent
                        && sent.description != null
                        && sent.description.isResponseTo(request));
    }

    @SuppressWarnings("ReferenceEquality") // distinct messages may have equal fields
    private static boolean isSame(@Nullable ReportedMessage a, @Nullable ReportedMessage b) {
        return a == b;
    }

    private boolean isAfter(@Nullable Long term, ReportedMessage request) {
        return term != null
                && term > Math.max(request.term(), ReportedState.of(lastState).currentTerm());
    }

    void onReceive(Sent message) {

        handlesNonSpecMessage = message.description == null;
    }

    /** Starts handling a queued message. Its response then belongs to the next step, not to its delivery. */
    private @Nullable ReportedMessage beginDeferred(Handles handles) {
        ReportedMessage message = received.find(handles);
        handlesNonSpecMessage = message == null;
        untraced.removeIf(step -> step.outcome().isIdle() && step.effects().isEmpty() && isSame(step.input(), message));
        return message;
    }

    /** Buffers a complete step, and traces all steps that have become durable or visible. */
    private void step(List<Deed> effects, StateFields after, @Nullable ReportedMessage input) {
        applyToDisk(effects);
        List<Deed> own = withoutLateMessages(effects, after);
        Step.Outcome outcome = classify(own, after, input);
        boolean hasVisibleEffect = effects.stream().anyMatch(StepTracer::isVisible);
        if (hasVisibleEffect) {
            traceUpToUnsyncedVote();
        }
        if (own.size() == effects.size() && isIndependent(own, after, input)) {
            events.traceWithoutChange(own, input);
            return;
        }
        untraced.add(new Step(own, states.of(lastState, after, input), input, outcome));
        lastState = after;
        if (hasVisibleEffect) {
            traceVisibleSteps();
        }
        boolean tracesAll = (disk.isSynced() && !continuesLater) || hasVisibleEffect;
        while ((tracesAll ? !untraced.isEmpty() : hasUntracedOnDisk()) && !isPersistingVote()) {
            traceNextStep();
        }
    }

    /** While a vote is being persisted, traces what a message may depend on: idle steps and a durable term. */
    private void traceUpToUnsyncedVote() {
        while (!untraced.isEmpty() && untraced.element().outcome().isIdle()) {
            traceNextStep();
        }
        if (!isStrict && !untraced.isEmpty() && isPersistingVote()) {
            events.traceDurableTerm(untraced.element());
        }
    }

    private Step.Outcome classify(List<Deed> effects, StateFields after, @Nullable ReportedMessage input) {
        boolean lacksEntries = input != null && !disk.hasEntries(input);
        if (effects.stream().noneMatch(effect -> Step.isChange(effect) || isVisible(effect))
                && after.map().equals(lastState.map())) {
            return lacksEntries ? Step.Outcome.LACKS_ENTRIES : Step.Outcome.NONE;
        }
        if (handlesNonSpecMessage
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
            return Step.Outcome.LEARNS_COMMIT_INDEX;
        }
        boolean lacksVote =
                input != null && input.isOfElection() && ReportedState.of(after).hasNoVote();
        List<Deed> rest =
                effects.stream().filter(effect -> !Step.isRemoval(effect)).toList();
        boolean isUnfinished = (lacksEntries || lacksVote) && StepSplitter.onlyStepsDown(lastState, rest, after);
        return isUnfinished ? Step.Outcome.UNFINISHED : Step.Outcome.CHANGED;
    }

    /** Whether the oldest buffered step still awaits the fsync of its term or vote. */
    private boolean isPersistingVote() {
        return untraced.element().writes().stream()
                        .anyMatch(written -> written.term != null && !disk.isDurable(written))
                && untraced.stream()
                        .skip(1)
                        .flatMap(step -> step.writes().stream())
                        .noneMatch(disk::isDurable);
    }

    /**
     * Whether a step only fsyncs, or sends messages that do not depend on a pending term or vote write, as another
     * thread may do. Such a step is traced before that write, which a crash may still lose.
     */
    private boolean isIndependent(List<Deed> effects, StateFields after, @Nullable ReportedMessage input) {
        if (isStrict || !waitsOnlyForTermOrVote()) {
            return false;
        }
        boolean keepsState =
                after.map().equals(lastState.map()) && ReportedState.of(after).commitIndex() == events.tracedCommit();
        boolean hasNoNewerInput = input == null || input.term() <= events.tracedTerm();
        return keepsState
                && hasNoNewerInput
                && effects.stream().anyMatch(StepTracer::isVisible)
                && effects.stream().allMatch(this::fitsTrace);
    }

    /** Whether the buffered steps are persisting a new term or vote, without changing the log. */
    private boolean waitsOnlyForTermOrVote() {
        return !untraced.isEmpty()
                && isPersistingVote()
                && events.hasOtherVote(untraced.element().after())
                && untraced.stream().flatMap(step -> step.effects().stream()).noneMatch(Step::changesLog);
    }

    /** Whether an effect is an fsync, or a message consistent with the last traced term and vote. */
    private boolean fitsTrace(Deed effect) {
        return effect instanceof Synced
                || (effect instanceof Sent sent
                        && (sent.description == null || events.fitsTracedTermAndVote(sent.description)));
    }

    private void applyToDisk(List<Deed> effects) {
        for (Deed effect : effects) {
            if (!disk.fits(effect)) {
                throw RunAborted.misbehaved("wrote log entries after a gap: its log has only "
                        + disk.log().size() + " entries");
            }
            disk.apply(effect);
        }
    }

    /** Whether a buffered step has a durable write. */
    private boolean hasUntracedOnDisk() {
        return untraced.stream().flatMap(step -> step.writes().stream()).anyMatch(disk::isDurable);
    }

    /** Moves messages that were held back for an fsync to the buffered steps that caused them. */
    private List<Deed> withoutLateMessages(List<Deed> effects, StateFields after) {
        List<Deed> rest = new ArrayList<>();
        for (Deed effect : effects) {
            ReportedMessage message = effect instanceof Sent sent ? sent.description : null;
            Step cause = null;
            if (message != null
                    && (message.isResponse() || !ReportedState.of(after).maySend(message))) {
                boolean isFirst = message.isOfElection() || message.isResponse();
                for (Step step : untraced) {
                    // A leader's message may need all entries that it has proposed.
                    cause = step.causes(message) && (cause == null || !isFirst) ? step : cause;
                }
            }
            (cause == null ? rest : cause.effects()).add(effect);
        }
        return rest;
    }

    /** Whether an effect is externally visible, so that a crash cannot undo the steps before it. */
    private static boolean isVisible(Deed effect) {
        return (effect instanceof Synced synced && synced.file() == null)
                || effect instanceof Told
                || effect instanceof Applied
                || (effect instanceof Sent sent && sent.description != null);
    }

    /** Traces the steps up to the last externally visible one. A crash may still undo later ones. */
    private void traceVisibleSteps() {
        while (untraced.stream()
                .flatMap(step -> step.effects().stream())
                .anyMatch(effect -> isVisible(effect) && !(effect instanceof Synced))) {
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
        events.trace(step, step.effects().size(), false);
        events.traceReads(step.effects(), lastState);
    }

    /**
     * Traces a step in which the server crashed.
     *
     * @param parts the steps of the spec that it consists of
     * @param completedEffects how many effects it completed before the crash
     * @param kept how many unsynced writes are not lost
     */
    private void traceCrashedStep(List<StepSplitter.Part> parts, int completedEffects, int kept) {
        int partIndex = 0;
        int end = completedEffects;
        int unfinished = parts.stream().mapToInt(part -> part.effects().size()).sum();
        for (; partIndex < parts.size() - 1; partIndex++) {
            StepSplitter.Part part = parts.get(partIndex);
            int size = part.effects().size();
            if (size == 0 && unfinished > 0) {
                // This step survives only if a later effect does.
                StateFields traced = states.of(lastState, part.after(), part.input());
                untraced.add(new Step(new ArrayList<>(), traced, part.input(), Step.Outcome.CHANGED));
                lastState = part.after();
            } else if (size < end) {
                step(part.effects(), part.after(), part.input());
            } else {
                break;
            }
            end -= size;
            unfinished -= size;
        }
        List<Deed> effects = parts.get(partIndex).effects();
        StateFields after = parts.get(partIndex).after();
        ReportedMessage input = parts.get(partIndex).input();
        applyToDisk(effects.subList(0, end));
        StateFields tracedAfter = states.of(lastState, after, input);
        disk.syncOldest(kept);
        List<Deed> completed = withoutLateMessages(effects.subList(0, end), after);
        // A read confirmation may be sent in a message outside the spec.
        boolean hasConfirmed = completed.stream()
                .dropWhile(effect -> !(effect instanceof Told))
                .anyMatch(Sent.class::isInstance);
        boolean isObservable = hasConfirmed || completed.stream().anyMatch(this::survivesCrash);
        traceVisibleSteps();
        if (completed.stream().anyMatch(StepTracer::isVisible)) {
            traceSteps();
        }
        List<Deed> last = new ArrayList<>(completed);
        last.addAll(effects.subList(end, effects.size()));
        untraced.add(new Step(last, tracedAfter, input, Step.Outcome.CHANGED));
        // The last step survives if it is observable. Otherwise, the steps up to the last durable write do.
        while (!untraced.isEmpty() && (isObservable || hasUntracedOnDisk())) {
            Step step = untraced.remove();
            boolean isLast = untraced.isEmpty();
            List<Written> writes = step.writes();
            boolean isDurable = writes.stream().allMatch(disk::isDurable);
            if ((isObservable && isLast) || isDurable || hasUntracedOnDisk()) {
                events.trace(step, isLast ? completed.size() : step.effects().size(), isDurable && !writes.isEmpty());
                events.traceReads(isLast ? completed : step.effects(), lastState);
            } else {
                events.traceDurableWrites(step);
                break;
            }
        }
    }

    /** Whether an effect makes its whole step observable: a sent message, or a higher durable commit index. */
    private boolean survivesCrash(Deed effect) {
        return effect instanceof Written written
                ? written.commitIndex > events.tracedCommit() && disk.isDurable(written)
                : effect instanceof Sent sent && sent.description != null;
    }

    /** Whether a buffered step advances a leader's commit index, which a client may already have seen. */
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

    /** Traces a crash. Buffered steps are lost, except for their durable writes. */
    void crash() {
        if (hasUntracedOnDisk()) {
            events.traceDurableWrites(untraced.element());
        }
        events.crash();
        disk.crash();
        handlesNonSpecMessage = false;
        untraced.clear();
    }
}
