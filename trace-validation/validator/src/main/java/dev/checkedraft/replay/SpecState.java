package dev.checkedraft.replay;

import dev.checkedraft.replay.messages.UnloggedSends;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.ServerState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;

/**
 * A state of the spec that explains the events so far.
 *
 * @param vars the servers' variables; {@code messages} and {@code event} are empty
 * @param onlyHere the messages that have been sent in this state, but not in every state of the frontier
 * @param leaderships past leaders' states, from which {@link UnloggedSends} infers what they may have sent
 * @param guesses what the witness search has left open or assumed; not compared
 */
public record SpecState(
        TLCState vars,
        Set<PackedMessage> onlyHere,
        Map<UnloggedSends.Leadership, TLCState> leaderships,
        Guesses guesses) {
    /** A state of a replay that keeps all states. */
    public SpecState(TLCState vars, Set<PackedMessage> onlyHere, Map<UnloggedSends.Leadership, TLCState> leaderships) {
        this(vars, onlyHere, leaderships, Guesses.NONE);
    }

    /** Applies a change to the variables of each state. */
    static List<SpecState> map(List<SpecState> states, UnaryOperator<TLCState> change) {
        return states.stream()
                .map(state -> new SpecState(change.apply(state.vars), state.onlyHere, state.leaderships, state.guesses))
                .toList();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SpecState s
                && onlyHere.equals(s.onlyHere)
                && vars.equals(s.vars)
                && leaderships.equals(s.leaderships);
    }

    @Override
    public int hashCode() {
        int ofPast =
                leaderships.values().stream().mapToInt(ServerState::hashOfAll).sum();
        return Objects.hash(onlyHere, ServerState.hashOfAll(vars), ofPast);
    }
}
