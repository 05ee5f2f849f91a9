package dev.checkedraft.replay.anyraft;

import dev.checkedraft.replay.tlc.Agreement;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.Value;

/**
 * The input to a search for steps: an event, one spec state before it, and the message that it is assumed to handle.
 *
 * @param message the handled message; null if the event handles none
 */
public record StepQuery(
        SpecEvaluator spec,
        Agreement agreement,
        EventValues values,
        TLCState before,
        @Nullable RecordValue message,
        SentMessages sent) {
    /** Determines the messages that a step sent. */
    public interface SentMessages {
        List<PackedMessage> of(TLCState after, @Nullable RecordValue handled);
    }

    /** The same event in another state, or with another message. */
    StepQuery with(TLCState state, @Nullable RecordValue handled) {
        return new StepQuery(spec, agreement, values, state, handled, sent);
    }

    /** The value of a state field after the event; null if the event does not determine it. */
    @Nullable
    Value known(String field) {
        return agreement.known(values, before, field);
    }

    /** Whether the event shows that a state field has this value after the event. */
    boolean isKnownAs(String field, Value value) {
        Value known = known(field);
        return known != null && known.equals(value);
    }

    /** The server's term before the event. */
    int term() {
        return Variables.term(before, values.node);
    }

    /** The server's commit index before the event. */
    int commitIndex() {
        return Variables.commitIndex(before, values.node);
    }

    /** The length of the server's log before the event. */
    int logLength() {
        return LogValue.length(Variables.log(before, values.node));
    }

    /** The handled message. Call this only for an event that is known to handle one. */
    RecordValue handled() {
        if (message == null) {
            throw new IllegalStateException(values.event.action().label() + " handles a message");
        }
        return message;
    }

    /** An integer field of the handled message, such as its term. */
    int field(String name) {
        return ((IntValue) Variables.field(handled(), name)).val;
    }

    /** The state after an action of AnyRaft.tla; null if the action is not enabled, or {@code from} is null. */
    @Nullable
    TLCState step(String action, @Nullable TLCState from, Value... arguments) {
        return from == null ? null : spec.anyRaftStep(action, from, message, arguments);
    }

    /**
     * The state after flushing the server's log up to an index; null if that is impossible, or {@code state} is null.
     */
    @Nullable
    TLCState flushed(@Nullable TLCState state, int index) {
        return state == null ? null : DiskVariables.flushed(spec, state, values.node, index);
    }

    /** The state, flushed up to the event's reported {@code stored}. */
    TLCState withReportedFlush(TLCState state) {
        return DiskVariables.withReportedFlush(spec, values, state);
    }

    /** Whether a step to this state, in which these messages were sent, agrees with everything the event reports. */
    boolean agrees(TLCState after, List<PackedMessage> messages) {
        return agreement.holds(values, before, after, messages)
                && agreement.storedHolds(values, before, after)
                && agreement.votersHold(spec, values, before, after);
    }

    /** The step that ends in this state, if it agrees with everything that the event reports; otherwise null. */
    @Nullable
    AnyStep agreeing(TLCState end) {
        List<PackedMessage> messages = sent.of(end, message);
        TLCState after = withReportedFlush(end);
        return agrees(after, messages) ? new AnyStep(Variables.unbind(after), messages) : null;
    }
}
