package dev.checkedraft.judge;

import dev.checkedraft.tlc.Variables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tlc2.tool.TLCState;
import tlc2.value.impl.Value;

/**
 * The last states in which servers were still in a term or role that they have left since. A message sent in such a
 * state may leave or arrive much later. Immutable.
 */
public final class EarlierStates {
    public static final EarlierStates NONE = new EarlierStates(Map.of());

    /** The maximum number of states remembered for each server as leader, and in other roles. */
    private static final int MAX_STATES = 64;

    /** By server, most recent first. */
    private final Map<Value, List<TLCState>> states;

    private EarlierStates(Map<Value, List<TLCState>> states) {
        this.states = states;
    }

    /** The earlier states after a step of {@code node}. */
    @SuppressWarnings("ReferenceEquality") // a fast path: most steps change neither terms nor roles
    public EarlierStates afterStep(Value node, TLCState before, TLCState after) {
        boolean isSame = true;
        for (String variable : new String[] {"currentTerm", "role"}) {
            isSame &= Variables.value(before, variable) == Variables.value(after, variable)
                    || Variables.valueAt(before, variable, node).equals(Variables.valueAt(after, variable, node));
        }
        if (isSame) {
            return this;
        }
        List<TLCState> known = new ArrayList<>(List.of(before));
        int sameRole = 1;
        for (TLCState state : of(node)) {
            boolean isSameRole = leads(state, node) == leads(before, node);
            sameRole += isSameRole ? 1 : 0;
            if (!isSameRole || sameRole <= MAX_STATES) {
                known.add(state);
            }
        }
        Map<Value, List<TLCState>> all = new HashMap<>(states);
        all.put(node, List.copyOf(known));
        return new EarlierStates(all);
    }

    private static boolean leads(TLCState state, Value server) {
        return Variables.valueAt(state, "role", server).equals(Variables.LEADER);
    }

    /** A server's earlier states, most recent first. */
    List<TLCState> of(Value node) {
        return states.getOrDefault(node, List.of());
    }
}
