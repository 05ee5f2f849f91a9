package dev.checkedraft.server;

import dev.checkedraft.core.Journal;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Adds up a server's records. The caller may have deleted any of those that are no longer needed. So a gap between two
 * is no error in itself: the records after the last gap must have the whole state.
 */
final class Records {
    /** What the records since the last gap add up to, and the number of the first of them. */
    private Journal.@Nullable Sum sum = null;

    private long afterGap = 0;

    private Save.@Nullable Base base = null;
    private @Nullable Save last = null;

    private Records() {}

    /** Returns the whole state; null if there is no record. */
    static @Nullable Save sum(Iterable<byte[]> records) {
        Records all = new Records();
        long position = 0;
        for (byte[] bytes : records) {
            position++;
            try {
                all.add(SaveCodec.decode(bytes));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "cannot start from record " + position + " of those given: " + e.getMessage(), e);
            }
        }
        return all.whole();
    }

    private void add(Save next) {
        Save before = last;
        if (before != null && next.number <= before.number) {
            throw new IllegalArgumentException("it was saved as number " + next.number + ", but follows number "
                    + before.number + ": give each record once, in their order");
        }
        Journal.Sum earlier = before != null && next.number == before.number + 1 ? sum : null;
        sum = earlier == null ? new Journal.Sum(next.change()) : earlier.add(next.change());
        if (sum != earlier) {
            afterGap = next.number;
        }
        Save.Base nextBase = next.base;
        if (nextBase != null) {
            if (base != null) {
                base.owner().check(nextBase.owner());
            }
            base = nextBase;
        }
        last = next;
    }

    private @Nullable Save whole() {
        Save newest = last;
        Save.Base newestBase = base;
        if (newest == null || sum == null) {
            return null;
        }
        Journal.Change whole = sum.whole();
        if (whole == null || newestBase == null) {
            throw new IllegalArgumentException("the server lacks a record before the one that it saved as number "
                    + afterGap + ": delete a record only after one that frees it is durable");
        }
        return new Save(newest.number, newestBase, whole.hardState(), newest.promise, whole.log(), newest.isOfStart);
    }
}
