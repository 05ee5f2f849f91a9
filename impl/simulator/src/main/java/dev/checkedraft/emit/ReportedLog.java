package dev.checkedraft.emit;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.trace.LogSize;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A server's log as reported to the {@link Emitter}: the copy in memory, the copy on disk, and the changes not yet traced. */
final class ReportedLog {
    /** Used in place of an index if the event does not report changes to the log. */
    static final int NO_LOG_CHANGE = -1;

    private static final int NONE = Integer.MAX_VALUE;

    private final List<Entry> entries = new ArrayList<>();
    private final List<Entry> disk = new ArrayList<>();

    /** The first index that changed since the log was last traced. */
    private int untracedFrom = NONE;

    /** The first index that changed since the log was last flushed. */
    private int dirtyFrom = NONE;

    private boolean hasUntracedOnDisk = false;

    /** The last index covered by a snapshot, of which only the last entry's term is known. */
    private int snapshot = 0;

    int length() {
        return entries.size();
    }

    Entry at(int index) {
        return entries.get(index - 1);
    }

    /** The last index up to which the log is on disk. */
    long stored() {
        return Math.min(dirtyFrom - 1, entries.size());
    }

    void append(List<Entry> more) {
        if (!more.isEmpty()) {
            changed(entries.size() + 1);
            entries.addAll(more);
        }
    }

    /** Removes the entry at this index and all later ones. */
    void truncate(long from) {
        if (from < 1) {
            throw new IllegalArgumentException("a log begins at index 1, not " + from);
        }
        if (from <= entries.size()) {
            changed((int) from);
            entries.subList((int) from - 1, entries.size()).clear();
        }
    }

    /**
     * Replaces all entries up to an index by a snapshot, unless the entry there already has its term. Later entries
     * remain.
     */
    void install(int index, long term) {
        if (index <= entries.size() && at(index).term() == term) {
            return;
        }
        List<Entry> rest = index < entries.size() ? List.copyOf(entries.subList(index, entries.size())) : List.of();
        changed(1);
        entries.clear();
        entries.addAll(Collections.nCopies(index, new Entry(term, Entry.NO_OP)));
        entries.addAll(rest);
        snapshot = Math.max(snapshot, index);
    }

    /** Replaces the log from an index on by these entries, keeping the common prefix. */
    void replace(long from, List<Entry> rest) {
        int same = 0;
        while (same < Math.min(entries.size() - from + 1, rest.size())
                && at((int) from + same).equals(rest.get(same))) {
            same++;
        }
        truncate(from + same);
        append(rest.subList(same, rest.size()));
    }

    void flush() {
        hasUntracedOnDisk |= !isTraced();
        copy(entries, disk);
        dirtyFrom = NONE;
    }

    /** Reverts to the log on disk: unflushed entries are lost, and entries removed only in memory return. */
    void crash() {
        if (dirtyFrom != NONE) {
            untracedFrom = Math.min(untracedFrom, dirtyFrom);
            copy(disk, entries);
            dirtyFrom = NONE;
        }
    }

    private void copy(List<Entry> from, List<Entry> to) {
        int same = Math.min(dirtyFrom - 1, Math.min(from.size(), to.size()));
        to.subList(same, to.size()).clear();
        to.addAll(from.subList(same, from.size()));
    }

    private void changed(int from) {
        untracedFrom = Math.min(untracedFrom, from);
        dirtyFrom = Math.min(dirtyFrom, from);
    }

    boolean isTraced() {
        return untracedFrom == NONE;
    }

    /** Whether a change that is on disk has not been traced yet. */
    boolean hasUntracedOnDisk() {
        return hasUntracedOnDisk;
    }

    /** The length of the prefix that the trace already contains. */
    int tracedLength() {
        return Math.min(untracedFrom - 1, entries.size());
    }

    /** The last index of the consecutive untraced entries with this term; {@link #tracedLength} if there are none. */
    int endOfTerm(long term) {
        int end = tracedLength();
        while (end < entries.size() && at(end + 1).term() == term) {
            end++;
        }
        return end;
    }

    /**
     * The first untraced index if its entry is the no-op of a leader of this term; otherwise {@link #NO_LOG_CHANGE}.
     */
    int endOfNoOp(long term) {
        int next = tracedLength() + 1;
        boolean isNoOp = next <= entries.size()
                && at(next).term() == term
                && at(next).voters() == null
                && at(next).value().equals(Entry.NO_OP);
        return isNoOp ? next : NO_LOG_CHANGE;
    }

    /**
     * Returns the untraced change up to an index, or only the log's size if a snapshot is involved; null if there is
     * none. The change then counts as traced.
     */
    @Nullable
    Object takeChange(int end) {
        if (untracedFrom == NONE || end == NO_LOG_CHANGE) {
            return null;
        }
        Object change = untracedFrom <= snapshot
                ? new LogSize(end, end == 0 ? 0 : at(end).term())
                : new LogChange(untracedFrom, entries.subList(untracedFrom - 1, end));
        untracedFrom = end == entries.size() ? NONE : end + 1;
        hasUntracedOnDisk &= !isTraced();
        return change;
    }
}
