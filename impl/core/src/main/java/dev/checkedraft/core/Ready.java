package dev.checkedraft.core;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * What the caller must do after an input, in this order: persist {@code hardState}, {@code snapshot} and {@code log}
 * atomically, send {@code messages}, and apply {@code committed}. Each Ready must be persisted before the next one;
 * several may share one write to disk.
 *
 * @param action the server's step; null if there was none, as after a tick that only advanced the timer
 * @param hardState the new term and vote to persist; null if unchanged
 * @param snapshot the snapshot that replaces the log and the state machine; null except after {@link
 *     Compaction#install}
 * @param log the change to the log to persist; null if unchanged
 * @param messages the messages to send, only after the state above is durable (figure 2: "Updated on stable storage
 *     before responding to RPCs")
 * @param committedFrom the index of the first entry in {@code committed}
 * @param committed newly committed entries, in order; after a restart they start again after the snapshot, or at index
 *     1
 */
public record Ready(
        @Nullable Action action,
        @Nullable HardState hardState,
        @Nullable Snapshot snapshot,
        @Nullable LogChange log,
        List<Message> messages,
        long committedFrom,
        List<Entry> committed) {
    public Ready {
        messages = List.copyOf(messages);
        committed = List.copyOf(committed);
    }

    /** The result of an input that installs no snapshot. */
    public Ready(
            @Nullable Action action,
            @Nullable HardState hardState,
            @Nullable LogChange log,
            List<Message> messages,
            long committedFrom,
            List<Entry> committed) {
        this(action, hardState, null, log, messages, committedFrom, committed);
    }

    /** Whether there is anything to persist. */
    public boolean mustPersist() {
        return hardState != null || snapshot != null || log != null;
    }
}
