package dev.checkedraft.spec.variant.search;

import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import tlc2.tool.TLCState;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Classifies the persistent state that a server loses in a restart, so that the {@link Archive} can prefer rare losses.
 * A safe variant often loses state, but seldom state that the server has already reported, and seldom half of a write.
 *
 * <p>A variable counts as persistent once a restart has left it with other than its initial value.
 */
final class Losses {
    /** One way in which a restart lost the value of a variable. A variable is given by its position in the spec. */
    sealed interface Loss {}

    /** The server had sent a message of this {@linkplain Envelope#kind kind} while it held the lost value. */
    record Reported(int variable, int message) implements Loss {}

    /** The variable went back to a value that it had in the term in which the server restarts. */
    record RolledBack(int variable) implements Loss {}

    /**
     * The variable has a value from another term, or one that it never had. For example, a restart between writing a
     * term and its vote can revive an old vote.
     *
     * @param isServer whether the value names a server
     * @param isRivalBehind whether the value names another server, which lacks a committed entry
     */
    record Torn(int variable, boolean isServer, boolean isRivalBehind) implements Loss {}

    private final BitSet persistent = new BitSet();

    /** The losses of the server that restarts in the last step of a run. */
    Set<Loss> of(Run restart, Value server) {
        Set<Loss> losses = new LinkedHashSet<>();
        List<UniqueString> variables = restart.step.spec.ownVariables;
        TLCState initial = restart.notes.idle().orElse(null);
        int position = restart.position(server);
        for (int k = 0; initial != null && k < variables.size(); k++) {
            Value restored = Values.valueAt(restart.state, variables.get(k), position);
            if (restored != null && !holds(initial, variables.get(k), position, restored)) {
                persistent.set(k);
            }
            if (restored != null
                    && persistent.get(k)
                    && !holds(restart.before(), variables.get(k), position, restored)) {
                classify(restart, server, k, restored, losses);
            }
        }
        return losses;
    }

    /** Adds the losses of one variable, from the steps since the variable last had the restored value. */
    private static void classify(Run restart, Value server, int variable, Value restored, Set<Loss> losses) {
        UniqueString name = restart.step.spec.ownVariables.get(variable);
        int position = restart.position(server);
        int term = restart.outline().server(server).term();
        Run at = restart.parent;
        for (; at != null && !holds(at.state, name, position, restored); at = at.parent) {
            // A message of an earlier term was only waiting in a queue, and does not report the lost value.
            int earliestTerm = Math.max(term, at.outline().server(server).term());
            for (Envelope message : at.sent) {
                if (message.term() >= earliestTerm && restart.position(message.from()) == position) {
                    losses.add(new Reported(variable, message.kind()));
                }
            }
        }
        if (at != null && at.outline().server(server).term() == term) {
            losses.add(new RolledBack(variable));
        } else {
            int named = restart.position(restored);
            boolean isBehind = restart.outline().server(restored).isBehind();
            losses.add(new Torn(variable, named >= 0, named != position && isBehind));
        }
    }

    private static boolean holds(TLCState state, UniqueString variable, int position, Value value) {
        Value actual = Values.valueAt(state, variable, position);
        return actual != null && Values.same(actual, value);
    }
}
