package dev.checkedraft.replay.tlc;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.ReportedEvent;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;

/**
 * The contents of an event as TLC values. They depend only on the event and on the servers' names, so any thread can
 * create them.
 */
public final class EventValues {
    private static final int COMMIT_INDEX = TraceEvent.STATE_FIELDS.indexOf("commitIndex");

    public final TraceEvent event;
    public final Value node;
    public final int nodeIndex;

    /** The known fields of the message handled; null if the event handles none. */
    public final @Nullable PackedMessage handled;

    /** The message handled, as a record of the spec; null if it is not completely known. */
    public final @Nullable RecordValue handledRecord;

    /** The known fields common to all messages sent; null if the trace does not contain any. */
    public final @Nullable PackedMessage sent;

    /** The only message sent; null if there are several or it is not completely known. */
    public final @Nullable PackedMessage completeSent;

    /** The arguments of SendAppendEntries if the event determines them; otherwise null. */
    final Value @Nullable [] sendArguments;

    /**
     * The value proposed; null if the event is not a Propose, or if the value is that of a no-op, which clients cannot
     * propose.
     */
    public final @Nullable Value proposed;

    /**
     * The value of RaftTrace.tla's variable {@code event}. Only a Propose or SendAppendEntries whose arguments the spec
     * must enumerate needs it; other events have {@link Variables#NO_EVENT}.
     */
    final Value value;

    /** The state fields, indexed as in {@link TraceEvent#STATE_FIELDS}; null if not reported. */
    public final @Nullable Value[] state;

    /** The highest commit index that the server can have after this event, given what it reports later. */
    public final int mostCommit;

    public EventValues(TraceEvent event, TlcValues cluster) {
        this.event = event;
        nodeIndex = cluster.indexOf(event.node());
        node = cluster.name(event.node());
        PackedMessage.Kind kind = handledBy(event);
        handled = kind == null ? null : cluster.pattern(kind, event.msg()).to(nodeIndex);
        sent = sentBy(event, cluster);

        handledRecord = handled != null && handled.isComplete() ? cluster.message(handled) : null;
        PackedMessage message =
                sent == null || handled == null ? sent : sent.between(nodeIndex, handled.get(PackedMessage.FROM));
        completeSent = message != null && message.isComplete() ? message : null;
        boolean isSend = event.action().is(Action.SEND_APPEND_ENTRIES);
        sendArguments = isSend && sent != null && sent.isOneSlice() ? cluster.sendArguments(node, sent) : null;
        String proposedText = event.value();
        proposed = proposedText == null || proposedText.equals(Entry.NO_OP) ? null : Entries.text(proposedText);
        boolean takesArguments = isSend || event.action().is(Action.PROPOSE);
        boolean lacksArguments = takesArguments && sendArguments == null && proposed == null;
        value = lacksArguments ? cluster.event(event, SetEnumValue.EmptySet, true) : Variables.NO_EVENT;

        state = cluster.state(event.state());
        mostCommit = Integer.MAX_VALUE;
    }

    private EventValues(EventValues event, int mostCommit) {
        this.event = event.event;
        node = event.node;
        nodeIndex = event.nodeIndex;
        handled = event.handled;
        handledRecord = event.handledRecord;
        completeSent = event.completeSent;
        sendArguments = event.sendArguments;
        sent = event.sent;
        proposed = event.proposed;
        value = event.value;
        state = event.state;
        this.mostCommit = mostCommit;
    }

    private static @Nullable PackedMessage sentBy(TraceEvent event, TlcValues cluster) {
        ReportedEvent reported = new ReportedEvent(event);
        TraceMessage kind = reported.outgoingKind();
        Map<String, Object> fields = reported.outgoingFields();
        // A send event shows that a message was sent, even without its fields.
        boolean isShown = fields != null || event.action().isSend();
        return kind != null && isShown ? cluster.pattern(PackedMessage.Kind.of(kind), fields) : null;
    }

    /** The event's fields as Java values. */
    public ReportedEvent reported() {
        return new ReportedEvent(event);
    }

    /** A copy for which the commit index after the event is at most {@code index}. */
    public EventValues committingAtMost(int index) {
        return new EventValues(this, index);
    }

    /** A copy that reports only these fields of the server's state. */
    public EventValues reporting(Map<String, Object> fields, TlcValues cluster) {
        return new EventValues(reported().with(event.msg(), fields), cluster).committingAtMost(mostCommit);
    }

    /** A copy that says nothing about a state field, or about a field of its response such as {@code sent.term}. */
    public EventValues without(String field, TlcValues cluster) {
        Map<String, Object> fields = new HashMap<>(event.state());
        Map<String, Object> response = event.sent();
        Map<String, Object> sentFields = response == null ? null : new HashMap<>(response);
        Set<String> unknown = new HashSet<>(event.unknown());
        if (field.startsWith("sent.") && sentFields != null) {
            sentFields.remove(field.substring("sent.".length()));
        } else {
            fields.remove(field);
            unknown.add(field);
        }
        TraceEvent without = new TraceEvent(
                event.action(), event.node(), event.msg(), sentFields, event.value(), event.voters(), fields, unknown);
        return new EventValues(without, cluster);
    }

    /** Whether the event's action handles a message, but the event omits {@code msg}. The server may have acted on its own. */
    public boolean mayHandleNoMessage() {
        return handled != null && event.msg() == null;
    }

    /** The length of the server's log after the event; null if the event does not report it. */
    public @Nullable Integer logLength() {
        LogSize size = reported().state().logSize();
        return size == null ? null : Integer.valueOf((int) size.length());
    }

    /** Whether only a leader can take the event's action. */
    public boolean isOfLeader() {
        return switch (event.action()) {
            case PROPOSE, CHANGE_VOTERS, SEND_APPEND_ENTRIES, SEND_HEARTBEAT, ADVANCE_COMMIT_INDEX -> true;
            default -> false;
        };
    }

    public boolean reportsCommit() {
        return state[COMMIT_INDEX] != null;
    }

    /**
     * Whether the event reports enough to identify what it sent: {@code success} and {@code matchIndex} of an append
     * response, or the receiver, slice and commit index of an AppendEntries. True for other actions.
     */
    public boolean determinesSentMessages() {
        PackedMessage response = sent;
        return switch (event.action()) {
            case HANDLE_APPEND_ENTRIES, HANDLE_HEARTBEAT ->
                response != null
                        && response.get(PackedMessage.FLAG) != PackedMessage.UNKNOWN
                        && response.get(PackedMessage.MATCH_INDEX) != PackedMessage.UNKNOWN;
            default -> !isAmbiguousSend();
        };
    }

    /** Whether this is a SendAppendEntries that reports too few fields to determine its message. */
    public boolean isAmbiguousSend() {
        return event.action().is(Action.SEND_APPEND_ENTRIES) && sendArguments == null;
    }

    /** The kind of message that an event handles; null if none. */
    private static PackedMessage.@Nullable Kind handledBy(TraceEvent event) {
        Map<String, Object> msg = event.msg();
        TraceMessage kind = event.action() == TraceAction.IGNORE && msg != null
                ? TraceMessage.named(String.valueOf(msg.get("type")))
                : event.action().told();
        return kind == null || event.action().isSend() ? null : PackedMessage.Kind.of(kind);
    }

    /** The kind of message that an action of Raft.tla handles; null if none. */
    public static PackedMessage.@Nullable Kind handledBy(Action action) {
        MessageKind handles = action.handles();
        return handles == null ? null : PackedMessage.Kind.of(TraceMessage.of(handles));
    }
}
