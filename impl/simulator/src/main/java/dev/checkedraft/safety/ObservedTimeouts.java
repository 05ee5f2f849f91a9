package dev.checkedraft.safety;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Detects election timeouts that are not randomized, from the timeouts that ran to completion. A node's timeouts must vary, and
 * two nodes must not have equal timeouts in most terms (section 5.2: "randomized election timeouts to ensure that split votes are
 * rare").
 */
final class ObservedTimeouts {
    /**
     * The number of timeouts of one node, or of terms in which two nodes are compared, needed for a verdict. The chance
     * of a false alarm is about one in a million.
     */
    static final int MIN_SAMPLES = 30;

    /** The minimum number of distinct values among {@value #MIN_SAMPLES} timeouts of a node. */
    static final int MIN_DISTINCT = 5;

    // Indexed by node.
    private final List<NodeTimeouts> waits = new ArrayList<>();

    /** The timeouts of one node. Counts are updated incrementally, because a long run has thousands of terms. */
    private static final class NodeTimeouts {
        /** The ticks waited, by term. */
        final Map<Long, Integer> byTerm = new HashMap<>();

        /** The number of terms with each timeout. */
        final Map<Integer, Integer> terms = new TreeMap<>();

        /** For each lower-numbered node, the number of terms in which both nodes timed out. */
        final int[] shared;

        /** For each lower-numbered node, the number of terms in which both nodes had the same timeout. */
        final int[] equal;

        NodeTimeouts(int node) {
            shared = new int[node];
            equal = new int[node];
        }
    }

    ObservedTimeouts(int nodes) {
        for (int node = 0; node <= nodes; node++) {
            waits.add(new NodeTimeouts(node));
        }
    }

    /** Records that a node waited this many ticks in a term. Returns what is wrong with its timeouts, or null. */
    @Nullable
    String add(int node, long term, int ticks) {
        NodeTimeouts own = waits.get(node);
        Integer before = own.byTerm.put(term, ticks);
        if (before != null) {
            own.terms.computeIfPresent(before, (value, count) -> count == 1 ? null : count - 1);
        }
        own.terms.merge(ticks, 1, Integer::sum);
        if (own.byTerm.size() >= MIN_SAMPLES && own.terms.size() < MIN_DISTINCT) {
            return "only a few distinct election timeouts in " + own.byTerm.size() + " terms: " + own.terms.keySet();
        }
        for (int other = 1; other < waits.size(); other++) {
            Integer theirs = other == node ? null : waits.get(other).byTerm.get(term);
            if (theirs != null) {
                int low = Math.min(node, other);
                NodeTimeouts high = waits.get(Math.max(node, other));
                high.shared[low] += before == null ? 1 : 0;
                high.equal[low] += (theirs == ticks ? 1 : 0) - (theirs.equals(before) ? 1 : 0);
                if (high.shared[low] >= MIN_SAMPLES && 2 * high.equal[low] > high.shared[low]) {
                    return "as long as node " + other + " in " + high.equal[low] + " of " + high.shared[low] + " terms";
                }
            }
        }
        return null;
    }
}
