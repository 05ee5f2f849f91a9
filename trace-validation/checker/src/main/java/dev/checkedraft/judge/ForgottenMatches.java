package dev.checkedraft.judge;

import dev.checkedraft.tlc.EventValues;
import dev.checkedraft.tlc.SpecEvaluator;
import dev.checkedraft.tlc.Variables;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.Value;

/**
 * Applies ForgetMatch of {@code AnyRaft.tla} when an event reports a lower {@code matchIndex} than before: the leader
 * must have forgotten the higher one first. The reply that an event handles never lowers its sender's {@code
 * matchIndex}.
 */
final class ForgottenMatches {
    private ForgottenMatches() {}

    /** The state before an event, with every {@code matchIndex} lowered that the event reports as lower. */
    static TLCState apply(EventValues values, SpecEvaluator spec, TLCState before, @Nullable RecordValue message) {
        // A server that steps down resets matchIndex anyway.
        if (!(values.event.state().get("matchIndex") instanceof Map<?, ?> reported)
                || reported.isEmpty()
                || !"Leader".equals(values.event.state().getOrDefault("role", "Leader"))
                || !Variables.leads(before, values.node)) {
            return before;
        }
        Value matches = Variables.valueAt(before, "matchIndex", values.node);
        TLCState state = before;
        for (Map.Entry<?, ?> entry : reported.entrySet()) {
            Value server = spec.cluster().name(String.valueOf(entry.getKey()));
            if (entry.getValue() instanceof Long index
                    && index < ((IntValue) Variables.at(matches, server)).val
                    && (message == null || !Variables.field(message, "from").equals(server))) {
                TLCState after = spec.anyRaftStep(
                        "ForgetMatch", state, null, values.node, server, IntValue.gen(index.intValue()));
                state = after == null ? state : after;
            }
        }
        return state;
    }
}
