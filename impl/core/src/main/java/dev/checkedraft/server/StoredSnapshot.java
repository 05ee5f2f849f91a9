package dev.checkedraft.server;

import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A snapshot of the state machine, which the caller has made or received.
 *
 * @param lastCommand no entry after this index and up to {@code index} is a command. So a state machine that has reached
 *     it equals the snapshot
 * @param name the caller's name for it; null if the state machine itself stands for it, or the index is 0
 */
record StoredSnapshot(
        long index, long lastCommand, @Nullable String name) {
    /** One whose entries are not known, so that the last may be a command. */
    StoredSnapshot(long index, @Nullable String name) {
        this(index, index, name);
    }
}
