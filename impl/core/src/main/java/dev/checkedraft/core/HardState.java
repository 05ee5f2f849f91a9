package dev.checkedraft.core;

import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The persistent state of figure 2 except for the log.
 *
 * @param currentTerm the latest term the server has seen, initially 0
 * @param votedFor the server it voted for in that term; null if none
 */
public record HardState(long currentTerm, @Nullable String votedFor) {
    /** The state of a server that has never run. */
    public static final HardState INITIAL = new HardState(0, null);

    public HardState {
        if (currentTerm < 0 || (currentTerm == 0 && votedFor != null)) {
            throw new IllegalArgumentException("no vote is given in term " + currentTerm);
        }
    }
}
