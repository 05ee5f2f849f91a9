package dev.checkedraft.server;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import java.util.Arrays;
import java.util.List;

/** The sizes of the entries in the core's log, added up, so that no limit on bytes needs a pass over the entries. */
final class LogSizes {
    /** The index of the core's snapshot. */
    private long before;

    /** For each index from {@code before} on, the size of the log up to there. Only differences mean anything. */
    private long[] sums = new long[16];

    private int count = 1;

    LogSizes(long before) {
        this.before = before;
    }

    void logChanged(LogChange change) {
        List<Entry> entries = change.entries();
        count = (int) (change.from() - before);
        if (count + entries.size() > sums.length) {
            sums = Arrays.copyOf(sums, Math.max(count + entries.size(), 2 * sums.length));
        }
        for (int k = 0; k < entries.size(); k++, count++) {
            sums[count] = sums[count - 1] + Command.sizeOf(entries.get(k).value());
        }
    }

    void compacted(long index) {
        sums = Arrays.copyOfRange(sums, (int) (index - before), count);
        count = sums.length;
        before = index;
    }

    long upTo(long index) {
        return sums[(int) (index - before)];
    }

    /** The size of the entries up to an index that the core has not compacted. */
    long uncompactedUpTo(long index) {
        return upTo(index) - sums[0];
    }

    /** The highest index such that the entries after another and up to it have at most these bytes. */
    long lastWithin(long after, long bytes) {
        long sum = upTo(after) + bytes;
        if (sums[count - 1] <= sum) {
            return before + count - 1;
        }
        int found = Arrays.binarySearch(sums, 0, count, sum);
        return before + (found >= 0 ? found : -found - 2);
    }

    /** The lowest index such that the entries after it and up to another have at most these bytes. */
    long firstWithin(long last, long bytes) {
        int found = Arrays.binarySearch(sums, 0, count, upTo(last) - bytes);
        return before + (found >= 0 ? found : -found - 1);
    }
}
