package dev.checkedraft.validate;

import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.MergingReplay;
import dev.checkedraft.replay.Replay;
import dev.checkedraft.replay.Resumption;
import dev.checkedraft.replay.Untried;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.Verdict.Undecided.Cause;
import dev.checkedraft.replay.WitnessReplay;
import dev.checkedraft.trace.TraceLocation;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Finds the verdict on several traces of one run. A {@link MergeAttempt} searches for an order of their events, at first with
 * only the likeliest messages. This class starts another if that may have been a wrong guess, and after a divergence.
 */
final class MergeSearch {
    /** The maximum number of events replayed again because later events showed more about commit indexes. */
    private static final long MAX_REPLAYED_AGAIN = 100_000;

    final MergeQueues queues;

    private final TraceValidator validator;
    private MergeAttempt attempt;
    private boolean maySeekWitness;

    /** The point after the last divergence from which the search restarts; null if there was no divergence. */
    private @Nullable Resumption resumption;

    /** Where a property was violated under a guess, so that the search restarted; null if that has not happened. */
    private @Nullable TraceLocation retriedViolation;

    /** The total number of events that restarts had to replay again. */
    private long replayedAgain;

    /** The number of events that had been read at the last restart. */
    private long readAtRestart;

    private @Nullable Verdict finalVerdict;

    /** Takes the events in place of {@link #attempt} if they do not identify their messages; otherwise null. */
    private @Nullable WitnessSearch search;

    /** Whether {@link #search} has replaced an attempt that could still check reads, so that a read must end it. */
    private boolean assumesNoReads;

    /** The verdict of a witness search that has failed, which stands unless an exhaustive search gets further. */
    private @Nullable Verdict unwitnessed;

    MergeSearch(TraceValidator validator, int traces) {
        this.validator = validator;
        maySeekWitness = validator.maySeekWitness;
        queues = new MergeQueues(traces);
        attempt = new MergeAttempt(queues, MergingReplay.fromStart(validator.replay(false)), validator, false);
    }

    /**
     * Replays an event, or backtracks.
     *
     * @param mayContinue whether a trace without waiting events may still have more
     * @return false if the verdict is final, or a trace must continue first
     */
    boolean step(boolean mayContinue) {
        WitnessSearch running = search;
        if (running != null) {
            TraceLocation read = queues.firstRead();
            if (assumesNoReads && read != null) {
                return abandonWitness(read);
            }
            return !mayContinue && seekWitness(running);
        }
        boolean mayYield = unwitnessed == null && queues.settled() == 0 && maySeekWitness;
        MergeAttempt.Progress progress =
                finalVerdict == null ? attempt.step(mayContinue, mayYield) : MergeAttempt.Progress.WAITS;
        Verdict ended = attempt.replay().finalVerdict();
        if (progress == MergeAttempt.Progress.ENDED && ended != null) {
            afterEnd(ended);
        } else if (progress == MergeAttempt.Progress.FAILED) {
            afterFailure(attempt.furthest().verdict());
        } else if (progress == MergeAttempt.Progress.VAGUE) {
            assumesNoReads = attempt.checksReads();
            startWitnessSearch();
        }
        if (mayYield && progress != MergeAttempt.Progress.WAITS && isTooVagueToDecide()) {
            finalVerdict = null;
            assumesNoReads = false;
            startWitnessSearch();
        }
        return progress != MergeAttempt.Progress.WAITS && finalVerdict == null;
    }

    /** Whether the attempt has ended at a limit that a witness search may avoid. */
    private boolean isTooVagueToDecide() {
        return finalVerdict instanceof Verdict.Undecided open
                && open.cause() == Cause.LIMIT
                && attempt.replay().untried().callsForWitness();
    }

    private void startWitnessSearch() {
        queues.undo(0);
        MergingReplay merging = restart(false);
        merging.mark(); // The witness is only one of several orders.
        search = new WitnessSearch(queues, new WitnessReplay(merging.replay()), validator.options());
    }

    /** Starts an attempt that checks this read. If the first events are no longer known, the verdict is undecided. */
    private boolean abandonWitness(TraceLocation read) {
        search = null;
        queues.stopWatching();
        if (queues.settled() > 0) {
            String limit = "this read cannot be checked, because much earlier events do not identify their messages:"
                    + " report all fields of msg, or write one trace for all servers";
            finalVerdict = attempt.replay().undecided(read, limit);
            return false;
        }
        queues.undo(0);
        restart(false);
        return true;
    }

    /** Rules out the witness search, which would wait for events that a quiet server may never write. */
    void neverReadAhead() {
        maySeekWitness = false;
    }

    private boolean seekWitness(WitnessSearch running) {
        boolean hasMoved = running.step();
        unwitnessed = running.failure();
        if (unwitnessed == null) {
            return hasMoved;
        }
        search = null;
        if (running.callsForExhaustiveReplay()) {
            queues.undo(0);
            restart(false);
        } else {
            finalVerdict = unwitnessed;
        }
        return finalVerdict == null;
    }

    /** The number of waiting events that each trace must have before the next can be replayed, unless the trace has ended. */
    int lookahead() {
        return search == null ? 1 : search.lookahead();
    }

    private void afterEnd(Verdict ended) {
        if (ended instanceof Verdict.Unsafe unsafe
                && attempt.replay().untried().hasMessages()
                && ReplayRetry.mayRestOnGuess(unsafe, validator.options())) {
            retriedViolation = unsafe.where();
            restartWithAllMessages(unsafe.where(), unsafe);
        } else {
            finalVerdict = ended;
        }
    }

    private void afterFailure(Verdict.Diverged diverged) {
        TraceLocation where = diverged.divergence().where();
        String limit = attempt.limit();
        if (limit != null) {
            finalVerdict = new Verdict.Undecided(where, limit, diverged.evidence(), Cause.LIMIT);
        } else if (attempt.replay().untried().hasMessages() || (queues.settled() == 0 && mayExplainOtherwise())) {
            restartWithAllMessages(where, diverged);
        } else {
            finalVerdict = attempt.replay().unlessInDoubt(diverged);
        }
    }

    /**
     * Whether another attempt may explain the events: with other messages, or with commit indexes that are better known
     * since more was read.
     */
    private boolean mayExplainOtherwise() {
        Untried untried = attempt.replay().untried();
        return untried.hasChoices()
                || untried.mayResolveDoubt()
                || (untried.isCommitOpen() && queues.read() > readAtRestart && replayedAgain < MAX_REPLAYED_AGAIN);
    }

    /** Searches again with all messages. If the first events are no longer known, the doubted verdict becomes undecided. */
    private void restartWithAllMessages(TraceLocation where, Verdict doubted) {
        if (queues.settled() > 0) {
            finalVerdict = onlyLikeliest(where, doubted);
            return;
        }
        queues.undo(0);
        readAtRestart = queues.read();
        replayedAgain += readAtRestart;
        queues.replaceWaiting(events -> ReplayRetry.withCommitLimits(validator.header(), events));
        restart(true);
    }

    private static Verdict onlyLikeliest(TraceLocation where, Verdict doubted) {
        return new Verdict.Undecided(where, Untried.ONLY_LIKELIEST_MESSAGES, doubted.evidence(), Cause.LIMIT);
    }

    /** Starts from the last divergence, or else from the start. {@code all} is whether to try every message and step. */
    private MergingReplay restart(boolean all) {
        Resumption after = resumption;
        MergingReplay merging = after == null
                ? MergingReplay.fromStart(validator.replay(all))
                : MergingReplay.resumed(after, validator.options(), all ? Replay.ALL : validator.likely());
        WitnessSearch.limit(merging.replay(), unwitnessed);
        attempt = new MergeAttempt(queues, merging, validator, after != null);
        return merging;
    }

    /** The divergence that has ended the search, if it was found in the last order tried; otherwise null. */
    private @Nullable Divergence currentDivergence() {
        return finalVerdict instanceof Verdict.Diverged diverged
                        && attempt.furthest().replayed() == queues.replayed()
                ? diverged.divergence()
                : null;
    }

    /**
     * Resumes after a divergence, assuming that what its event reports is true, and searches for an order of the events
     * after it.
     *
     * @return false if the divergence was found in another order than the last one tried
     */
    boolean resume() {
        Divergence divergence = currentDivergence();
        if (divergence == null) {
            return false;
        }
        queues.resumeAfter(divergence.where());
        resumption = new Resumption(attempt.replay(), divergence);
        readAtRestart = 0;
        unwitnessed = null;
        restart(false);
        finalVerdict = null;
        return true;
    }

    /**
     * The number of the trace whose next event diverges in the current order. Returns -1 if there is no such event, or if
     * the event has no place in this order because its message has not been sent.
     */
    int divergingTrace() {
        Divergence divergence = currentDivergence();
        int trace = divergence == null ? -1 : queues.traceAt(divergence.where());
        LocatedEvent next = trace < 0 ? null : queues.next(trace);
        return next == null || attempt.isBlocked(next) ? -1 : trace;
    }

    /** Whether later events can no longer change the verdict. */
    boolean isDecided() {
        return finalVerdict != null;
    }

    Verdict verdict() {
        Verdict verdict = WitnessSearch.moreTelling(
                unwitnessed, finalVerdict == null ? attempt.replay().verdict() : finalVerdict);
        TraceLocation accused = retriedViolation;
        if (accused == null || !(verdict instanceof Verdict.Accepted)) {
            return verdict;
        }
        return queues.settled() > 0
                ? onlyLikeliest(accused, verdict)
                : validator.checks.confirming(queues.recent(), true).qualify(verdict);
    }
}
