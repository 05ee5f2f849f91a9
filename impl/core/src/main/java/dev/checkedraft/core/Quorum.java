package dev.checkedraft.core;

import java.util.Arrays;

/**
 * Majority arithmetic (section 5.2). A majority is more than half of the cluster, so any two have a server in common.
 */
public final class Quorum {
    private Quorum() {}

    /** Whether {@code count} servers are a majority of a cluster of {@code clusterSize}. */
    public static boolean isMajority(int count, int clusterSize) {
        return 2 * count > clusterSize;
    }

    /**
     * Returns the highest index that a majority of the cluster has reached.
     *
     * @param lastIndexes for every server of the cluster, the last index it is known to hold; not modified
     */
    public static long majorityIndex(long[] lastIndexes) {
        long[] ascending = lastIndexes.clone();
        Arrays.sort(ascending);
        // More than half of the servers are at this position or above it.
        return ascending[(ascending.length - 1) / 2];
    }
}
