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

/** What a node remembers of its Saves: the vote, the last entries, and where terms begin. */
final class RecentLog {
    /** How many entries the status shows. */
    private static final int SHOWN = 8;

    private final Deque<LogEntry> last = new ArrayDeque<>();

    /** For the first index of each term, that term. */
    private final NavigableMap<Long, Long> terms = new TreeMap<>();

    private @Nullable String votedFor = null;
    private long lastCommand = 0;
    private long firstIndex = 1;

    /** The last Save, as long as the log is empty. */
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

    /** Forgets the entries that a snapshot has replaced: they need not have been committed. */
    void installed() {
        last.clear();
        terms.clear();
    }

    /** The term of the entry at this index, or a lower one if the node has not saved that entry. */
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

    /** The whole state of a member whose log is empty; null for any other node. */
    @Nullable
    Save stateWithoutEntries() {
        return withoutEntries == null ? null : Save.of(withoutEntries.header(), List.of());
    }

    /** An index that covers all commands, including those that a snapshot has replaced. */
    long endOfCommands() {
        return Math.max(lastCommand, firstIndex - 1);
    }
}
