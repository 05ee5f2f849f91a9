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
 * An immutable copy of a server's log at one point in a run.
 *
 * @param snapshotEnd the snapshot's last index. Only that entry's term is known, and earlier entries are unknown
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

    long lastIndex() {
        return entries.size();
    }

    Entry entryAt(long index) {
        return entries.get((int) index - 1);
    }

    /** Whether the log has an entry with a known term at this index. */
    boolean knows(long index) {
        return index >= Math.max(1, snapshotEnd) && index <= lastIndex();
    }

    /** The term of the entry at an index; 0 for an index outside the log. */
    long termAt(long index) {
        return index < 1 || index > lastIndex() ? 0 : entryAt(index).term();
    }

    /** Whether the entry at this index has a different term. */
    boolean conflicts(long index, long term) {
        return knows(index) && termAt(index) != term;
    }

    /** Whether the log certainly lacks this entry. Entries within the snapshot are assumed to match. */
    boolean lacks(long index, long term) {
        return index > lastIndex() || conflicts(index, term);
    }

    /** Whether the log has a client's value at an index. */
    boolean hasValue(long index) {
        return knows(index) && !entryAt(index).value().isEmpty();
    }

    /** The configuration at an index; null if that is not a configuration entry. */
    @Nullable
    Voters votersAt(long index) {
        return index < 1 || index > lastIndex() ? null : entryAt(index).voters();
    }

    /** The index of the last configuration entry; 0 if there is none. */
    long lastConfigurationIndex() {
        return lastIndexWhere(index -> votersAt(index) != null);
    }

    /** The index of the last entry with this configuration; 0 if there is none. */
    long indexOf(Voters voters) {
        return lastIndexWhere(index -> Objects.equals(voters, votersAt(index)));
    }

    private long lastIndexWhere(LongPredicate matches) {
        return LongStream.rangeClosed(1, lastIndex()).filter(matches).max().orElse(0);
    }

    /** For example, {@code v1@2 at index 3}. */
    String describe(long index) {
        String entry = index > snapshotEnd
                ? PortText.value(entryAt(index))
                : "a snapshot that ends with term " + termAt(index);
        return entry + " at index " + index;
    }

    /** A phrase to follow "its log", such as "ends at index 3". */
    String describeAt(long index) {
        return knows(index) ? "has " + describe(index) : "ends at index " + lastIndex();
    }
}
