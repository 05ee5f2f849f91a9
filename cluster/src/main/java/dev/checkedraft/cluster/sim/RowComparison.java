package dev.checkedraft.cluster.sim;

import dev.checkedraft.host.table.ReplicatedState;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks that state machines that have applied the same entries have equal rows, also after snapshots and restarts. */
public final class RowComparison {
    /** The number of digests that are kept. No node is expected to lag further behind. */
    private static final int MAX_DIGESTS = 20_000;

    /** For each applied index, the row digest of the first node that reached it. */
    private final TreeMap<Long, NodeDigest> digests = new TreeMap<>();

    private final Map<String, ReplicatedState> states = new HashMap<>();

    private record NodeDigest(String node, long digest) {}

    /**
     * Compares a node's state with that of the first node that had applied the same entries. Call this after each
     * iteration of a node's event loop. Returns a description of the difference; empty if there is none.
     */
    public String check(String node, ReplicatedState state) {
        states.put(node, state);
        NodeDigest first = digests.putIfAbsent(
                state.applied(), new NodeDigest(node, state.rows().digest()));
        if (digests.size() > MAX_DIGESTS) {
            digests.pollFirstEntry();
        }
        if (first == null || first.digest == state.rows().digest()) {
            return "";
        }
        if (first.node.equals(node)) {
            return node + " has other keys or sessions after " + state.applied() + " entries than it had before:"
                    + " it has applied entries twice, skipped some, or loaded another state";
        }
        ReplicatedState other = states.getOrDefault(first.node, state);
        return node + " and " + first.node + " have applied " + state.applied() + " entries, and differ: "
                + difference(state.rows().all(), other.rows().all());
    }

    /** Whether a state is known to be equal to that of the first node that had applied the same entries. */
    public boolean isEqual(ReplicatedState state) {
        NodeDigest first = digests.get(state.applied());
        return first != null && first.digest == state.rows().digest();
    }

    /** Describes the first row that differs now. The other node may have applied more entries since. */
    private static String difference(Map<String, String> rows, Map<String, String> others) {
        TreeSet<String> names = new TreeSet<>(rows.keySet());
        names.addAll(others.keySet());
        return names.stream()
                .filter(name -> !String.valueOf(rows.get(name)).equals(String.valueOf(others.get(name))))
                .map(name -> name + " is " + rows.get(name) + " and " + others.get(name))
                .findFirst()
                .orElse("no row differs now");
    }
}
