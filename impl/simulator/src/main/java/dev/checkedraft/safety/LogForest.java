package dev.checkedraft.safety;

import dev.checkedraft.core.Entry;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Stores the durable logs of all nodes with shared prefixes, so that Log Matching is cheap to check. Equal entries with
 * the same predecessors are one object, so two logs are equal up to an index exactly if they have the same object
 * there. Log Matching holds as long as {@link #replace} reports no conflict.
 *
 * <p>All logs may begin with a common base of entries, of which only the number is known.
 */
final class LogForest {
    /** A log entry together with its index. All logs that are equal up to that index share this object. */
    static final class SharedEntry {
        final long index;
        final Entry entry;

        private SharedEntry(long index, Entry entry) {
            this.index = index;
            this.entry = entry;
        }
    }

    /** The number of entries with which every log begins, and which are not stored. */
    private final long base;

    /** Each node's entries after the base, indexed by node number. */
    private final List<List<SharedEntry>> logs = new ArrayList<>();

    LogForest(int nodes, long base) {
        this.base = base;
        for (int node = 0; node <= nodes; node++) {
            logs.add(new ArrayList<>());
        }
    }

    long lastIndex(int node) {
        return base + logs.get(node).size();
    }

    /** The entry at an index of a node's log. The index must be after the base. */
    SharedEntry get(int node, long index) {
        return logs.get(node).get((int) (index - base) - 1);
    }

    /** Whether a node's log contains this entry, and hence all entries before it. */
    boolean holds(int node, SharedEntry shared) {
        return shared.index <= lastIndex(node) && get(node, shared.index) == shared;
    }

    /**
     * Replaces a node's log entries from index {@code from} on, which must be after the base.
     *
     * @return null if Log Matching still holds. Otherwise, an entry of another log that has the index and term of a new
     *     entry, but a different value or different predecessors; the forest must not be used after that
     */
    @Nullable
    SharedEntry replace(int node, long from, List<Entry> entries) {
        List<SharedEntry> log = logs.get(node);
        int same = 0;
        while (same < entries.size()
                && from + same <= base + log.size()
                && get(node, from + same).entry.equals(entries.get(same))) {
            same++;
        }
        while (base + log.size() >= from + same) {
            log.remove(log.size() - 1);
        }
        for (Entry entry : entries.subList(same, entries.size())) {
            SharedEntry conflict = append(log, entry);
            if (conflict != null) {
                return conflict;
            }
        }
        return null;
    }

    private @Nullable SharedEntry append(List<SharedEntry> log, Entry entry) {
        int at = log.size();
        for (List<SharedEntry> other : logs) {
            if (at < other.size() && other.get(at).entry.term() == entry.term()) {
                SharedEntry shared = other.get(at);
                boolean samePredecessors = at == 0 || other.get(at - 1) == log.get(at - 1);
                if (!samePredecessors || !shared.entry.equals(entry)) {
                    return shared;
                }
                log.add(shared);
                return null;
            }
        }
        log.add(new SharedEntry(base + at + 1, entry));
        return null;
    }
}
