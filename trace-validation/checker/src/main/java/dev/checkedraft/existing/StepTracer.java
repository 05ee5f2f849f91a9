package dev.checkedraft.existing;

import static dev.checkedraft.existing.ReportedFields.isOfTerm;
import static dev.checkedraft.existing.ReportedFields.isResponse;
import static dev.checkedraft.existing.ReportedFields.isResponseTo;
import static dev.checkedraft.existing.ReportedFields.isVote;
import static dev.checkedraft.existing.ReportedFields.leads;
import static dev.checkedraft.existing.ReportedFields.maySend;
import static dev.checkedraft.existing.ReportedFields.number;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.drive.SpecChecker;
import dev.checkedraft.emit.Emitter;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.existing.Deeds.Changed;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Handles;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Stepped;
import dev.checkedraft.existing.Deeds.Synced;
import dev.checkedraft.existing.Deeds.Told;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.schedule.Decision.CrashWithin;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Turns the actions of an existing Raft's server into trace events, up to a crash. Passes its writes to its disk, and
 * sends its messages.
 */
final class StepTracer {
    private final String name;
    private final Emitter emitter;
    private final SimulatedDisk disk;
    private final Consumer<Sent> sender;

    private final SpecChecker specChecker;
    private final TracedStates states;
    private final StepSplitter splitter;
    private final ReceivedMessages received = new ReceivedMessages();

    /** The steps that are not traced yet: a crash would lose their writes, and no other server knows of them. */
    private final Deque<Step> untraced = new ArrayDeque<>();

    /** The last state that the server reported. */
    private StateFields lastState;

    /** The state after the last step that was traced. */
    private StateFields lastTraced;

    /** Whether a later step of the same answer writes, so that this step's changes may be in memory only. */
    private boolean writesLater = false;

    /** The message of a step of which a crash has left only some writes; null if there is none. */
    private @Nullable MessageFields interrupted = null;

    /** The fields of all responses that were traced. */
    private final Set<Map<String, Object>> responses = new HashSet<>();

    /**
     * @param first the server's state after its first start
     * @param sender sends a message
     */
    StepTracer(
            String name,
            TraceHeader header,
            SpecChecker specChecker,
            SimulatedDisk disk,
            StateFields first,
            Consumer<Sent> sender) {
        this.name = name;
        this.emitter = new Emitter(name, header, specChecker);
        this.states = new TracedStates(name, header.membership(), disk, specChecker.isStrict());
        this.splitter = new StepSplitter(header.membership(), disk, specChecker.isStrict());
        this.specChecker = specChecker;
        this.disk = disk;
        this.lastState = first;
        this.lastTraced = first;
        this.sender = sender;
    }

    void restarted(StateFields after) {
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
        lastState = after;
    }

    private long tracedTerm() {
        return number(lastTraced.map(), "currentTerm");
    }

    private long tracedCommit() {
        return number(lastTraced.map(), "commitIndex");
    }

    /**
     * Handles what the server did for an input.
     *
     * @param input the message that it handled, in terms of the spec; null for other inputs
     * @param crash where it crashed; null if it did not
     */
    void handled(List<Deed> deeds, StateFields after, @Nullable MessageFields input, @Nullable CrashWithin crash) {
        MessageFields handles = input;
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
                writesLater = k < lastWrite;
                boolean waits = deed instanceof Stepped
                        && handles != null
                        && !specChecker.isStrict()
                        && StepSplitter.isBeforeHandling(lastState, step, itsState)
                        && respondsNext(deeds.subList(Math.min(k + 1, deeds.size()), deeds.size()), handles);
                MessageFields own = waits ? null : handles;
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
    }

    /** Whether the first step of these actions responds to a request. */
    private boolean respondsNext(List<Deed> deeds, MessageFields request) {
        return deeds.stream()
                .takeWhile(deed -> !(deed instanceof Stepped)
                        && !(deed instanceof Handles other && !request.equals(received.find(other))))
                .anyMatch(deed -> deed instanceof Sent sent && sent.is != null && isResponseTo(request, sent.is));
    }

    /** The server receives a message. */
    void receives(Sent message) {
        received.add(message);
    }

    /** Begins to handle an earlier message, whose response then belongs to the next step, not to its arrival. */
    private @Nullable MessageFields take(Handles handles) {
        MessageFields message = received.find(handles);
        untraced.removeIf(step ->
                step.effect() != Step.Effect.SOME && step.deeds().isEmpty() && Objects.equals(step.input(), message));
        return message;
    }

    private void begin(@Nullable MessageFields input) {
        if (input == null) {
            emitter.begin();
        } else {
            emitter.begin(input);
        }
    }

    /** Takes note of a complete step, and traces it once it may matter to others. */
    private void step(List<Deed> deeds, StateFields after, @Nullable MessageFields input) {
        carryOut(deeds);
        boolean isIdle = deeds.stream().noneMatch(deed -> isChange(deed) || isVisible(deed))
                && after.map().equals(lastState.map());
        Step.Effect effect = !isIdle
                ? Step.Effect.SOME
                : input == null || hasEntries(input) ? Step.Effect.NONE : Step.Effect.LACKS_ENTRIES;
        untraced.add(new Step(withoutLateMessages(deeds, after), states.of(lastState, after, input), input, effect));
        lastState = after;
        boolean tracesAll = (disk.isSynced() && !writesLater) || deeds.stream().anyMatch(StepTracer::isVisible);
        while (tracesAll ? !untraced.isEmpty() : hasUntracedOnDisk()) {
            traceNextStep();
        }
    }

    /** Whether the log has the last entry that a message covers, if it covers any. */
    private boolean hasEntries(MessageFields message) {
        long last = ReportedFields.lastIndex(message);
        List<Entry> log = disk.log();
        return last == 0 || (last <= log.size() && log.get((int) last - 1).term() == ReportedFields.lastTerm(message));
    }

    /** Passes writes and syncs to the disk, and sends the messages that the spec does not have. */
    private void carryOut(List<Deed> deeds) {
        for (Deed deed : deeds) {
            if (deed instanceof Written written) {
                disk.write(written);
            } else if (deed instanceof Changed changed) {
                disk.changeInMemory(changed.log());
            } else if (deed instanceof Synced synced) {
                disk.sync(synced.file());
            } else if (deed instanceof Sent sent && sent.is == null) {
                sender.accept(sent);
            }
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
            MessageFields message = deed instanceof Sent sent ? sent.is : null;
            Step cause = null;
            if (message != null && (isResponse(message) || !maySend(message, after))) {
                boolean isFirst = isVote(message) || isResponse(message);
                for (Step step : untraced) {
                    // A leader's message may need all entries that it has proposed.
                    cause = step.causes(message) && (cause == null || !isFirst) ? step : cause;
                }
            }
            (cause == null ? rest : cause.deeds()).add(deed);
        }
        return rest;
    }

    private static boolean isChange(Deed deed) {
        return deed instanceof Written || deed instanceof Changed;
    }

    /** Whether no crash can undo the steps before this action. */
    private static boolean isVisible(Deed deed) {
        return (deed instanceof Synced synced && synced.file() == null)
                || deed instanceof Told
                || (deed instanceof Sent sent && sent.is != null);
    }

    /** Traces all steps so far. */
    void traceSteps() {
        while (!untraced.isEmpty()) {
            traceNextStep();
        }
    }

    private void traceNextStep() {
        Step step = untraced.remove();
        trace(step, step.deeds().size(), false);
        traceReads(step.deeds());
    }

    /**
     * Traces a step.
     *
     * @param end how many actions the server completed
     * @param isStored whether all its writes are durable, although the server may not know that yet
     */
    private void trace(Step step, int end, boolean isStored) {
        traceSkippedTerms(step);
        begin(step.input());
        for (int k = 0; k < step.deeds().size(); k++) {
            Deed deed = step.deeds().get(k);
            if (deed instanceof Written written) {
                traceWrite(written);
            } else if (deed instanceof Changed changed) {
                emitter.changed(changed.log());
            } else if (deed instanceof Synced && (k < end || isStored)) {
                emitter.flushed();
            } else if (deed instanceof Sent sent && sent.is != null && (k < end || isStored)) {
                boolean leaves = k < end;
                traceSend(step, sent.is, () -> {
                    if (leaves) {
                        sender.accept(sent);
                    }
                });
            }
        }
        if (isStored) {
            emitter.flushed();
        }
        traceMissingResponse(step);
        emitter.state(step.after());
        emitter.end(onlyRaisesTerm(step) ? TraceAction.IGNORE : null);
        lastTraced = step.after();
    }

    /** Traces that a server which skips terms in an election has first entered the term before. */
    private void traceSkippedTerms(Step step) {
        long before = number(step.after().map(), "currentTerm") - 1;
        if (step.input() == null
                && before > tracedTerm()
                && !"Follower".equals(step.after().map().get("role"))
                && !specChecker.isStrict()) {
            StateFields state = new StateFields()
                    .currentTerm(before)
                    .votedFor(null)
                    .role("Follower")
                    .commitIndex(tracedCommit());
            emitter.begin();
            emitter.state(state);
            emitter.end(TraceAction.IGNORE);
            lastTraced = state;
        }
    }

    /** Whether a step adopts a newer term from a message that the spec does not have, such as a PreVote. */
    private boolean onlyRaisesTerm(Step step) {
        Map<String, Object> after = step.after().map();
        return step.input() == null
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
    private void traceSend(Step step, MessageFields message, Runnable transmit) {
        Map<String, Object> fields = message.map();
        boolean isNew = !isResponse(message) || responses.add(fields);
        if (!isNew && !isOfTerm(message, step.after()) && !specChecker.isStrict()) {
            // It is not the response to this step's input, even if it goes to the same server.
            transmit.run();
        } else if (isResponse(message)
                && isNew
                && number(fields, "term") < tracedTerm()
                && !step.isAnsweredBy(message)) {
            TraceAction handler = isVote(message) ? TraceAction.HANDLE_REQUEST_VOTE : TraceAction.HANDLE_APPEND_ENTRIES;
            Map<String, Object> request = Map.of("from", String.valueOf(fields.get("to")));
            specChecker.accept(new TraceEvent(handler, name, request, fields, null, Map.of()));
            transmit.run();
        } else {
            emitter.send(message, transmit);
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
                && (!disk.isSynced() || step.deeds().stream().anyMatch(StepTracer::isChange))
                && !step.hasResponse()
                && "Follower".equals(step.after().map().get("role"))
                && isOfTerm(input, step.after())
                && step.after().map().get("currentTerm") instanceof Long term) {
            String leader = String.valueOf(input.map().get("from"));
            // In the spec, a follower that only removes conflicting entries refuses the message.
            boolean onlyRemoves = step.writes().stream()
                            .map(written -> written.log)
                            .anyMatch(log -> log != null && log.entries().isEmpty())
                    && !hasEntries(input);
            emitter.send(MessageFields.appendEntriesResponse(term, name, leader, !onlyRemoves, 0), () -> {});
        }
    }

    /** Traces events of reads. They change no state, so they come after the step. */
    private void traceReads(List<Deed> deeds) {
        for (Deed deed : deeds) {
            if (deed instanceof Told read) {
                checkKnowsCommitted(read);
                emitter.read(read.event(), read.read());
            }
        }
    }

    /** The validator cannot see that a leader has forgotten commits in a restart, since the trace keeps them. */
    private void checkKnowsCommitted(Told read) {
        long forgotten = states.forgottenCommits(lastState);
        if (forgotten > 0 && (read.event() == TraceAction.ANSWER_READ || read.event() == TraceAction.LEASE_READ)) {
            long commit = number(lastState.map(), "commitIndex");
            throw specChecker.staleRead(
                    read.event(),
                    "the answer to the read " + read.read() + " is out of date: " + name + " has commitIndex " + commit
                            + ", but had " + (commit + forgotten) + " before it restarted");
        }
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
        MessageFields input = parts.get(acts).input();
        carryOut(deeds.subList(0, end));
        disk.syncOldest(kept);
        boolean isSeen = deeds.subList(0, end).stream().anyMatch(StepTracer::isVisible);
        List<Deed> completed = withoutLateMessages(deeds.subList(0, end), after);
        boolean hasSent = completed.stream().anyMatch(deed -> deed instanceof Sent sent && sent.is != null);
        if (isSeen) {
            traceSteps();
        }
        List<Deed> last = new ArrayList<>(completed);
        last.addAll(deeds.subList(end, deeds.size()));
        untraced.add(new Step(last, states.of(lastState, after, input), input, Step.Effect.SOME));
        // Other servers may have messages of the last step. Otherwise, the steps up to the last write on disk remain.
        while (!untraced.isEmpty() && (hasSent || hasUntracedOnDisk())) {
            Step step = untraced.remove();
            boolean isLast = untraced.isEmpty();
            List<Written> writes = step.writes();
            boolean isStored = writes.stream().allMatch(disk::isDurable);
            if ((hasSent && isLast) || isStored || hasUntracedOnDisk()) {
                trace(step, isLast ? completed.size() : step.deeds().size(), isStored && !writes.isEmpty());
                traceReads(isLast ? completed : step.deeds());
            } else {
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
                break;
            }
        }
    }

    /** Traces a crash. The steps that are not traced yet are lost. */
    void crash() {
        emitter.crash();
        received.clear();
        untraced.clear();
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
