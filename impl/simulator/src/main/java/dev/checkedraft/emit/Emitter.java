package dev.checkedraft.emit;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.Voters;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceMessage;
import dev.checkedraft.trace.TraceSink;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Writes the trace of one server of any Raft implementation. For each input, the server calls {@code begin}, reports
 * what it stores and sends and its resulting state, and calls {@code end}. The emitter derives the event and the
 * changed fields. It delays messages until their event is written, and tracks what is on disk, so that it knows what a
 * crash loses.
 *
 * <pre>{@code
 * emitter.begin(MessageFields.appendEntries(...));
 * emitter.appended(entries);                               // as the server stores them
 * emitter.flushed();
 * emitter.send(MessageFields.appendEntriesResponse(...), () -> network.send(answer));
 * emitter.state(new StateFields().currentTerm(3).votedFor("b").role("Follower").commitIndex(7));
 * emitter.end();
 * }</pre>
 *
 * <p>An emitter must be used by one thread at a time. Several emitters may share a sink, to which each step is written
 * atomically.
 */
public final class Emitter {
    private final String node;
    private final TraceSink sink;

    /** Whether the trace contains {@code stored}, the part of the log on disk. */
    private final boolean tracesStored;

    private final ReportedLog log = new ReportedLog();

    private final EmittedState last;
    private long lastStored = 0;

    /** The last AppendEntries handled, for {@link #observed}; null if there was none. */
    private @Nullable MessageFields lastAppend = null;

    /** The term of the last election whose RequestVotes were traced; -1 if there was none. */
    private long lastElectionTerm = -1;

    // The current step.
    private boolean open = false;
    private @Nullable MessageFields input = null;
    private @Nullable Map<String, Object> reported = null;
    private final List<PendingMessage> pending = new ArrayList<>();

    /** The fields of the state that were persisted in this step. */
    private final Map<String, Object> persisted = new LinkedHashMap<>();

    private record PendingMessage(MessageFields message, Runnable transmit) {}

    /**
     * A step to be traced, and the state after it.
     *
     * @param message the message handled; null if none
     * @param logEnd the index up to which the event reports changes to the log; {@link ReportedLog#NO_LOG_CHANGE} if it
     *     reports none
     */
    record Step(TraceAction action, @Nullable MessageFields message, Map<String, Object> after, int logEnd) {}

    /** Creates an emitter for a server that has never run, or starts from the header's {@code initial} state. */
    public Emitter(String node, TraceHeader header, TraceSink sink) {
        if (!header.servers().contains(node)) {
            throw new IllegalArgumentException(node + " is not among the header's servers " + header.servers());
        }
        this.node = node;
        this.sink = sink;
        tracesStored = header.observes().contains(TraceEvent.STORED);
        Map<String, Object> initial = header.initial().getOrDefault(node, Map.of());
        last = new EmittedState(node, header, initial);
        Object initialLog = initial.get(EmittedState.LOG);
        if (initialLog instanceof LogChange whole) {
            log.append(whole.entries());
        } else if (initialLog != null) {
            throw new IllegalArgumentException("the initial log must contain its entries, found " + initialLog);
        }
        log.flush();
        log.takeChange(log.length());
        lastStored = log.stored();
    }

    // ----------------------------------------------------------------------------------------------------- storage

    /** Reports that the server appended these entries to its log. */
    public void appended(List<Entry> entries) {
        log.append(entries);
    }

    /** Reports that the server removed the entry at this index and all later ones. */
    public void truncated(long from) {
        log.truncate(from);
    }

    /** Reports that the log now has exactly these entries from an index on. It may already have had some of them. */
    public void changed(LogChange change) {
        log.replace(change.from(), change.entries());
    }

    /**
     * Reports that the server installed a snapshot, whose last entry has this index and term. Log entries after that
     * index remain until they are {@link #truncated}.
     */
    public void installed(long index, long term) {
        log.install((int) index, term);
    }

    /** Reports the whole log, for a server that does not report its changes. Takes time linear in the log's length. */
    public void log(List<Entry> whole) {
        log.replace(1, whole);
    }

    /** Reports that the whole log, as it is now, is on disk. */
    public void flushed() {
        log.flush();
    }

    /** Reports that this term and vote (null if none) are on disk. */
    public void persisted(long term, @Nullable String vote) {
        persisted.put(EmittedState.TERM, term);
        persisted.put(EmittedState.VOTE, Optional.ofNullable(vote));
    }

    /** Reports that this term, vote (null if none) and commit index are on disk. */
    public void persisted(long term, @Nullable String vote, long commitIndex) {
        persisted(term, vote);
        persisted.put(EmittedState.COMMIT, commitIndex);
    }

    /** Begins a step for an input that is not a message: a timer, a proposal or an internal task. */
    public void begin() {
        if (open) {
            throw new IllegalStateException(node + " begins a step before the last one has ended: call end() first");
        }
        open = true;
    }

    /** Begins a step for a message. */
    public void begin(MessageFields message) {
        begin();
        input = message;
    }

    /** Reports a message. {@link #end()} writes the event, then runs {@code transmit}, which sends the message. */
    public void send(MessageFields message, Runnable transmit) {
        if (!open) {
            throw new IllegalStateException(node + " sends outside a step: call begin() first");
        }
        pending.add(new PendingMessage(message, transmit));
    }

    /**
     * Reports the server's complete state after the step, without the log, which has methods of its own. A field that
     * the header lists under {@code observes} but that is missing here is unknown after this step.
     */
    public void state(StateFields fields) {
        reported = EmittedState.normalize(fields);
    }

    /** Ends the step. The action is derived from the input and the changes. */
    public void end() {
        end(null);
    }

    /** Ends the step with this action, or with a derived one if it is null. */
    public void end(@Nullable TraceAction action) {
        Map<String, Object> after = reported;
        if (!open || after == null) {
            throw new IllegalStateException(node + " ends a step without begin() or state()");
        }
        TraceAction performed = action == null ? deriveAction(after) : action;
        MessageFields response = performed == null ? null : sentBy(performed);
        Map<String, Object> before = new LinkedHashMap<>(last.fields());
        List<TraceEvent> events = new ArrayList<>();
        for (PendingMessage sent : pending) {
            if (sent.message.belongsBefore(before, after)) {
                addSent(events, sent.message, before, response);
            }
        }
        if (performed != null) {
            events.addAll(events(new Step(performed, input, after, log.length()), response));
        }
        for (PendingMessage sent : pending) {
            if (!sent.message.belongsBefore(before, after)) {
                addSent(events, sent.message, after, response);
            }
        }
        endStep(events, List.copyOf(pending));
    }

    /**
     * Reports a consistent snapshot of a multi-threaded server's complete state, between steps or in place of {@link #state} and
     * {@link #end}. The changes since the last event are split into the steps that lead there: a new term, a vote, an election
     * won, entries proposed, acknowledged and committed, the end of leadership. A former leader may report its last
     * {@code matchIndex}, which shows who held the entries that it committed last.
     *
     * <p>A request or heartbeat is sent only if the server has been candidate or leader of its term since the last event.
     * Otherwise the message is dropped, as if the network had lost it.
     *
     * <p>Sample the state at these points:
     *
     * <ul>
     *   <li>Before passing a request to the server, and when an AppendEntries response arrives: only this method.
     *   <li>After handling a request, before sending the response: {@code begin(request)}, {@code send}, this method.
     *       If the handler fails, omit {@code send}, but still sample, because it may have partly completed.
     *   <li>Before the server sends a request: {@code begin()}, {@code send}, this method.
     *   <li>When a RequestVote response arrives: {@code begin(response)}, this method.
     * </ul>
     *
     * <p>Handle one request at a time, and do not sample while one is in progress. Otherwise the emitter cannot tell
     * which message changed the log. Each sample must be a state that the server was actually in:
     *
     * <ul>
     *   <li>Hold the lock that protects the term and role, so that they are consistent.
     *   <li>Read the commit index first, then the leader's {@code matchIndex}, then the log. In any other order, a
     *       concurrent commit can appear to lack a quorum.
     *   <li>Read the term and vote from disk, because the in-memory copies do not survive a crash.
     *   <li>Report entries lost in a crash with {@link #restarted}, not earlier.
     *   <li>List any field that can lag behind under {@code late} in the header.
     * </ul>
     */
    public void observed(StateFields fields) {
        if (!open) {
            begin();
        }
        MessageFields unhandled = input;
        if (unhandled != null && unhandled.kind() == TraceMessage.APPEND_ENTRIES) {
            lastAppend = unhandled;
        }
        ObservedChanges changes = new ObservedChanges(node, last, log, EmittedState.normalize(fields));
        List<TraceEvent> events = new ArrayList<>();
        List<PendingMessage> toSend = new ArrayList<>(
                pending.stream().filter(sent -> sent.message.isResponse()).toList());
        MessageFields response = toSend.isEmpty() ? null : toSend.get(0).message;
        while (true) {
            Step step = changes.next(unhandled, response, lastAppend);
            Map<String, Object> next = step == null ? Map.of() : step.after();
            for (PendingMessage sent : List.copyOf(pending)) {
                if (sent.message.maySendIn(last.fields()) && !sent.message.maySendIn(next)) {
                    pending.remove(sent);
                    toSend.add(sent);
                    addSent(events, sent.message, last.fields(), null);
                }
            }
            if (step == null) {
                break;
            }
            boolean handlesInput = unhandled != null && unhandled == step.message();
            MessageFields sent = handlesInput ? response : findVoteRequest(step);
            events.addAll(events(step, sent));
            unhandled = handlesInput ? null : unhandled;
        }
        endStep(events, toSend);
    }

    /** The RequestVote sent by a step that starts an election; null if there is none. */
    private @Nullable MessageFields findVoteRequest(Step step) {
        for (PendingMessage sent : pending) {
            if (step.action() == TraceAction.START_ELECTION && sent.message.maySendIn(step.after())) {
                return sent.message;
            }
        }
        return null;
    }

    /** Writes the events of the step, and then transmits these messages. */
    private void endStep(List<TraceEvent> events, List<PendingMessage> toSend) {
        open = false;
        input = null;
        reported = null;
        persisted.clear();
        pending.clear();
        write(events);
        toSend.forEach(message -> message.transmit.run());
    }

    private void write(List<TraceEvent> events) {
        synchronized (sink) {
            events.forEach(sink::accept);
        }
    }

    // ------------------------------------------------------------------------------------------------------- crashes

    /**
     * Reports a step of a client's read. Call it between steps of the server.
     *
     * @param action {@code START_READ} when the read arrives, {@code CONFIRM_READ} when this server confirms it, {@code
     *     ANSWER_READ} when it is answered; {@code LEASE_READ} if a leader with a lease answers it at once
     * @param name the read's unique name
     */
    public void read(TraceAction action, String name) {
        if (!action.isRead()) {
            throw new IllegalArgumentException(action.label() + " is not a read event");
        }
        write(List.of(new TraceEvent(action, node, null, null, name, Map.of())));
    }

    /**
     * Reports the answer to a read with its index, such as the one up to which a leader tells a follower to wait.
     *
     * @param action {@code ANSWER_READ} or {@code LEASE_READ}
     */
    public void read(TraceAction action, String name, long index) {
        if (!action.answersRead()) {
            throw new IllegalArgumentException(action.label() + " has no index: only AnswerRead and LeaseRead do");
        }
        write(List.of(new TraceEvent(action, node, null, null, name, Map.of()).withIndex(index)));
    }

    /**
     * Reports a crash, during a step or between steps. Messages not yet sent are dropped. Whatever the step made
     * durable is traced as that step, without a response; the rest of its state is unknown.
     */
    public void crash() {
        Map<String, Object> after = new LinkedHashMap<>(last.fields());
        after.keySet().retainAll(Set.of(EmittedState.TERM, EmittedState.VOTE));
        after.putIfAbsent(EmittedState.TERM, 0L);
        after.putAll(persisted);
        MessageFields handled = input;
        boolean stored = log.hasUntracedOnDisk();
        log.crash();
        List<TraceEvent> events = List.of();
        TraceAction performed = open ? interruptedAction(after, stored) : null;
        if (performed != null) {
            if (stored && handled != null) {
                // Conflicting entries may have been removed before the message's own entries were stored.
                log.append(handled.entriesBeyond(log.length()));
            }
            events = events(new Step(performed, handled, after, log.length()), null);
            log.crash();
        }
        endStep(events, List.of());
    }

    /** Derives the action of a step that a crash has interrupted; null if there is nothing to trace. */
    private @Nullable TraceAction interruptedAction(Map<String, Object> durable, boolean hasStoredEntries) {
        long term = EmittedState.term(durable);
        Object vote = durable.get(EmittedState.VOTE);
        boolean voted = term != last.term() || !Objects.equals(vote, last.vote());
        boolean committed = durable.get(EmittedState.COMMIT) instanceof Long commit && commit != last.commit();
        if (input != null) {
            return hasStoredEntries || voted || committed ? handlerOf(input.kind()) : null;
        } else if (hasStoredEntries && last.role().equals("Leader")) {
            return TraceAction.PROPOSE;
        } else if (term == last.term() + 1) {
            // If the vote was not persisted, the Restart event is enough to report the term.
            return Optional.of(node).equals(vote) ? TraceAction.START_ELECTION : null;
        } else if (term != last.term()) {
            return TraceAction.HANDLE_REQUEST_VOTE;
        }
        return committed ? TraceAction.ADVANCE_COMMIT_INDEX : null;
    }

    /** Reports that the server has restarted with this state, and with the log that was on disk. */
    public void restarted(StateFields fields) {
        crash();
        write(List.of(event(new Step(TraceAction.RESTART, null, EmittedState.normalize(fields), log.length()), null)));
    }

    // ------------------------------------------------------------------------------------------------------ events

    /** Derives the server's action; null if there is nothing to trace. */
    private @Nullable TraceAction deriveAction(Map<String, Object> after) {
        boolean changed = !log.isTraced() || hasStoredChanged() || !last.isTraced(after);
        MessageFields handled = input;
        if (handled != null) {
            TraceAction handler = handlerOf(handled.kind());
            TraceMessage response = handler.sends();
            return response != null && !changed && sentBy(handler) == null ? TraceAction.IGNORE : handler;
        }
        if (!changed) {
            // A follower that fetches entries acknowledges them without an AppendEntries. A response from an older term
            // is a duplicate.
            MessageFields response = sentBy(TraceAction.HANDLE_APPEND_ENTRIES);
            return response != null && response.term() == last.term() ? TraceAction.HANDLE_APPEND_ENTRIES : null;
        }
        boolean sameTerm = EmittedState.term(after) == last.term();
        String was = last.role();
        String is = EmittedState.role(after);
        if (!sameTerm) {
            // An untraced message, such as a pre-vote, may have brought the newer term. A RequestVote of that term
            // explains the change too.
            return is.equals("Follower") ? TraceAction.HANDLE_REQUEST_VOTE : TraceAction.START_ELECTION;
        } else if (!was.equals(is)) {
            return is.equals("Follower")
                    ? TraceAction.STEP_DOWN
                    : is.equals("Leader") ? TraceAction.LEAD : TraceAction.IGNORE;
        } else if (is.equals("Leader") && !log.isTraced()) {
            return TraceAction.PROPOSE;
        } else if (EmittedState.commit(after) != last.commit()) {
            return TraceAction.ADVANCE_COMMIT_INDEX;
        }
        // If no action explains the change, write an Ignore with the new state, and leave the verdict to the validator.
        return hasStoredChanged() && log.isTraced() && last.isTraced(after) ? TraceAction.FLUSH : TraceAction.IGNORE;
    }

    static TraceAction handlerOf(TraceMessage kind) {
        return kind == TraceMessage.HEARTBEAT
                ? TraceAction.HANDLE_HEARTBEAT
                : TraceAction.of(MessageKind.valueOf(kind.name()).handledBy());
    }

    /**
     * The message that the action itself sends; null if there is none. If there are several responses, it is the last
     * one to the sender of the input: earlier ones respond to earlier messages.
     */
    private @Nullable MessageFields sentBy(TraceAction action) {
        MessageFields handled = input;
        MessageFields sent = null;
        for (PendingMessage each : pending) {
            MessageFields message = each.message;
            boolean isNext = sent == null
                    || (message.isResponse() && handled != null && message.to().equals(handled.from()));
            if (message.kind() == action.sends() && isNext && !repeatsRequestForVote(message)) {
                sent = message;
            }
        }
        return sent;
    }

    /** Whether a message resends a RequestVote of an earlier, already traced election. It counts as a network duplicate. */
    private boolean repeatsRequestForVote(MessageFields message) {
        Map<String, Object> after = reported;
        return message.kind() == TraceMessage.REQUEST_VOTE
                && message.term() <= lastElectionTerm
                && after != null
                && message.term() < EmittedState.term(after);
    }

    /**
     * The events of a step. A proposal has one event per entry, and only the last reports the state; any other step has one
     * event.
     */
    private List<TraceEvent> events(Step step, @Nullable MessageFields sent) {
        boolean proposes = step.action == TraceAction.PROPOSE || step.action == TraceAction.CHANGE_VOTERS;
        if (!proposes || log.tracedLength() >= step.logEnd) {
            return List.of(event(step, sent));
        }
        List<TraceEvent> events = new ArrayList<>();
        for (int index = log.tracedLength() + 1; index < step.logEnd; index++) {
            Object change = log.takeChange(index);
            Map<String, Object> state = change == null ? Map.of() : Map.of(EmittedState.LOG, change);
            events.add(proposal(log.at(index), state, Set.of()));
        }
        TraceEvent whole = event(step, null);
        events.add(proposal(log.at(step.logEnd), whole.state(), whole.unknown()));
        return Collections.unmodifiableList(events);
    }

    private TraceEvent proposal(Entry entry, Map<String, Object> state, Set<String> unknown) {
        Voters voters = entry.voters();
        return voters == null
                ? new TraceEvent(TraceAction.PROPOSE, node, null, null, entry.value(), state, unknown)
                : new TraceEvent(TraceAction.CHANGE_VOTERS, node, null, null, null, voters, state, unknown);
    }

    private TraceEvent event(Step step, @Nullable MessageFields sent) {
        Map<String, Object> state = last.changes(step.after);
        Object change = log.takeChange(step.logEnd);
        if (change != null) {
            state.put(EmittedState.LOG, change);
        }
        if (hasStoredChanged()) {
            lastStored = log.stored();
            state.put(TraceEvent.STORED, lastStored);
        }
        last.record(step.after);
        TraceAction action = step.action;
        MessageFields handled = step.message;
        boolean includesMessage = handled != null
                && (action == TraceAction.IGNORE || (action.told() == handled.kind() && !action.isSend()));
        Map<String, Object> msg = includesMessage && handled != null ? handled.map() : null;
        Map<String, Object> common = sent == null ? null : sent.common();
        if (sent != null && action == TraceAction.START_ELECTION) {
            lastElectionTerm = sent.term();
        }
        return new TraceEvent(action, node, msg, common, null, state, last.unknown(step.after));
    }

    /**
     * Adds a separate event for a leader's request, or for a response to an earlier message.
     *
     * @param state the state in which it is sent
     * @param traced the response that the step's own event contains; null if it contains none
     */
    private void addSent(
            List<TraceEvent> events, MessageFields message, Map<String, Object> state, @Nullable MessageFields traced) {
        if (message.isFromLeader()) {
            boolean isHeartbeat = message.kind() == TraceMessage.HEARTBEAT;
            TraceAction action = isHeartbeat ? TraceAction.SEND_HEARTBEAT : TraceAction.SEND_APPEND_ENTRIES;
            events.add(new TraceEvent(action, node, message.map(), null, null, Map.of(), last.unknown(state)));
            return;
        }
        boolean isTraced = traced != null && message.map().equals(traced.map());
        // Skip a response of an older term: it is a duplicate of one that was sent before.
        if (message.isResponse() && !isTraced && message.term() == last.term()) {
            Map<String, Object> sent = message.common();
            sent.put("to", message.to());
            boolean isVote = message.kind() == TraceMessage.REQUEST_VOTE_RESPONSE;
            TraceAction handler = isVote ? TraceAction.HANDLE_REQUEST_VOTE : TraceAction.HANDLE_APPEND_ENTRIES;
            events.add(new TraceEvent(handler, node, null, sent, null, Map.of(), last.unknown(last.fields())));
        }
    }

    private boolean hasStoredChanged() {
        return tracesStored && log.stored() != lastStored;
    }
}
