package dev.checkedraft.host.service;

import java.util.SortedMap;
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

    /** The index in the log of the command that is being applied. It rises, so it serves as an id or a fencing token. A restore takes it back. */
    long index();
}
