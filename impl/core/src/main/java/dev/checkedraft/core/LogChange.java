package dev.checkedraft.core;

import java.util.List;

/**
 * A change to a server's log: entries below {@code from} are unchanged, and {@code entries} are all that follow.
 *
 * @param from the first index that may have changed, at least 1
 * @param entries the log from {@code from} to its end; empty if it now ends before {@code from}
 */
public record LogChange(long from, List<Entry> entries) {
    public LogChange {
        if (from < 1) {
            throw new IllegalArgumentException("a log begins at index 1, not " + from);
        }
        entries = List.copyOf(entries);
    }
}
