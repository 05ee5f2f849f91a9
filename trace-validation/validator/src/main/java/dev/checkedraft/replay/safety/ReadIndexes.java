package dev.checkedraft.replay.safety;

import java.util.Map;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The read indexes with which leaders have answered reads. A read index is also valid for every read that arrived
 * earlier, at any server, which is how followers serve reads: see {@code ForwardRead} in Reads.tla. Reads are numbered
 * in arrival order.
 */
final class ReadIndexes {
    private static final int MAX_SIZE = 10_000;

    /**
     * Read indexes by read number. They increase with the number: an index is dropped when a later read gets an index
     * that is no higher, since that serves the same reads.
     */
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
        // When the map is full, the two oldest entries merge into the lower index. This errs toward accepting an old
        // read.
        Map.Entry<Long, Long> oldest = indexes.size() > MAX_SIZE ? indexes.pollFirstEntry() : null;
        if (oldest != null) {
            indexes.put(indexes.firstKey(), oldest.getValue());
        }
    }

    /** The lowest read index given to any read that arrived after this read; null if none has been given yet. */
    @Nullable
    Long leastAfter(long read) {
        Map.Entry<Long, Long> next = indexes.higherEntry(read);
        return next == null ? null : next.getValue();
    }
}
