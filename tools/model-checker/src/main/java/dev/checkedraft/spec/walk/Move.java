package dev.checkedraft.spec.walk;

import dev.checkedraft.spec.evaluation.State;
import dev.checkedraft.spec.evaluation.Step;
import dev.checkedraft.spec.result.TlaValue;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A request to take one action of Cluster.tla. ClusterWalk.tla defines the default arguments of each move.
 *
 * @param name an action, optionally followed by a word that selects other default arguments, as in {@code Crash open}
 * @param seed 0 for the default arguments; otherwise some are drawn at random
 */
record Move(String name, TlaValue server, TlaValue peer, int seed) {
    /** Converts the tuple {@code <<name, server, peer>>} to a move with the default arguments. */
    static Move of(TlaValue tuple) {
        List<TlaValue> parts = WalkModel.elements(tuple);
        return new Move(((TlaValue.Str) parts.get(0)).value(), parts.get(1), parts.get(2), 0);
    }

    /** The step that this move takes from a state; null if the move is disabled there. */
    @Nullable
    Step in(State state) {
        TlaValue usual = state.value("WalkArguments", new TlaValue.Str(name), server, peer);
        return state.step(name.split(" ", -1)[0], WalkModel.elements(usual), seed);
    }
}
