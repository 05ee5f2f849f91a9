package dev.checkedraft.replay;

import dev.checkedraft.replay.messages.UnloggedSends;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.Variables;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;

/**
 * A state of the spec that explains the events so far.
 *
 * @param vars the servers' variables; {@code messages} and {@code event} are empty
 * @param onlyHere the messages that have been sent in this state, but not in every state of the frontier
 * @param leaderships past leaders' states, from which {@link UnloggedSends} infers what they may have sent
 */
public record SpecState(
        TLCState vars, Set<PackedMessage> onlyHere, Map<UnloggedSends.Leadership, TLCState> leaderships) {
    /** Applies a change to the variables of each state. */
    static List<SpecState> map(List<SpecState> states, UnaryOperator<TLCState> change) {
        return states.stream()
                .map(state -> new SpecState(change.apply(state.vars), state.onlyHere, state.leaderships))
                .toList();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SpecState s
                && onlyHere.equals(s.onlyHere)
                && vars.equals(s.vars)
                && leaderships.equals(s.leaderships);
    }

    /** Hashes the variables that are most likely to differ. Logs are excluded because of their length. */
    @Override
    public int hashCode() {
        int hash = onlyHere.hashCode();
        for (String variable : new String[] {"currentTerm", "votedFor", "role", "commitIndex"}) {
            Value function = Variables.value(vars, variable);
            if (function instanceof FcnRcdValue f) {
                for (Value value : f.values) {
                    hash = 31 * hash
                            + (value instanceof IntValue n
                                    ? n.val
                                    : value instanceof StringValue s ? s.val.getTok() : 0);
                }
            }
        }
        return hash;
    }
}
