package dev.checkedraft.report.tlaexport;

import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;

/**
 * A behavior of Raft.tla that explains a trace, found by evaluating the unmodified RaftTrace.tla event by event. Its
 * states share memory, so that they take little more than the trace.
 */
public final class Behavior {
    /** The maximum number of states that may explain a prefix of the trace. */
    private static final int MAX_STATES = 10_000;

    /** A linked list of the messages sent in the behavior, the last one first. */
    private record SentMessages(
            PackedMessage message, @Nullable SentMessages before) {}

    /**
     * A state that explains the events so far.
     *
     * @param vars the servers' variables
     * @param sent the variable {@code messages}
     * @param hash a hash of {@code sent}, independent of its order
     */
    private record ExplainingState(
            TLCState vars,
            @Nullable SentMessages sent,
            long hash,
            @Nullable ExplainingState before) {
        ExplainingState then(TLCState after, List<PackedMessage> messages) {
            SentMessages all = sent;
            long sum = hash;
            for (PackedMessage message : messages) {
                if (!has(message)) {
                    all = new SentMessages(message, all);
                    sum += message.contentHash();
                }
            }
            return new ExplainingState(Variables.unbind(after), all, sum, this);
        }

        private boolean has(PackedMessage message) {
            for (SentMessages each = sent; each != null; each = each.before) {
                if (each.message.equals(message)) {
                    return true;
                }
            }
            return false;
        }

        /** Compares the variables and the hash of the sent messages, and ignores how the state was reached. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof ExplainingState reached && hash == reached.hash && vars.equals(reached.vars);
        }

        @Override
        public int hashCode() {
            return Long.hashCode(hash);
        }
    }

    final TraceModule trace;
    final TlcValues cluster;
    private final List<ExplainingState> steps = new ArrayList<>();
    private final TlcVerdict verdict;

    /** Searches for a behavior that explains a trace to its end. */
    public Behavior(TraceModule trace) {
        SpecEvaluator spec = SpecEvaluator.of(trace.header().servers());
        this.trace = trace;
        cluster = spec.cluster();
        verdict = search(trace, spec, steps);
    }

    /** Adds the states of a behavior to {@code steps}, if there is one. */
    private static TlcVerdict search(TraceModule trace, SpecEvaluator spec, List<ExplainingState> steps) {
        TlcValues cluster = spec.cluster();
        Value observes = cluster.observes(trace.header().observes());
        TLCState initial = Variables.unbind(spec.initial().copy());
        Set<ExplainingState> frontier = Set.of(new ExplainingState(initial, null, 0, null));
        for (int k = 0; k < trace.events().size(); k++) {
            TraceEvent event = trace.events().get(k);
            Value value = cluster.event(event, observes, true);
            PackedMessage handled = new EventValues(event, cluster).handled;
            Set<ExplainingState> next = new LinkedHashSet<>();
            for (ExplainingState before : frontier) {
                TLCState bound = Variables.bind(before.vars, value, candidates(before, handled, cluster));
                for (TLCState after : spec.stepsByTlc(bound)) {
                    next.add(before.then(after, cluster.packets(after)));
                }
                if (next.size() > MAX_STATES) {
                    return new TlcVerdict.NoVerdict("more than " + MAX_STATES
                            + " spec states are consistent with event " + (k + 1) + ": the trace has too few fields");
                }
            }
            if (next.isEmpty()) {
                return trace.noStep(k + 1);
            }
            frontier = next;
        }
        for (ExplainingState each = frontier.iterator().next(); each != null; each = each.before) {
            steps.add(each);
        }
        Collections.reverse(steps);
        return new TlcVerdict.Explained(trace.events().size());
    }

    /** The sent messages that agree with the reported fields of a handled message. */
    private static SetEnumValue candidates(ExplainingState before, @Nullable PackedMessage handled, TlcValues cluster) {
        List<Value> messages = new ArrayList<>();
        for (SentMessages each = before.sent; handled != null && each != null; each = each.before) {
            if (each.message.agreesWith(handled)) {
                messages.add(cluster.message(each.message));
            }
        }
        return new SetEnumValue(messages.toArray(Value[]::new), false);
    }

    public TlcVerdict verdict() {
        return verdict;
    }

    /** The number of states, including the initial one; 0 if no behavior explains the trace. */
    int size() {
        return steps.size();
    }

    /** The value of a variable for a server, in the state after the given number of events. */
    Value value(int events, String variable, String server) {
        return Variables.valueAt(steps.get(events).vars, variable, cluster.name(server));
    }

    /** The messages sent in the given number of events, the last one first. */
    List<PackedMessage> messages(int events) {
        List<PackedMessage> messages = new ArrayList<>();
        for (SentMessages each = steps.get(events).sent; each != null; each = each.before) {
            messages.add(each.message);
        }
        return messages;
    }
}
