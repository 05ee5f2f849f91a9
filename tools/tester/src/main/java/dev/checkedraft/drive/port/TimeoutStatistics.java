package dev.checkedraft.drive.port;

import dev.checkedraft.drive.RunCounts.ElapsedTimeout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks across many runs that election timeouts are randomized. Random timeouts usually differ between nodes, terms
 * and seeds, so a long series of equal ones indicates a bug.
 */
public final class TimeoutStatistics {
    /** The name of the finding. */
    public static final String FIXED_TIMEOUTS = "FixedTimeouts";

    /** With 11 possible timeout lengths, 20 random timeouts are all equal with a probability of 1 in 11^19. */
    private static final int MIN_COMPARISONS = 20;

    /** The number of comparisons, and whether any values differed. */
    private static final class Comparisons {
        private int count = 0;
        private boolean differ = false;

        void add(int one, int other) {
            count++;
            differ |= one != other;
        }

        boolean areAllEqual() {
            return count >= MIN_COMPARISONS && !differ;
        }
    }

    private final Comparisons againstFirst = new Comparisons();
    private final Comparisons betweenNodes = new Comparisons();
    private final Comparisons betweenTerms = new Comparisons();
    private int firstTimeout = 0;

    /** Adds the timeouts of a run, in the order in which they elapsed. */
    public void add(List<ElapsedTimeout> run) {
        Map<Integer, List<Integer>> byNode = new HashMap<>();
        for (ElapsedTimeout timeout : run) {
            firstTimeout = firstTimeout == 0 ? timeout.ticks() : firstTimeout;
            againstFirst.add(firstTimeout, timeout.ticks());
            byNode.computeIfAbsent(timeout.node(), node -> new ArrayList<>()).add(timeout.ticks());
        }
        byNode.forEach((node, timeouts) -> {
            for (int k = 1; k < timeouts.size(); k++) {
                betweenTerms.add(timeouts.get(k - 1), timeouts.get(k));
            }
            List<Integer> previousNode = byNode.getOrDefault(node - 1, List.of());
            for (int k = 0; k < Math.min(timeouts.size(), previousNode.size()); k++) {
                betweenNodes.add(previousNode.get(k), timeouts.get(k));
            }
        });
    }

    /** Describes how the timeouts fail to be random; null if they appear random. */
    public @Nullable String problem() {
        if (againstFirst.areAllEqual()) {
            return "the election timeout is always " + firstTimeout + " ticks; it must be random (5.2)";
        } else if (betweenNodes.areAllEqual()) {
            return "all nodes choose the same election timeouts; they must differ to avoid repeated"
                    + " split votes (5.2)";
        } else if (betweenTerms.areAllEqual()) {
            return "a node's election timeout is the same in every term; it must be randomized for each"
                    + " election (5.2)";
        }
        return null;
    }
}
