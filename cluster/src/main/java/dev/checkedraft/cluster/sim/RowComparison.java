package dev.checkedraft.cluster.sim;

import dev.checkedraft.cluster.kv.KvStore;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks that state machines that have applied the same entries have equal rows, also after snapshots and restarts. */
public final class RowComparison {
    /** The number of digests that are kept. No node is expected to lag further behind. */
    private static final int MAX_DIGESTS = 20_000;

    /** By the index of the last applied entry, the digest of the first node that reached it. */
    private final TreeMap<Long, NodeDigest> digests = new TreeMap<>();

    private final Map<String, KvStore> stores = new HashMap<>();

    private record NodeDigest(String node, long digest) {}

    /**
     * Compares a node's store with that of the first node that had applied the same entries. Call this after each turn
     * of a node. Returns a description of the difference; empty if there is none.
     */
    public String check(String node, KvStore store) {
        stores.put(node, store);
        NodeDigest first = digests.putIfAbsent(store.applied(), new NodeDigest(node, store.digest()));
        if (digests.size() > MAX_DIGESTS) {
            digests.pollFirstEntry();
        }
        if (first == null || first.digest == store.digest()) {
            return "";
        }
        if (first.node.equals(node)) {
            return node + " has other keys or sessions after " + store.applied() + " entries than it had before:"
                    + " it has applied entries twice, skipped some, or loaded another state";
        }
        KvStore other = stores.getOrDefault(first.node, store);
        return node + " and " + first.node + " have applied " + store.applied() + " entries, and differ: "
                + difference(store.rows(), other.rows());
    }

    /** Whether a store is known to be equal to that of the first node that had applied the same entries. */
    public boolean isEqual(KvStore store) {
        NodeDigest first = digests.get(store.applied());
        return first != null && first.digest == store.digest();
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
