package dev.checkedraft.explore;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.tlc.Agreement;
import dev.checkedraft.tlc.EventValues;
import dev.checkedraft.tlc.PackedMessage;
import dev.checkedraft.tlc.SpecEvaluator;
import dev.checkedraft.tlc.TlcValues;
import dev.checkedraft.tlc.Variables;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.tool.impl.ReplayTool;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueExcept;
import util.UniqueString;

/**
 * Checks single steps of a server against the spec, from any state. The rest of the cluster is not needed, because a
 * step reads and changes only the server's own variables, handles one message, and adds the messages it sends.
 */
final class StepReplay {
    private final SpecEvaluator spec;
    private final TlcValues cluster;

    StepReplay(SpecEvaluator spec) {
        this.spec = spec;
        cluster = spec.cluster();
    }

    /**
     * Checks whether a step is a step of the spec.
     *
     * @param before the server's complete state before it, as in {@link TraceEvent#state()}, with the log from index 1
     * @param event the step, with its complete message and the server's complete state after it
     * @return null if it is; otherwise the number of steps that the spec has for the event, and the first field that
     *     differs
     */
    @Nullable
    String mismatch(Map<String, Object> before, TraceEvent event) {
        TLCState bound = bind(before, event);
        if (!spec.isFixed()) {
            return isStep(bound, event)
                    ? null
                    : "the spec does not allow this " + event.action().label() + " in this state";
        }
        if (!spec.stepsByTlc(bound).isEmpty()) {
            return null;
        }
        List<TLCState> allowed = spec.enumeratedSteps(event.action().label(), bound);
        return allowed.isEmpty()
                ? "the spec does not allow " + event.action().label() + " in this state"
                : "the spec's " + event.action().label() + " leads to another state: " + allowed.get(0);
    }

    /**
     * Checks a step of a cluster whose voters may change. RaftTrace.tla does not have these, so it is compared like an
     * event.
     */
    private boolean isStep(TLCState before, TraceEvent event) {
        EventValues values = new EventValues(event, cluster);
        SetEnumValue messages = Variables.messages(before);
        RecordValue handled = messages.size() == 0 ? null : (RecordValue) messages.elems.elementAt(0);
        Agreement agreement = new Agreement(cluster, Set.of());
        for (TLCState after : spec.steps(
                values, before, handled, new ReplayTool.Visits(spec.branches().size()))) {
            List<PackedMessage> sent = new ArrayList<>();
            SetEnumValue all = Variables.messages(after);
            for (int k = 0; k < all.elems.size(); k++) {
                RecordValue message = (RecordValue) all.elems.elementAt(k);
                if (handled == null || !message.equals(handled)) {
                    sent.add(cluster.packet(message));
                }
            }
            if (agreement.holds(values, before, after, sent)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the event's action is enabled in the spec, whatever its result. */
    boolean isEnabled(Map<String, Object> before, TraceEvent event) {
        return !spec.enumeratedSteps(event.action().label(), bind(before, event))
                .isEmpty();
    }

    private TLCState bind(Map<String, Object> before, TraceEvent event) {
        Value messages = SetEnumValue.EmptySet;
        Map<String, Object> msg = event.msg();
        TraceMessage kind = msg == null ? null : TraceMessage.named(String.valueOf(msg.get("type")));
        if (kind != null && !event.action().is(Action.SEND_APPEND_ENTRIES)) {
            PackedMessage packet = cluster.pattern(PackedMessage.Kind.of(kind), msg);
            messages = new SetEnumValue(new Value[] {cluster.message(packet)}, true);
        }
        return Variables.bind(
                stateOf(event.node(), before), cluster.event(event, cluster.observes(Set.of()), true), messages);
    }

    private TLCState stateOf(String node, Map<String, Object> fields) {
        TLCState state = spec.initial().copy();
        TraceEvent restart = new TraceEvent(Action.RESTART, node, null, null, null, fields);
        Value reported = Variables.at(cluster.event(restart, cluster.observes(Set.of()), false), "state");
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            String name = field.getKey();
            Value all = Variables.value(state, name);
            Value value = Variables.at(reported, name);
            if (field.getValue() instanceof LogChange) {
                value = Variables.at(value, "entries");
            } else if (field.getValue() instanceof Map<?, ?> indexes) {
                Value row = Variables.at(all, node);
                for (Object peer : indexes.keySet()) {
                    row = with(row, String.valueOf(peer), Variables.at(value, String.valueOf(peer)));
                }
                value = row;
            }
            state.bind(UniqueString.uniqueStringOf(name), with(all, node, value));
        }
        return state;
    }

    private static Value with(Value function, String argument, Value value) {
        return function.takeExcept(new ValueExcept(new Value[] {new StringValue(argument)}, value));
    }
}
