package dev.checkedraft.existing;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.drive.SpecChecker;
import dev.checkedraft.emit.Emitter;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.existing.Deeds.Changed;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Synced;
import dev.checkedraft.existing.Deeds.Told;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Writes the trace events of a server's steps. */
final class StepEvents {
    private final String name;
    private final Emitter emitter;
    private final SpecChecker specChecker;
    private final SimulatedDisk disk;
    private final TracedStates states;

    /** The state after the last step that was traced. */
    private StateFields lastTraced;

    /** The message of a step of which a crash has left only some writes; null if there is none. */
    private @Nullable ReportedMessage interrupted = null;

    /** The fields of all responses that were traced. */
    private final Set<ReportedMessage> responses = new HashSet<>();

    StepEvents(
            String name,
            TraceHeader header,
            SpecChecker specChecker,
            SimulatedDisk disk,
            TracedStates states,
            StateFields first) {
        this.name = name;
        this.emitter = new Emitter(name, header, specChecker);
        this.specChecker = specChecker;
        this.disk = disk;
        this.states = states;
        this.lastTraced = first;
    }

    /** @param lastState the last state that the server reported before its crash */
    void restarted(StateFields lastState, StateFields after) {
        emitter.log(disk.log());
        emitter.flushed();
        boolean resumes = ReportedState.of(after).leads()
                && ReportedState.of(after).currentTerm() == tracedTerm()
                && !specChecker.isStrict();
        if (resumes) {
            states.resumed(tracedCommit());
        } else {
            states.restarted(after, tracedCommit());
        }
        StateFields traced = states.of(lastState, after, null);
        if (resumes) {
            // To the others, it has only paused. The spec requires the same log, and the votes of a quorum.
            begin(ReportedState.of(lastTraced).leads() ? null : interrupted);
            emitter.state(traced);
            emitter.end(ReportedState.of(lastTraced).leads() ? TraceAction.IGNORE : null);
        } else {
            emitter.restarted(traced);
        }
        interrupted = null;
        lastTraced = traced;
    }

    long tracedTerm() {
        return ReportedState.of(lastTraced).currentTerm();
    }

    /** Whether a state has another term or vote than the trace. */
    boolean hasOtherVote(StateFields state) {
        return ReportedState.of(state).currentTerm() != tracedTerm()
                || !Objects.equals(
                        ReportedState.of(state).votedFor(),
                        ReportedState.of(lastTraced).votedFor());
    }

    /** Whether a message depends on no other term or vote than the trace has. */
    boolean fitsTracedTermAndVote(ReportedMessage message) {
        if (message.isOfElection() && !message.refuses()) {

            return message.isResponse()
                    && message.term() == ReportedState.of(lastTraced).currentTerm()
                    && message.to().equals(ReportedState.of(lastTraced).votedFor());
        }
        return message.term() <= tracedTerm();
    }

    long tracedCommit() {
        return ReportedState.of(lastTraced).commitIndex();
    }

    private void begin(@Nullable ReportedMessage input) {
        if (input == null) {
            emitter.begin();
        } else {
            emitter.begin(Descriptions.fields(input));
        }
    }

    /**
     * Traces a step.
     *
     * @param end how many actions the server completed
     * @param isStored whether all its writes are durable, although the server may not know that yet
     */
    void trace(Step step, int end, boolean isStored) {
        traceSkippedTerms(step);
        boolean onlyRaisesTerm = onlyRaisesTerm(step);
        begin(onlyRaisesTerm ? null : step.input());
        for (int k = 0; k < step.deeds().size(); k++) {
            Deed deed = step.deeds().get(k);
            if (deed instanceof Written written) {
                traceWrite(written);
            } else if (deed instanceof Changed changed) {
                emitter.changed(changed.log());
            } else if (deed instanceof Synced && (k < end || isStored)) {
                emitter.flushed();
            } else if (deed instanceof Sent sent && sent.is != null && (k < end || isStored)) {
                traceSend(step, sent.is);
            }
        }
        if (isStored) {
            emitter.flushed();
        }
        traceMissingResponse(step);
        emitter.state(step.after());
        emitter.end(onlyRaisesTerm || step.effect() == Step.Effect.LEARNS_COMMIT_INDEX ? TraceAction.IGNORE : null);
        lastTraced = step.after();
    }

    /** Traces a step that only sends messages, in the state after the last traced step. */
    void traceWithoutChange(List<Deed> deeds, @Nullable ReportedMessage input) {
        trace(new Step(deeds, lastTraced, input, Step.Effect.NONE), deeds.size(), false);
    }

    /** Traces that a server which skips terms in an election has first entered the term before. */
    private void traceSkippedTerms(Step step) {
        long before = ReportedState.of(step.after()).currentTerm() - 1;
        if (step.input() == null
                && before > tracedTerm()
                && !ReportedState.of(step.after()).follows()
                && !specChecker.isStrict()) {
            traceRaiseTerm(before);
        }
    }

    /** Traces the new term of a follower that has stored it, and is still storing its vote. */
    void traceDurableTerm(Step step) {
        Long term = ReportedState.of(step.after()).currentTerm();
        if (term > tracedTerm()
                && ReportedState.of(step.after()).follows()
                && step.writes().stream().anyMatch(written -> term.equals(written.term) && disk.isDurable(written))) {
            traceRaiseTerm(term);
        }
    }

    private void traceRaiseTerm(long term) {
        lastTraced = new StateFields()
                .currentTerm(term)
                .votedFor(null)
                .role("Follower")
                .commitIndex(tracedCommit());
        emitter.begin();
        emitter.state(lastTraced);
        emitter.end(TraceAction.IGNORE);
    }

    /**
     * Whether a step does nothing but adopt a newer term: from a message that the spec does not have, such as a PreVote,
     * or from a RequestVote that the server decides once the term is stored.
     */
    private boolean onlyRaisesTerm(Step step) {
        ReportedState after = ReportedState.of(step.after());
        ReportedMessage input = step.input();
        return (input == null
                        || (input.isOfElection()
                                && !input.isResponse()
                                && input.term()
                                        == ReportedState.of(step.after()).currentTerm()))
                && !specChecker.isStrict()
                && after.currentTerm() > tracedTerm()
                && after.follows()
                && after.hasNoVote()
                && step.deeds().stream().noneMatch(deed -> deed instanceof Sent sent && sent.is != null);
    }

    /**
     * Traces a message of a step. A response to a request of an earlier step has an event of its own if the server's term
     * has changed since, unless it repeats another response.
     */
    private void traceSend(Step step, ReportedMessage message) {
        boolean isNew = !message.isResponse() || responses.add(message);
        boolean isOfOtherInput =
                message.term() != ReportedState.of(step.after()).currentTerm()
                        || (step.input() != null && !step.isAnsweredBy(message));
        if (!isNew && isOfOtherInput && !specChecker.isStrict()) {
            // It is not the response to this step's input, even if it goes to the same server.
            return;
        } else if (message.isResponse() && isNew && message.term() < tracedTerm() && !step.isAnsweredBy(message)) {
            TraceAction handler =
                    message.isOfElection() ? TraceAction.HANDLE_REQUEST_VOTE : TraceAction.HANDLE_APPEND_ENTRIES;
            specChecker.accept(new TraceEvent(
                    handler,
                    name,
                    Map.of("from", message.to()),
                    Descriptions.fields(message).map(),
                    null,
                    Map.of()));

        } else {
            emitter.send(Descriptions.fields(message), () -> {});
        }
    }

    /**
     * Traces that a follower acknowledges nothing while it waits for its disk. Without a response in the event, the
     * validator would have to consider every response that the follower might have sent.
     */
    private void traceMissingResponse(Step step) {
        ReportedMessage input = step.input();
        if (input != null
                && !input.isOfElection()
                && !input.isResponse()
                && !specChecker.isStrict()
                && (!disk.isSynced() || step.deeds().stream().anyMatch(Step::isChange))
                && !step.hasResponse()
                && ReportedState.of(step.after()).follows()
                && input.term() == ReportedState.of(step.after()).currentTerm()) {
            // In the spec, a follower that only removes conflicting entries refuses the message.
            boolean onlyRemoves = step.deeds().stream().anyMatch(Step::isRemoval)
                    && (step.effect() == Step.Effect.UNFINISHED || !disk.hasEntries(input));
            emitter.send(
                    MessageFields.appendEntriesResponse(input.term(), name, input.from(), !onlyRemoves, 0), () -> {});
        }
    }

    /** Traces events of reads. They change no state, so they come after the step. */
    void traceReads(List<Deed> deeds, StateFields lastState) {
        for (Deed deed : deeds) {
            if (deed instanceof Told read) {
                Long index = read.index();
                if (index == null) {
                    checkKnowsCommitted(read, lastState);
                    emitter.read(read.event(), read.read());
                } else {
                    emitter.read(read.event(), read.read(), index);
                }
            }
        }
    }

    /** The validator cannot see that a leader has forgotten commits in a restart, since the trace keeps them. */
    private void checkKnowsCommitted(Told read, StateFields lastState) {
        long forgotten = states.forgottenCommits(lastState);
        if (forgotten > 0 && read.event().answersRead()) {
            long commit = ReportedState.of(lastState).commitIndex();
            throw specChecker.staleRead(
                    read.event(),
                    "the read " + read.read() + " is stale: " + name + " has commitIndex " + commit + ", but had "
                            + (commit + forgotten) + " before it restarted");
        }
    }

    /** Begins a step that a crash interrupts, and traces those of its writes that survive. */
    void traceDurableWrites(Step step) {
        List<Written> writes = step.writes();
        interrupted = step.input();
        if (writes.stream().anyMatch(written -> written.term != null && disk.isDurable(written))) {
            traceSkippedTerms(step);
        }
        begin(step.input());
        for (Written written : writes) {
            if (disk.isDurable(written)) {
                traceWrite(written);
                emitter.flushed();
            }
        }
    }

    void crash() {
        emitter.crash();
    }

    private void traceWrite(Written written) {
        Long term = written.term;
        if (term != null && !states.isUnrequested(term, written.vote)) {
            emitter.persisted(term, written.vote);
        } else if (term != null && term > tracedTerm()) {
            emitter.persisted(term, null);
        }
        if (written.snapshotIndex > 0) {
            emitter.installed(written.snapshotIndex, written.snapshotTerm);
        }
        LogChange change = written.log;
        if (change != null) {
            emitter.changed(change);
        }
    }
}
