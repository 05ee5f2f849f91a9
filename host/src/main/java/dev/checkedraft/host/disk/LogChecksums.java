package dev.checkedraft.host.disk;

import java.util.ArrayList;
import java.util.List;

/** The checksums of the persisted log. Each includes the previous one, so a missing entry is detected. */
final class LogChecksums {
    /** The index of the last deleted entry; 0 if there is none. */
    private long baseIndex;

    /** The checksum of the entry at {@link #baseIndex}, followed by those of the entries still in the log. */
    private final List<Long> checksums = new ArrayList<>();

    LogChecksums(long baseIndex, long baseChecksum) {
        this.baseIndex = baseIndex;
        checksums.add(baseChecksum);
    }

    static long of(long previous, long index, long term, String value) {
        return DiskFiles.checksum(previous + " " + index + " " + term + " " + value);
    }

    /** Appends an entry, and returns its checksum. */
    long append(long term, String value) {
        checksums.add(of(last(), lastIndex() + 1, term, value));
        return last();
    }

    void removeFrom(long index) {
        checksums.subList(position(index), checksums.size()).clear();
    }

    /** Removes the entries up to an index, and returns the checksum of the last of them. */
    long removeUpTo(long index) {
        checksums.subList(0, position(index)).clear();
        baseIndex = index;
        return checksums.get(0);
    }

    long lastIndex() {
        return baseIndex + checksums.size() - 1;
    }

    long last() {
        return checksums.getLast();
    }

    private int position(long index) {
        return Math.toIntExact(index - baseIndex);
    }
}
