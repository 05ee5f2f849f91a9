package dev.checkedraft.spec.variant.search;

import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.SemanticNode;
import tlc2.value.impl.Value;

/**
 * The parts of a step that the caller decides in advance. {@link Sampler} chooses the rest at random.
 *
 * @param message the message that the disjunct receives; null for any
 * @param servers the preferred servers: the first for the step's first choice, and any of the others for later choices
 * @param replayed values for the step's first choices, usually those of an earlier step
 */
record Move(Disjunct disjunct, @Nullable Value message, List<Value> servers, List<Solver.Choice> replayed) {
    static final Move ANY = new Move(Disjunct.WHOLE, null, List.of(), List.of());

    /** The value for the step's choice at this position; null if the choice is random. */
    @Nullable
    Value given(int position, SemanticNode site) {
        if (position < replayed.size() && replayed.get(position).site().equals(site)) {
            return replayed.get(position).value();
        }
        return message != null && Objects.equals(site, disjunct.receiver()) ? message : null;
    }

    /** Returns only a preferred server if the witnesses include it, and otherwise all witnesses. */
    List<Value> narrow(int position, List<Value> witnesses, Random random) {
        if (servers.size() > Math.min(position, 1)) {
            Value server = servers.get(position == 0 ? 0 : 1 + random.nextInt(servers.size() - 1));
            if (Values.hasSame(witnesses, server)) {
                return List.of(server);
            }
        }
        return witnesses;
    }
}
