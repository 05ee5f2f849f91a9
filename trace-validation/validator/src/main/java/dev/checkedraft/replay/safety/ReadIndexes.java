package dev.checkedraft.replay.safety;

import java.util.Map;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The indexes with which leaders have answered reads. Each also serves all reads that arrived earlier, at any server:
 * see {@code ForwardRead} in Reads.tla. Reads are numbered in the order of their arrival.
 */
final class ReadIndexes {
    private static final int MAX_SIZE = 10_000;

    /** The indexes by the number of their read. They rise with it, since a later and lower one serves more reads. */
    private final TreeMap<Long, Long> indexes = new TreeMap<>();

    void add(long read, long index) {
        Long later = leastAfter(read - 1);
        if (later != null && later <= index) {
            return;
        }
        Map.Entry<Long, Long> earlier = indexes.lowerEntry(read);
        while (earlier != null && earlier.getValue() >= index) {
            indexes.remove(earlier.getKey());
            earlier = indexes.lowerEntry(read);
        }
        indexes.put(read, index);
        // The oldest index also stands for the next one, so that a very old read is never refused for lack of memory.
        Map.Entry<Long, Long> oldest = indexes.size() > MAX_SIZE ? indexes.pollFirstEntry() : null;
        if (oldest != null) {
            indexes.put(indexes.firstKey(), oldest.getValue());
        }
    }

    /** The least index of the reads that arrived after this one; null if none of them has an index yet. */
    @Nullable
    Long leastAfter(long read) {
        Map.Entry<Long, Long> next = indexes.higherEntry(read);
        return next == null ? null : next.getValue();
    }
}
