package dev.checkedraft.conform.explore;

import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Decides whether a step of the Java core is a step of {@code spec/Raft.tla}. */
@FunctionalInterface
interface StepCheck {
    /**
     * Compares a step with the spec, given the server {@code before} and {@code after} it.
     *
     * @param value the value proposed; null if none
     * @param message the message handled; null if none
     * @param ready the server's output; its action distinguishes a restart ({@code Restart}) from other steps
     * @return null if it is a step of the spec; otherwise a one-line description of the mismatch
     */
    @Nullable
    String mismatch(RaftNode before, @Nullable String value, @Nullable Message message, RaftNode after, Ready ready);

    /** Describes an election or proposal that the spec allows but the core refuses, or vice versa; null if none. */
    default @Nullable String missingAction(RaftNode node) {
        return null;
    }
}
