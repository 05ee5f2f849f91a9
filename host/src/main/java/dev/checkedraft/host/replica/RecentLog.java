package dev.checkedraft.host.replica;

import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Save;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A summary of what the node has persisted, built from the server's Saves: the vote, the last few entries, and the
 * index at which each term begins.
 */
final class RecentLog {
    /** The number of entries to keep for the node's status. */
    private static final int SHOWN = 8;

    private final Deque<LogEntry> last = new ArrayDeque<>();

    /** Maps the first index of each term in the log to that term. */
    private final NavigableMap<Long, Long> terms = new TreeMap<>();

    private @Nullable String votedFor = null;
    private long lastCommand = 0;
    private long firstIndex = 1;

    /** The last Save if it left the log empty; otherwise null. */
    private @Nullable Save withoutEntries = null;

    void saved(Save save) {
        votedFor = save.votedFor();
        firstIndex = save.firstIndex();
        withoutEntries = save.lastIndex() == 0 ? save : null;
        lastCommand = Math.min(lastCommand, save.from() - 1);
        last.removeIf(entry -> entry.index() >= save.from() || entry.index() < save.firstIndex());
        terms.tailMap(save.from(), true).clear();
        for (LogEntry entry : save.entries()) {
            if (entry.term() != termUpTo(entry.index())) {
                terms.put(entry.index(), entry.term());
            }
            lastCommand = entry.isCommand() ? entry.index() : lastCommand;
            last.addLast(entry);
            if (last.size() > SHOWN) {
                last.removeFirst();
            }
        }
    }

    /** Forgets the entries that an installed snapshot has replaced, since they may never have been committed. */
    void installed() {
        last.clear();
        terms.clear();
    }

    /** The term of the entry at this index. If the node has not persisted that entry, a lower bound on the term. */
    long termUpTo(long index) {
        Map.Entry<Long, Long> term = terms.floorEntry(index);
        return term == null ? 0 : term.getValue();
    }

    @Nullable
    String votedFor() {
        return votedFor;
    }

    List<LogEntry> lastEntries() {
        return List.copyOf(last);
    }

    /** An index after which the log has no command. */
    long lastCommand() {
        return lastCommand;
    }

    /** The complete persisted state of a bootstrapped member whose log is empty; null for any other node. */
    @Nullable
    Save stateWithoutEntries() {
        return withoutEntries == null ? null : Save.of(withoutEntries.header(), List.of());
    }

    /** An index at or after every command, including the commands that a snapshot has replaced. */
    long endOfCommands() {
        return Math.max(lastCommand, firstIndex - 1);
    }
}
