package dev.checkedraft.replay.anyraft;

import dev.checkedraft.replay.tlc.Variables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tlc2.tool.TLCState;
import tlc2.value.impl.Value;

/**
 * For each server, its last state in each recent term or role that it has since left. {@link RareSteps} uses these
 * states to explain a message that the server produced back then, but that is sent or handled much later. Immutable.
 */
public final class EarlierStates {
    public static final EarlierStates NONE = new EarlierStates(Map.of());

    /** The number of states to keep for each server as leader, and again for its other roles together. */
    public static final int MAX_STATES = 64;

    /** Each server's earlier states, most recent first. */
    private final Map<Value, List<TLCState>> states;

    private EarlierStates(Map<Value, List<TLCState>> states) {
        this.states = states;
    }

    /**
     * Whether a server can send the same messages in both states. The disk is ignored, since it can be flushed at any
     * time.
     */
    public static boolean sendsSame(Value node, TLCState one, TLCState other) {
        return Stream.of("currentTerm", "votedFor", "role", "commitIndex", "log")
                .allMatch(name -> Variables.valueAt(one, name, node).equals(Variables.valueAt(other, name, node)));
    }

    /** These states, plus {@code before} if this step of {@code node} changes its term or role. */
    public EarlierStates afterStep(Value node, TLCState before, TLCState after) {
        if (Variables.term(before, node) == Variables.term(after, node)
                && Variables.role(before, node).equals(Variables.role(after, node))) {
            return this;
        }
        List<TLCState> known = new ArrayList<>(List.of(withLastCommit(node, before, after)));
        int sameRole = 1;
        for (TLCState state : of(node)) {
            boolean isSameRole = Variables.leads(state, node) == Variables.leads(before, node);
            sameRole += isSameRole ? 1 : 0;
            if (!isSameRole || sameRole <= MAX_STATES) {
                known.add(state);
            }
        }
        Map<Value, List<TLCState>> all = new HashMap<>(states);
        all.put(node, List.copyOf(known));
        return new EarlierStates(all);
    }

    /**
     * The state to remember for a step. If a leader commits and steps down in one step, the state gets the new commit
     * index: the leader could have committed, sent that index, and then stepped down.
     */
    private static TLCState withLastCommit(Value node, TLCState before, TLCState after) {
        boolean commitsLast = Variables.leads(before, node)
                && Variables.term(before, node) == Variables.term(after, node)
                && Variables.commitIndex(after, node) > Variables.commitIndex(before, node);
        return commitsLast
                ? Variables.set(before.copy(), "commitIndex", node, Variables.valueAt(after, "commitIndex", node))
                : before;
    }

    /** Whether a state that a server had in a term, as leader or else in another role, may be too old to be kept. */
    public boolean mayHaveDropped(Value node, long term, boolean asLeader) {
        List<TLCState> kept = of(node).stream()
                .filter(state -> Variables.leads(state, node) == asLeader)
                .toList();
        return kept.size() == MAX_STATES && term >= 0 && term <= Variables.term(kept.get(MAX_STATES - 1), node);
    }

    /** A server's earlier states, most recent first. */
    List<TLCState> of(Value node) {
        return states.getOrDefault(node, List.of());
    }
}
