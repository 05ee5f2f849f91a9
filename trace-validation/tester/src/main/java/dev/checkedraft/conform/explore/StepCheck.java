package dev.checkedraft.conform.explore;

import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Decides whether a step of the Java core is a step of {@code spec/Raft.tla}. */
@FunctionalInterface
interface StepCheck {
    /**
     * Checks a step.
     *
     * @param before the server before the step
     * @param value the value proposed; null if none
     * @param message the message handled; null if none
     * @param after the server after the step
     * @param ready the server's output; its action distinguishes a restart ({@code Restart}) from other steps
     * @return null if it is a step of the spec; otherwise a one-line description of the mismatch
     */
    @Nullable
    String mismatch(RaftNode before, @Nullable String value, @Nullable Message message, RaftNode after, Ready ready);

    /**
     * Checks that the core can take every local action that the spec enables.
     *
     * @return null if it can; otherwise a one-line description of the first step that it cannot take
     */
    default @Nullable String missingAction(RaftNode node) {
        return null;
    }
}
