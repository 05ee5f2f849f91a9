package dev.checkedraft.replay.anyraft;

import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.ReportedState;
import java.util.Map;
import java.util.function.Predicate;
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
public final class ForgottenMatches {
    private ForgottenMatches() {}

    /**
     * The state before an event, after ForgetMatch has lowered each {@code matchIndex} that the event reports as lower.
     * The sender of the handled message is left out.
     */
    static TLCState apply(EventValues values, SpecEvaluator spec, TLCState before, @Nullable RecordValue message) {
        ReportedState reported = values.reported().state();
        // A server that steps down resets matchIndex anyway.
        return reported.role().isEmpty() || reported.leads()
                ? lower(
                        values,
                        spec,
                        before,
                        server -> message == null
                                || !Variables.field(message, "from").equals(server))
                : before;
    }

    /**
     * The state after ForgetMatch has lowered the {@code matchIndex} of the given servers, where the event reports a
     * lower value.
     */
    public static TLCState lower(EventValues values, SpecEvaluator spec, TLCState before, Predicate<Value> servers) {
        TLCState state = before;
        for (Map.Entry<String, Long> entry :
                values.reported().state().matchIndex().entrySet()) {
            Value server = spec.cluster().name(entry.getKey());
            int index = entry.getValue().intValue();
            if (index < Variables.matchIndex(before, values.node, server) && servers.test(server)) {
                TLCState after = spec.anyRaftStep("ForgetMatch", state, null, values.node, server, IntValue.gen(index));
                state = after == null ? state : Variables.unbind(after);
            }
        }
        return state;
    }
}
