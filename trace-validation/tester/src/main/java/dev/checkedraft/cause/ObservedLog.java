package dev.checkedraft.cause;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Voters;
import dev.checkedraft.port.PortText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A server's log at one moment.
 *
 * @param snapshotEnd before this index, the entries are unknown; of the one at it, only the term is known
 */
record ObservedLog(List<Entry> entries, long snapshotEnd) {
    static final ObservedLog EMPTY = new ObservedLog(List.of(), 0);

    ObservedLog after(@Nullable LogChange change, long newSnapshotEnd) {
        if (change == null) {
            return new ObservedLog(entries, newSnapshotEnd);
        }
        List<Entry> changed = new ArrayList<>(entries.subList(0, (int) change.from() - 1));
        changed.addAll(change.entries());
        return new ObservedLog(changed, newSnapshotEnd);
    }

    long last() {
        return entries.size();
    }

    /** Whether the log has an entry at an index, whose term is known. */
    boolean knows(long index) {
        return index >= Math.max(1, snapshotEnd) && index <= last();
    }

    /** 0 outside of the log. */
    long termAt(long index) {
        return index < 1 || index > last() ? 0 : entries.get((int) index - 1).term();
    }

    /** Whether it has another entry at an index than one of this term. */
    boolean conflicts(long index, long term) {
        return knows(index) && termAt(index) != term;
    }

    boolean lacks(long index, long term) {
        return index > last() || conflicts(index, term);
    }

    /** Whether it has a client's value at an index. */
    boolean hasValue(long index) {
        return knows(index) && !entries.get((int) index - 1).value().isEmpty();
    }

    /** Null unless the entry at an index is a change of the voters. */
    @Nullable
    Voters votersAt(long index) {
        return index < 1 || index > last() ? null : entries.get((int) index - 1).voters();
    }

    /** The index of the last change of the voters; 0 if there is none. */
    long lastChange() {
        return lastIndex(index -> votersAt(index) != null);
    }

    /** The index of the last change to these voters; 0 if there is none. */
    long indexOf(Voters voters) {
        return lastIndex(index -> Objects.equals(voters, votersAt(index)));
    }

    private long lastIndex(LongPredicate fits) {
        return LongStream.rangeClosed(1, last()).filter(fits).max().orElse(0);
    }

    /** For example, {@code v1@2 at index 3}. */
    String describe(long index) {
        String entry = index > snapshotEnd
                ? PortText.value(entries.get((int) index - 1))
                : "a snapshot that ends with term " + termAt(index);
        return entry + " at index " + index;
    }

    /** Completes "its log". */
    String describeAt(long index) {
        return knows(index) ? "has " + describe(index) : "ends at index " + last();
    }
}
