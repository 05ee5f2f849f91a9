package dev.checkedraft.spec.walk;

import dev.checkedraft.spec.evaluation.State;
import dev.checkedraft.spec.evaluation.Step;
import dev.checkedraft.spec.result.TlaValue;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A move of ClusterWalk.tla.
 *
 * @param name an action, and optionally a word that selects other usual arguments
 * @param seed 0 for the usual arguments; otherwise some are drawn at random
 */
record Move(String name, TlaValue server, TlaValue peer, int seed) {
    /** The move {@code <<name, server, peer>>}, with its usual arguments. */
    static Move of(TlaValue tuple) {
        List<TlaValue> parts = WalkModel.elements(tuple);
        return new Move(((TlaValue.Str) parts.get(0)).value(), parts.get(1), parts.get(2), 0);
    }

    /** The step that this move is in a state; null if it is disabled there. */
    @Nullable
    Step in(State state) {
        TlaValue usual = state.value("WalkArguments", new TlaValue.Str(name), server, peer);
        return state.step(name.split(" ", -1)[0], WalkModel.elements(usual), seed);
    }
}
