package dev.checkedraft.host.service;

import java.util.SortedMap;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A service's state: rows of text, each with a name. Use it only during a call of the {@link StateMachine}. */
public interface Table {
    /** The most characters of a command, of a question, of a reply, and of a row with its name. */
    int MAX_LENGTH = 1 << 16;

    /** The text of a row; null if there is no such row. */
    @Nullable
    String get(String name);

    /**
     * Adds or replaces a row.
     *
     * @throws Rejection if the row is too long or has half of a surrogate pair, or if this command has written or removed
     *     more than 50,000 rows, or written more than 16 million characters: saving those would hold up the heartbeats
     */
    void put(String name, String text);

    /** Removes a row, if there is one. It counts towards the limit of {@link #put}. */
    void remove(String name);

    /** A copy of the rows whose names begin so, sorted by name. */
    SortedMap<String, String> startingWith(String prefix);

    /**
     * A copy of the first rows, sorted by name, whose names begin with a prefix and are not below {@code from}. In a host,
     * the cost depends on the limit, not on the number of matching rows. The head of a queue is {@code
     * startingWith("job ", "", 1)}, and the page after the row {@code last} starts from {@code last + '\0'}.
     *
     * @param from a whole name, including the prefix; empty to start at the first row
     * @param limit the maximum number of rows; none are returned if it is 0 or less
     */
    default SortedMap<String, String> startingWith(String prefix, String from, int limit) {
        SortedMap<String, String> page = new TreeMap<>();
        startingWith(prefix).forEach((name, text) -> {
            if (page.size() < limit && name.compareTo(from) >= 0) {
                page.put(name, text);
            }
        });
        return page;
    }

    /** The index in the log of the command that is being applied. It rises, so it serves as an id or a fencing token. A restore takes it back. */
    long index();
}
