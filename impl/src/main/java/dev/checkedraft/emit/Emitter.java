package dev.checkedraft.emit;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Voters;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceMessage;
import dev.checkedraft.trace.TraceSink;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    private final ReportedState last;
    private long lastStored = 0;

    /** The last AppendEntries handled, for {@link #observed}; null if there was none. */
    private @Nullable MessageFields lastAppend = null;

    // The current step.
    private boolean open = false;
    private @Nullable MessageFields input = null;
    private @Nullable Map<String, Object> reported = null;
    private final List<PendingMessage> pending = new ArrayList<>();

    /** The term and vote persisted in this step; null if none. */
    private @Nullable TermAndVote persisted = null;

    /** The commit index persisted in this step; null if none. */
    private @Nullable Long persistedCommit = null;

    /** Unlike the core's HardState, this may have a vote in term 0: some Rafts store one when they ask for PreVotes. */
    private record TermAndVote(long currentTerm, @Nullable String votedFor) {}

    private record PendingMessage(MessageFields message, Runnable transmit) {
        boolean isResponse() {
            return message.kind() == TraceMessage.REQUEST_VOTE_RESPONSE
                    || message.kind() == TraceMessage.APPEND_ENTRIES_RESPONSE;
        }

        /** Whether a server in this state may send this message; always false for a response. */
        boolean maySendIn(Map<String, Object> state) {
            String role = ReportedState.role(state);
            boolean isSender = message.kind() == TraceMessage.REQUEST_VOTE
                    ? !role.equals("Follower")
                    : !isResponse() && role.equals("Leader");
            return isSender && isOfTerm(state);
        }

        private boolean isOfTerm(Map<String, Object> state) {
            return ReportedState.term(state) == message.term();
        }

        /** Whether a server could send this message before a step, but not after it. */
        boolean belongsBefore(Map<String, Object> before, Map<String, Object> after) {
            return isResponse() ? isOfTerm(before) && !isOfTerm(after) : maySendIn(before) && !maySendIn(after);
        }
    }

    /** Creates an emitter for a server that has never run, or starts from the header's {@code initial} state. */
    public Emitter(String node, TraceHeader header, TraceSink sink) {
        if (!header.servers().contains(node)) {
            throw new IllegalArgumentException(node + " is not among the header's servers " + header.servers());
        }
        this.node = node;
        this.sink = sink;
        tracesStored = header.observes().contains(TraceEvent.STORED);
        Map<String, Object> initial = header.initial().getOrDefault(node, Map.of());
        last = new ReportedState(node, header, initial);
        Object initialLog = initial.get(ReportedState.LOG);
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

    /**
     * Reports that the server installed a snapshot, whose last entry has this index and term. Log entries after that
     * index remain until they are {@link #truncated}.
     */
    public void installed(long index, long term) {
        log.install((int) index, term);
    }

    /** Reports the whole log, for a server that does not report its changes. Takes time linear in the log's length. */
    public void log(List<Entry> whole) {
        log.replaceWith(whole);
    }

    /** Reports that the whole log, as it is now, is on disk. */
    public void flushed() {
        log.flush();
    }

    /** Reports that this term and vote (null if none) are on disk. */
    public void persisted(long term, @Nullable String vote) {
        persisted = new TermAndVote(term, vote);
    }

    /** Reports that this term, vote (null if none) and commit index are on disk. */
    public void persisted(long term, @Nullable String vote, long commitIndex) {
        persisted(term, vote);
        persistedCommit = commitIndex;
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
        reported = ReportedState.normalize(fields);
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
        for (PendingMessage message : pending) {
            if (message.belongsBefore(before, after)) {
                addSend(events, message.message, before);
                addResponse(events, message, response);
            }
        }
        if (performed != null) {
            events.addAll(events(performed, response, after, log.length()));
        }
        for (PendingMessage message : pending) {
            if (!message.belongsBefore(before, after)) {
                addSend(events, message.message, after);
                addResponse(events, message, response);
            }
        }
        List<PendingMessage> toSend = List.copyOf(pending);
        close();
        write(events);
        toSend.forEach(message -> message.transmit.run());
    }

    /**
     * Reports a consistent snapshot of a multi-threaded server's complete state, between steps or in place of {@link
     * #state} and {@link #end}. The changes since the last event are split into the steps that lead there: a new term,
     * a vote, an election won, entries proposed, acknowledged and committed, the end of leadership. A former leader may
     * report its last {@code matchIndex}, which shows who held the entries that it committed last.
     *
     * <p>A request or heartbeat is sent only if the server has been candidate or leader of its term since the last
     * event. Otherwise it is dropped, as a network might do.
     */
    public void observed(StateFields fields) {
        if (!open) {
            begin();
        }
        MessageFields received = input;
        if (received != null && received.kind() == TraceMessage.APPEND_ENTRIES) {
            lastAppend = received;
        }
        StateSnapshot snapshot = new StateSnapshot(node, last, log, ReportedState.normalize(fields));
        List<TraceEvent> events = new ArrayList<>();
        List<PendingMessage> toSend = new ArrayList<>(
                pending.stream().filter(PendingMessage::isResponse).toList());
        MessageFields response = toSend.isEmpty() ? null : toSend.get(0).message;
        while (true) {
            StateSnapshot.Step step = snapshot.next(input, response, lastAppend);
            Map<String, Object> next = step == null ? Map.of() : step.after();
            for (PendingMessage message : List.copyOf(pending)) {
                if (message.maySendIn(last.fields()) && !message.maySendIn(next)) {
                    pending.remove(message);
                    toSend.add(message);
                    addSend(events, message.message, last.fields());
                }
            }
            if (step == null) {
                break;
            }
            MessageFields unhandled = input;
            input = step.message();
            boolean handlesInput = input != null && input == unhandled;
            MessageFields sent = handlesInput ? response : findVoteRequest(step);
            events.addAll(events(step.action(), sent, step.after(), step.logEnd()));
            input = handlesInput ? null : unhandled;
        }
        close();
        write(events);
        toSend.forEach(message -> message.transmit.run());
    }

    /** The RequestVote sent by a step that starts an election; null if there is none. */
    private @Nullable MessageFields findVoteRequest(StateSnapshot.Step step) {
        return step.action() != TraceAction.START_ELECTION
                ? null
                : pending.stream()
                        .filter(message -> message.maySendIn(step.after()))
                        .map(PendingMessage::message)
                        .findFirst()
                        .orElse(null);
    }

    private void close() {
        open = false;
        input = null;
        reported = null;
        persisted = null;
        persistedCommit = null;
        pending.clear();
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
            throw new IllegalArgumentException(action.label() + " is not an event of a read");
        }
        write(List.of(new TraceEvent(action, node, null, null, name, Map.of())));
    }

    /**
     * Reports a crash, during a step or between steps. Messages not yet sent are dropped. Whatever the step made
     * durable is traced as that step, without a response; the rest of its state is unknown.
     */
    public void crash() {
        MessageFields handled = input;
        TermAndVote hardState = persisted;
        long term = hardState == null ? last.term() : hardState.currentTerm();
        Object vote = hardState == null ? last.vote() : Optional.ofNullable(hardState.votedFor());
        boolean voted = term != last.term() || (vote != null && !vote.equals(last.vote()));
        Long commit = persistedCommit;
        boolean committed = commit != null && commit != last.commit();
        boolean stored = log.hasUntracedOnDisk();
        pending.clear();
        log.crash();
        if (open && (stored || voted || committed)) {
            TraceAction performed = null;
            if (handled != null) {
                performed = handlerOf(handled.kind());
            } else if (stored && last.role().equals("Leader")) {
                performed = TraceAction.PROPOSE;
            } else if (term == last.term() + 1) {
                // If the vote was not persisted, the Restart event is enough to report the term.
                performed = Optional.of(node).equals(vote) ? TraceAction.START_ELECTION : null;
            } else if (term != last.term()) {
                performed = TraceAction.HANDLE_REQUEST_VOTE;
            } else if (committed) {
                performed = TraceAction.ADVANCE_COMMIT_INDEX;
            }
            if (performed != null) {
                Map<String, Object> after = new LinkedHashMap<>();
                after.put(ReportedState.TERM, term);
                Optional.ofNullable(vote).ifPresent(known -> after.put(ReportedState.VOTE, known));
                Optional.ofNullable(commit).ifPresent(known -> after.put(ReportedState.COMMIT, known));
                if (stored && handled != null) {
                    // Conflicting entries may have been removed before the message's own entries were stored.
                    log.append(handled.entriesBeyond(log.length()));
                }
                write(events(performed, sentBy(performed), after, log.length()));
                log.crash();
            }
        }
        close();
    }

    /** Reports that the server has restarted with this state, and with the log that was on disk. */
    public void restarted(StateFields fields) {
        crash();
        write(List.of(event(TraceAction.RESTART, null, ReportedState.normalize(fields), log.length())));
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
            // A follower that fetches entries acknowledges them without an AppendEntries. A response of an older term
            // is a repeated one.
            MessageFields response = sentBy(TraceAction.HANDLE_APPEND_ENTRIES);
            return response != null && response.term() == last.term() ? TraceAction.HANDLE_APPEND_ENTRIES : null;
        }
        boolean sameTerm = ReportedState.term(after) == last.term();
        String was = last.role();
        String is = ReportedState.role(after);
        if (!sameTerm) {
            // An untraced message, such as a pre-vote, may have brought the newer term. Some RequestVote carries it
            // too.
            return is.equals("Follower") ? TraceAction.HANDLE_REQUEST_VOTE : TraceAction.START_ELECTION;
        } else if (!was.equals(is)) {
            return is.equals("Follower")
                    ? TraceAction.STEP_DOWN
                    : is.equals("Leader") ? TraceAction.LEAD : TraceAction.IGNORE;
        } else if (is.equals("Leader") && !log.isTraced()) {
            return TraceAction.PROPOSE;
        } else if (ReportedState.commit(after) != last.commit()) {
            return TraceAction.ADVANCE_COMMIT_INDEX;
        }
        // If no action explains the change, write an Ignore with the new state, and leave the verdict to the validator.
        return hasStoredChanged() && log.isTraced() && last.isTraced(after) ? TraceAction.FLUSH : TraceAction.IGNORE;
    }

    static TraceAction handlerOf(TraceMessage kind) {
        return switch (kind) {
            case REQUEST_VOTE -> TraceAction.HANDLE_REQUEST_VOTE;
            case REQUEST_VOTE_RESPONSE -> TraceAction.HANDLE_REQUEST_VOTE_RESPONSE;
            case APPEND_ENTRIES -> TraceAction.HANDLE_APPEND_ENTRIES;
            case APPEND_ENTRIES_RESPONSE -> TraceAction.HANDLE_APPEND_ENTRIES_RESPONSE;
            case HEARTBEAT -> TraceAction.HANDLE_HEARTBEAT;
        };
    }

    /**
     * The message that the action itself sends; null if there is none. If there are several responses, it is the last
     * one to the sender of the input: earlier ones respond to earlier messages.
     */
    private @Nullable MessageFields sentBy(TraceAction action) {
        MessageFields handled = input;
        MessageFields sent = null;
        for (PendingMessage pendingMessage : pending) {
            MessageFields message = pendingMessage.message;
            boolean isNext = sent == null
                    || (pendingMessage.isResponse()
                            && handled != null
                            && message.to().equals(handled.from()));
            if (message.kind() == action.sends() && isNext) {
                sent = message;
            }
        }
        return sent;
    }

    /** The events of an action: one, or one for each entry proposed, the last of which has the state. */
    private List<TraceEvent> events(
            TraceAction performed, @Nullable MessageFields sent, Map<String, Object> after, int logEnd) {
        List<TraceEvent> events = new ArrayList<>();
        if ((performed != TraceAction.PROPOSE && performed != TraceAction.CHANGE_VOTERS)
                || log.tracedLength() >= logEnd) {
            events.add(event(performed, sent, after, logEnd));
            return events;
        }
        for (int index = log.tracedLength() + 1; index < logEnd; index++) {
            Object change = log.takeChange(index);
            Map<String, Object> state = change == null ? Map.of() : Map.of(ReportedState.LOG, change);
            events.add(proposal(log.at(index), state, Set.of()));
        }
        TraceEvent whole = event(performed, null, after, logEnd);
        events.add(proposal(log.at(logEnd), whole.state(), whole.unknown()));
        return events;
    }

    private TraceEvent proposal(Entry entry, Map<String, Object> state, Set<String> unknown) {
        Voters voters = entry.voters();
        return voters == null
                ? new TraceEvent(TraceAction.PROPOSE, node, null, null, entry.value(), state, unknown)
                : new TraceEvent(TraceAction.CHANGE_VOTERS, node, null, null, null, voters, state, unknown);
    }

    private TraceEvent event(TraceAction action, @Nullable MessageFields sent, Map<String, Object> after, int logEnd) {
        Map<String, Object> state = last.changes(after);
        Object change = log.takeChange(logEnd);
        if (change != null) {
            state.put(ReportedState.LOG, change);
        }
        if (hasStoredChanged()) {
            lastStored = log.stored();
            state.put(TraceEvent.STORED, lastStored);
        }
        last.record(after);
        MessageFields handled = input;
        boolean includesMessage = handled != null
                && (action == TraceAction.IGNORE || (action.told() == handled.kind() && !action.isSend()));
        Map<String, Object> msg = includesMessage && handled != null ? handled.map() : null;
        Map<String, Object> common = sent == null ? null : sent.common();
        return new TraceEvent(action, node, msg, common, null, state, last.unknown(after));
    }

    /** Adds the event of a message that a leader sends on its own. */
    private void addSend(List<TraceEvent> events, MessageFields message, Map<String, Object> after) {
        TraceAction action = message.kind() == TraceMessage.APPEND_ENTRIES
                ? TraceAction.SEND_APPEND_ENTRIES
                : message.kind() == TraceMessage.HEARTBEAT ? TraceAction.SEND_HEARTBEAT : null;
        if (action != null) {
            events.add(new TraceEvent(action, node, message.map(), null, null, Map.of(), last.unknown(after)));
        }
    }

    /**
     * Adds an event for a response to an earlier message.
     *
     * @param traced the response that the step's own event contains; null if it contains none
     */
    private void addResponse(List<TraceEvent> events, PendingMessage pendingMessage, @Nullable MessageFields traced) {
        MessageFields response = pendingMessage.message;
        boolean isTraced = traced != null && response.map().equals(traced.map());
        // A response of an older term repeats one that was sent before.
        if (pendingMessage.isResponse() && !isTraced && pendingMessage.isOfTerm(last.fields())) {
            Map<String, Object> sent = response.common();
            sent.put("to", response.to());
            TraceAction handler = response.kind() == TraceMessage.REQUEST_VOTE_RESPONSE
                    ? TraceAction.HANDLE_REQUEST_VOTE
                    : TraceAction.HANDLE_APPEND_ENTRIES;
            events.add(new TraceEvent(handler, node, null, sent, null, Map.of(), last.unknown(last.fields())));
        }
    }

    private boolean hasStoredChanged() {
        return tracesStored && log.stored() != lastStored;
    }
}
