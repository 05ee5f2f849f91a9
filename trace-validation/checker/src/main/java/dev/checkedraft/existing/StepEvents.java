package dev.checkedraft.existing;

import static dev.checkedraft.drive.ReportedFields.isOfTerm;
import static dev.checkedraft.drive.ReportedFields.isResponse;
import static dev.checkedraft.drive.ReportedFields.isVote;
import static dev.checkedraft.drive.ReportedFields.leads;
import static dev.checkedraft.drive.ReportedFields.number;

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
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
    private @Nullable MessageFields interrupted = null;

    /** The fields of all responses that were traced. */
    private final Set<Map<String, Object>> responses = new HashSet<>();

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
        boolean resumes = leads(after) && number(after.map(), "currentTerm") == tracedTerm() && !specChecker.isStrict();
        if (resumes) {
            states.resumed(tracedCommit());
        } else {
            states.restarted(after, tracedCommit());
        }
        StateFields traced = states.of(lastState, after, null);
        if (resumes) {
            // To the others, it has only paused. The spec requires the same log, and the votes of a quorum.
            begin(leads(lastTraced) ? null : interrupted);
            emitter.state(traced);
            emitter.end(leads(lastTraced) ? TraceAction.IGNORE : null);
        } else {
            emitter.restarted(traced);
        }
        interrupted = null;
        lastTraced = traced;
    }

    long tracedTerm() {
        return number(lastTraced.map(), "currentTerm");
    }

    /** Whether a state has another term or vote than the trace. */
    boolean hasOtherVote(StateFields state) {
        return number(state.map(), "currentTerm") != tracedTerm()
                || !Objects.equals(state.map().get("votedFor"), lastTraced.map().get("votedFor"));
    }

    /** Whether a message depends on no other term or vote than the trace has. */
    boolean fitsTracedTermAndVote(MessageFields message) {
        Map<String, Object> fields = message.map();
        if (isVote(message) && !Boolean.FALSE.equals(fields.get("voteGranted"))) {
            Optional<String> vote = Optional.of(String.valueOf(fields.get("to")));
            return isResponse(message)
                    && isOfTerm(message, lastTraced)
                    && vote.equals(lastTraced.map().get("votedFor"));
        }
        return number(fields, "term") <= tracedTerm();
    }

    long tracedCommit() {
        return number(lastTraced.map(), "commitIndex");
    }

    private void begin(@Nullable MessageFields input) {
        if (input == null) {
            emitter.begin();
        } else {
            emitter.begin(input);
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
    void traceWithoutChange(List<Deed> deeds, @Nullable MessageFields input) {
        trace(new Step(deeds, lastTraced, input, Step.Effect.NONE), deeds.size(), false);
    }

    /** Traces that a server which skips terms in an election has first entered the term before. */
    private void traceSkippedTerms(Step step) {
        long before = number(step.after().map(), "currentTerm") - 1;
        if (step.input() == null
                && before > tracedTerm()
                && !"Follower".equals(step.after().map().get("role"))
                && !specChecker.isStrict()) {
            traceRaiseTerm(before);
        }
    }

    /** Traces the new term of a follower that has stored it, and is still storing its vote. */
    void traceDurableTerm(Step step) {
        Long term = number(step.after().map(), "currentTerm");
        if (term > tracedTerm()
                && "Follower".equals(step.after().map().get("role"))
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
        Map<String, Object> after = step.after().map();
        MessageFields input = step.input();
        return (input == null || (isVote(input) && !isResponse(input) && isOfTerm(input, step.after())))
                && !specChecker.isStrict()
                && number(after, "currentTerm") > tracedTerm()
                && "Follower".equals(after.get("role"))
                && Optional.empty().equals(after.get("votedFor"))
                && step.deeds().stream().noneMatch(deed -> deed instanceof Sent sent && sent.is != null);
    }

    /**
     * Traces a message of a step. A response to a request of an earlier step has an event of its own if the server's term
     * has changed since, unless it repeats another response.
     */
    private void traceSend(Step step, MessageFields message) {
        Map<String, Object> fields = message.map();
        boolean isNew = !isResponse(message) || responses.add(fields);
        if (!isNew && !isOfTerm(message, step.after()) && !specChecker.isStrict()) {
            // It is not the response to this step's input, even if it goes to the same server.
            return;
        } else if (isResponse(message)
                && isNew
                && number(fields, "term") < tracedTerm()
                && !step.isAnsweredBy(message)) {
            TraceAction handler = isVote(message) ? TraceAction.HANDLE_REQUEST_VOTE : TraceAction.HANDLE_APPEND_ENTRIES;
            Map<String, Object> request = Map.of("from", String.valueOf(fields.get("to")));
            specChecker.accept(new TraceEvent(handler, name, request, fields, null, Map.of()));

        } else {
            emitter.send(message, () -> {});
        }
    }

    /**
     * Traces that a follower acknowledges nothing while it waits for its disk. Without a response in the event, the
     * validator would have to consider every response that the follower might have sent.
     */
    private void traceMissingResponse(Step step) {
        MessageFields input = step.input();
        if (input != null
                && !isVote(input)
                && !isResponse(input)
                && !specChecker.isStrict()
                && (!disk.isSynced() || step.deeds().stream().anyMatch(Step::isChange))
                && !step.hasResponse()
                && "Follower".equals(step.after().map().get("role"))
                && isOfTerm(input, step.after())
                && step.after().map().get("currentTerm") instanceof Long term) {
            String leader = String.valueOf(input.map().get("from"));
            // In the spec, a follower that only removes conflicting entries refuses the message.
            boolean onlyRemoves = step.deeds().stream().anyMatch(Step::isRemoval)
                    && (step.effect() == Step.Effect.UNFINISHED || !disk.hasEntries(input));
            emitter.send(MessageFields.appendEntriesResponse(term, name, leader, !onlyRemoves, 0), () -> {});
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
            long commit = number(lastState.map(), "commitIndex");
            throw specChecker.staleRead(
                    read.event(),
                    "the answer to the read " + read.read() + " is out of date: " + name + " has commitIndex " + commit
                            + ", but had " + (commit + forgotten) + " before it restarted");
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
