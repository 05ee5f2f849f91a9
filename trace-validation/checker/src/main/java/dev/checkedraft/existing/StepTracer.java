package dev.checkedraft.existing;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.drive.SpecChecker;
import dev.checkedraft.emit.Emitter;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Handles;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Stepped;
import dev.checkedraft.existing.Deeds.Synced;
import dev.checkedraft.existing.Deeds.Told;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.PortJson;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.schedule.Decision.CrashWithin;
import dev.checkedraft.trace.LogSize;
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

    private final boolean changesVoters;
    private final SpecChecker specChecker;

    /** The steps that are not traced yet: a crash would lose their writes, and no other server knows of them. */
    private final Deque<Step> untraced = new ArrayDeque<>();

    /**
     * A step of the spec.
     *
     * @param after the fields of the state that go into the trace
     * @param input the message that it handles; null if it handles none
     */
    private record Step(
            List<Deed> deeds, StateFields after, @Nullable MessageFields input) {
        List<Written> writes() {
            List<Written> writes = new ArrayList<>();
            for (Deed deed : deeds) {
                if (deed instanceof Written written) {
                    writes.add(written);
                }
            }
            return writes;
        }

        /** Whether this step may have caused a message that is sent later. */
        boolean causes(MessageFields message) {
            return isResponse(message)
                    ? isAnsweredBy(message) && isOfTerm(message, after) && !hasResponse() && isCovered(message)
                    : maySend(message, after);
        }

        /** Whether a response has the receiver and the type that fit this step's input. */
        boolean isAnsweredBy(MessageFields response) {
            return input != null
                    && Objects.equals(response.map().get("to"), input.map().get("from"))
                    && !isResponse(input)
                    && isVote(response) == isVote(input);
        }

        /** Whether this step's input asks for everything that a response grants or acknowledges. */
        private boolean isCovered(MessageFields response) {
            Map<String, Object> request = input == null ? Map.of() : input.map();
            Map<String, Object> fields = response.map();
            if (!Boolean.TRUE.equals(fields.get(isVote(response) ? "voteGranted" : "success"))) {
                return true;
            }
            Object entries = request.get("entries");
            long count =
                    entries instanceof LogSize size ? size.length() : entries instanceof List<?> list ? list.size() : 0;
            return number(request, "term") == number(fields, "term")
                    && number(fields, "matchIndex") <= number(request, "prevLogIndex") + count;
        }

        /** Whether it sends a response of its own term. Those of older terms belong to earlier steps. */
        boolean hasResponse() {
            return deeds.stream()
                    .anyMatch(deed -> deed instanceof Sent sent
                            && sent.is != null
                            && isResponse(sent.is)
                            && isOfTerm(sent.is, after));
        }
    }

    private static boolean isResponse(@Nullable MessageFields message) {
        return message != null && String.valueOf(message.map().get("type")).endsWith("Response");
    }

    private static boolean isVote(MessageFields message) {
        return String.valueOf(message.map().get("type")).startsWith("RequestVote");
    }

    private static boolean isOfTerm(MessageFields message, StateFields state) {
        return Objects.equals(message.map().get("term"), state.map().get("currentTerm"));
    }

    /** Whether a server in this state may send a request. */
    private static boolean maySend(MessageFields request, StateFields state) {
        Object role = state.map().get("role");
        return isOfTerm(request, state) && (isVote(request) ? !"Follower".equals(role) : "Leader".equals(role));
    }

    /** The messages that have arrived since the last start, in order. */
    private final List<Sent> received = new ArrayList<>();

    /** The last state that was traced. */
    private StateFields lastState;

    /** The term after the last step that was traced. */
    private long tracedTerm = 0;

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
        this.changesVoters = header.membership() != null;
        this.specChecker = specChecker;
        this.disk = disk;
        this.lastState = first;
        this.sender = sender;
    }

    void restarted(StateFields after) {
        emitter.log(disk.log());
        emitter.flushed();
        emitter.restarted(tracedState(after, null));
        tracedTerm = number(after.map(), "currentTerm");
        lastState = after;
    }

    /**
     * Handles what the server did for an input.
     *
     * @param input the message that it handled, in terms of the spec; null for other inputs
     * @param crash where it crashed; null if it did not
     */
    void handled(List<Deed> deeds, StateFields after, @Nullable MessageFields input, @Nullable CrashWithin crash) {
        MessageFields handles = input;
        int from = 0;
        for (int k = 0; k <= deeds.size(); k++) {
            Deed deed = k == deeds.size() ? new Stepped(after) : deeds.get(k);
            if (deed instanceof Handles next && k == from) {
                handles = find(next); // the input itself has no effect yet
                from = k + 1;
            } else if (deed instanceof Stepped || deed instanceof Handles) {
                StateFields itsState = deed instanceof Stepped stepped ? stepped.state() : lastState;
                List<Deed> step = deeds.subList(from, k);
                if (crash != null && (crash.deeds() <= k || k == deeds.size())) {
                    traceCrashedStep(
                            step, Math.max(0, Math.min(crash.deeds(), k) - from), crash.kept(), itsState, handles);
                    return;
                }
                String role = roleBeforeStepDown(step, itsState);
                if (role != null) {
                    step(step, itsState.without("matchIndex").role(role), handles);
                    step(List.of(), itsState, null);
                } else if (handles != null && forgetsMatchAtRefusal(handles, itsState)) {
                    step(List.of(), lastState, handles);
                    step(step, itsState, null);
                } else {
                    step(step, itsState, handles);
                }
                handles = deed instanceof Handles next ? find(next) : null;
                from = k + 1;
            }
        }
    }

    /**
     * The role in which a server sent messages that belong neither before the step nor after it, because it then stepped
     * down in the same term; null if there are none. A leader that has removed itself may commit and send its new commit
     * index, and a server may start an election while another thread makes it a follower.
     */
    private @Nullable String roleBeforeStepDown(List<Deed> deeds, StateFields after) {
        if (!"Follower".equals(after.map().get("role"))) {
            return null;
        }
        Map<String, Object> before = lastState.map();
        boolean isNewTerm = number(before, "currentTerm") != number(after.map(), "currentTerm");
        for (Deed deed : deeds) {
            MessageFields message = deed instanceof Sent sent ? sent.is : null;
            if (message == null || isResponse(message) || !isOfTerm(message, after)) {
                continue;
            }
            if (isNewTerm && isVote(message)) {
                return "Candidate";
            }
            boolean hasCommitted = number(message.map(), "leaderCommit") > number(before, "commitIndex");
            if (!isNewTerm && hasCommitted && "Leader".equals(before.get("role"))) {
                return "Leader";
            }
        }
        return null;
    }

    /** Whether a leader lowers the matchIndex of a follower that refuses. In AnyRaft.tla, that is a separate step. */
    private boolean forgetsMatchAtRefusal(MessageFields input, StateFields after) {
        return Boolean.FALSE.equals(input.map().get("success"))
                && !specChecker.isStrict()
                && "Leader".equals(after.map().get("role"))
                && matchOfSender(after, input) < matchOfSender(lastState, input);
    }

    /** The server receives a message. */
    void receives(Sent message) {
        received.add(message);
    }

    /** The earlier message that a server handles now, in terms of the spec; null if the spec has no such message. */
    private @Nullable MessageFields find(Handles handles) {
        for (int k = received.size() - 1; k >= 0; k--) {
            if (isMeant(received.get(k), handles.message())) {
                return received.get(k).is;
            }
        }
        throw specChecker.failed(
                Failure.Kind.MISBEHAVED,
                name + " handles a message that it has not received since its start: "
                        + JsonFields.shorten(String.valueOf(handles.message())));
    }

    /** Whether a server means this message by what it received. Processes may write the same JSON in another way. */
    private static boolean isMeant(Sent sent, Object received) {
        Object message = sent.message instanceof ExistingNode.Slice slice ? slice.message() : sent.message;
        if (!(received instanceof String text)) {
            return message == received || message.equals(received);
        }
        try {
            String json =
                    message instanceof AppendEntries slice ? PortJson.write(slice.fields()) : String.valueOf(message);
            return text.equals(message) || Objects.equals(PortJson.read(text), PortJson.read(json));
        } catch (ProtocolException e) {
            return false;
        }
    }

    /**
     * The fields of a state that go into the trace: voters only if they change in this run, otherwise matchIndex. The
     * trace format cannot express that a leader drops the matchIndex of a removed server. The validator then derives
     * matchIndex from acknowledgements, so it is only traced where a refusal raises it.
     *
     * @param input the message that the server handled since {@link #lastState}; null if none
     */
    private StateFields tracedState(StateFields reported, @Nullable MessageFields input) {
        if (!changesVoters) {
            return reported.without(TraceEvent.VOTERS);
        }
        boolean countsRefusal = input != null
                && Boolean.FALSE.equals(input.map().get("success"))
                && matchOfSender(reported, input) > matchOfSender(lastState, input);
        return countsRefusal ? reported : reported.without("matchIndex");
    }

    private static long matchOfSender(StateFields state, MessageFields message) {
        return state.map().get("matchIndex") instanceof Map<?, ?> matches
                        && matches.get(String.valueOf(message.map().get("from"))) instanceof Long index
                ? index
                : 0;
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
        untraced.add(new Step(withoutLateMessages(deeds, after), tracedState(after, input), input));
        lastState = after;
        boolean tracesAll = disk.isSynced() || deeds.stream().anyMatch(StepTracer::isVisible);
        while (tracesAll ? !untraced.isEmpty() : hasUntracedOnDisk()) {
            traceNextStep();
        }
    }

    /** Passes writes and syncs to the disk, and sends the messages that the spec does not have. */
    private void carryOut(List<Deed> deeds) {
        for (Deed deed : deeds) {
            if (deed instanceof Written written) {
                disk.write(written);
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
            (cause == null ? rest : cause.deeds).add(deed);
        }
        return rest;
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
        trace(step, step.deeds.size(), false);
        traceReads(step.deeds);
    }

    /**
     * Traces a step.
     *
     * @param end how many actions the server completed
     * @param isStored whether all its writes are durable, although the server may not know that yet
     */
    private void trace(Step step, int end, boolean isStored) {
        begin(step.input);
        for (int k = 0; k < step.deeds.size(); k++) {
            Deed deed = step.deeds.get(k);
            if (deed instanceof Written written) {
                traceWrite(written);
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
        emitter.state(step.after);
        emitter.end();
        tracedTerm = number(step.after.map(), "currentTerm");
    }

    /**
     * Traces a message of a step. A response to a request of an earlier step has an event of its own if the server's term
     * has changed since, unless it repeats another response.
     */
    private void traceSend(Step step, MessageFields message, Runnable transmit) {
        Map<String, Object> fields = message.map();
        boolean isNew = !isResponse(message) || responses.add(fields);
        if (!isNew && !isOfTerm(message, step.after) && !specChecker.isStrict()) {
            // It is not the response to this step's input, even if it goes to the same server.
            transmit.run();
        } else if (isResponse(message) && isNew && number(fields, "term") < tracedTerm && !step.isAnsweredBy(message)) {
            TraceAction handler = isVote(message) ? TraceAction.HANDLE_REQUEST_VOTE : TraceAction.HANDLE_APPEND_ENTRIES;
            Map<String, Object> request = Map.of("from", String.valueOf(fields.get("to")));
            specChecker.accept(new TraceEvent(handler, name, request, fields, null, Map.of()));
            transmit.run();
        } else {
            emitter.send(message, transmit);
        }
    }

    static long number(Map<String, Object> fields, String name) {
        return fields.get(name) instanceof Long number ? number : 0;
    }

    /**
     * Traces that a follower acknowledges nothing while it waits for its disk. Without a response in the event, the
     * validator would have to consider every response that the follower might have sent.
     */
    private void traceMissingResponse(Step step) {
        MessageFields input = step.input;
        if (input != null
                && !isVote(input)
                && !isResponse(input)
                && !specChecker.isStrict()
                && (!disk.isSynced() || !step.writes().isEmpty())
                && !step.hasResponse()
                && step.after.map().get("currentTerm") instanceof Long term) {
            String leader = String.valueOf(input.map().get("from"));
            emitter.send(MessageFields.appendEntriesResponse(term, name, leader, true, 0), () -> {});
        }
    }

    /** Traces events of reads. They change no state, so they come after the step. */
    private void traceReads(List<Deed> deeds) {
        for (Deed deed : deeds) {
            if (deed instanceof Told read) {
                emitter.read(read.event(), read.read());
            }
        }
    }

    /**
     * Traces a step in which the server crashed.
     *
     * @param end how many actions it completed before the crash
     * @param kept how many unsynced writes are not lost
     */
    private void traceCrashedStep(
            List<Deed> deeds, int end, int kept, StateFields after, @Nullable MessageFields input) {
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
        untraced.add(new Step(last, tracedState(after, input), input));
        // Other servers may have messages of the last step. Otherwise, the steps up to the last write on disk remain.
        while (!untraced.isEmpty() && (hasSent || hasUntracedOnDisk())) {
            Step step = untraced.remove();
            boolean isLast = untraced.isEmpty();
            List<Written> writes = step.writes();
            boolean isStored = writes.stream().allMatch(disk::isDurable);
            if ((hasSent && isLast) || isStored || hasUntracedOnDisk()) {
                trace(step, isLast ? completed.size() : step.deeds.size(), isStored && !writes.isEmpty());
                traceReads(isLast ? completed : step.deeds);
            } else {
                begin(step.input);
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
        if (term != null) {
            emitter.persisted(term, written.vote);
        }
        if (written.snapshotIndex > 0) {
            emitter.installed(written.snapshotIndex, written.snapshotTerm);
        }
        LogChange change = written.log;
        if (change != null) {
            emitter.truncated(change.from());
            emitter.appended(change.entries());
        }
    }
}
