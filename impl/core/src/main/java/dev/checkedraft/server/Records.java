package dev.checkedraft.server;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Adds up a server's records. The caller may have deleted any of those that are no longer needed. So a gap between two
 * is no error in itself: the records after the last gap must have the whole state.
 */
final class Records {
    /** The log that the records since the last gap make, from the index {@code first} on. */
    private final List<Entry> entries = new ArrayList<>();

    private long first = 0;

    /** The number of the record after that gap, and the last base since then. */
    private long afterGap = 0;

    private Save.@Nullable Base base = null;
    private @Nullable Owner owner = null;
    private @Nullable Save last = null;

    private Records() {}

    /** Returns the whole state; null if there is no record. */
    static @Nullable Save sum(Iterable<byte[]> records) {
        Records sum = new Records();
        long position = 0;
        for (byte[] bytes : records) {
            position++;
            try {
                sum.add(SaveCodec.decode(bytes));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "cannot start from record " + position + " of those given: " + e.getMessage(), e);
            }
        }
        return sum.whole();
    }

    private void add(Save next) {
        Save before = last;
        if (before != null && next.number <= before.number) {
            throw new IllegalArgumentException("it was saved as number " + next.number + ", but follows number "
                    + before.number + ": give each record once, in their order");
        }
        long kept = next.from() - first;
        if (before == null || next.number > before.number + 1 || kept < 0 || kept > entries.size()) {
            first = next.from();
            afterGap = next.number;
            base = null;
            kept = 0;
        }
        entries.subList((int) kept, entries.size()).clear();
        entries.addAll(next.log.entries());
        Save.Base nextBase = next.base;
        if (nextBase != null) {
            if (owner != null) {
                owner.check(nextBase.owner());
            }
            owner = nextBase.owner();
            base = nextBase;
        }
        last = next;
    }

    private @Nullable Save whole() {
        Save newest = last;
        Save.Base newestBase = base;
        if (newest == null) {
            return null;
        }
        long needless = newestBase == null ? -1 : newestBase.prefix().index() + 1 - first;
        if (newestBase == null || needless < 0 || needless > entries.size()) {
            throw new IllegalArgumentException("the server lacks a record before the one that it saved as number "
                    + afterGap + ": delete a record only after one that frees it is durable");
        }
        List<Entry> needed = entries.subList((int) needless, entries.size());
        return newest.with(newestBase, new LogChange(first + needless, needed));
    }
}
