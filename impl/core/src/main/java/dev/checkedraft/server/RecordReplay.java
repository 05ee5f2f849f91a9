package dev.checkedraft.server;

import dev.checkedraft.core.Journal;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Recovers a server's durable state by replaying its records. The application may delete obsolete records in any order,
 * so gaps are allowed as long as the records after the last gap contain the complete state.
 */
final class RecordReplay {
    /** The state accumulated from the records since the last gap. */
    private Journal.@Nullable Sum sum = null;

    /** The sequence number of the first record that contributes to the recovered state. */
    private long firstNumber = 0;

    private Save.@Nullable Base base = null;
    private @Nullable Save last = null;

    private RecordReplay() {}

    /** Implements {@link Save#sum}. */
    static Save replay(Iterable<byte[]> records) {
        RecordReplay replay = new RecordReplay();
        long position = 0;
        for (byte[] bytes : records) {
            position++;
            try {
                replay.add(SaveCodec.decode(bytes));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "cannot start from record " + position + " of those given: " + e.getMessage(), e);
            }
        }
        return replay.fullState();
    }

    private void add(Save next) {
        Save previous = last;
        if (previous != null && next.number <= previous.number) {
            throw new IllegalArgumentException("it was saved as number " + next.number + ", but follows number "
                    + previous.number + ": give each record once, in their order");
        }
        Journal.Sum earlier = previous != null && next.number == previous.number + 1 ? sum : null;
        sum = earlier == null ? new Journal.Sum(next.change()) : earlier.add(next.change());
        if (sum != earlier) {
            firstNumber = next.number;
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

    private Save fullState() {
        Save latest = last;
        Save.Base latestBase = base;
        if (latest == null || sum == null) {
            throw new IllegalArgumentException(
                    "expected one record or more: a server that has none is either created, or rejoins");
        }
        Journal.Change fullState = sum.whole();
        if (fullState == null || latestBase == null) {
            throw new IllegalArgumentException("the server lacks a record before the one that it saved as number "
                    + firstNumber + ": delete a record only after one that frees it is durable");
        }
        return new Save(
                latest.number,
                latestBase,
                fullState.hardState(),
                latest.promise,
                fullState.log(),
                latest.isSynchronous);
    }
}
