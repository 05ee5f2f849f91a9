package dev.checkedraft.host.snapshot;

import dev.checkedraft.host.disk.RowChange.Checkpoint;
import dev.checkedraft.host.service.Table;
import dev.checkedraft.host.table.NodeRows;
import dev.checkedraft.host.table.ReplicatedState;
import dev.checkedraft.server.RaftServer;

/**
 * Decides when a node takes a checkpoint, which persists its changed rows. The persisted rows serve as the server's
 * snapshot, so checkpoints keep the log short. They also keep a restart, perhaps with new code, from applying the same
 * commands again.
 */
public final class Checkpoints {
    /**
     * The number of changed rows that forces a checkpoint. Persisting these, or {@link #MAX_BYTES}, takes well under an
     * election timeout.
     */
    private static final int MAX_ROWS = 8192;

    private static final long MAX_BYTES = 4 << 20;

    /** How long after a command is applied a checkpoint becomes due. */
    private static final long MAX_AGE_NANOS = 1_000_000_000;

    /** The bytes that the server counts for each entry in addition to its length. */
    private static final int ENTRY_OVERHEAD = 16;

    private final ReplicatedState state;
    private final MemoryLimits limits;
    private final OutgoingSnapshots outgoing;
    private long savedIndex;
    private long unsavedEntryBytes = 0;
    private long firstUnsavedAt = 0;
    private boolean isRequested = false;

    public Checkpoints(ReplicatedState state, MemoryLimits limits, OutgoingSnapshots outgoing) {
        this.state = state;
        this.limits = limits;
        this.outgoing = outgoing;
        savedIndex = state.applied();
    }

    /** Counts a command of this size that was applied at the time {@code now}, in nanoseconds. */
    public void applied(int bytes, long now) {
        firstUnsavedAt = unsavedEntryBytes == 0 ? now : firstUnsavedAt;
        unsavedEntryBytes += bytes;
        outgoing.applied(ENTRY_OVERHEAD + bytes);
    }

    /** Asks for a checkpoint as soon as the disk is free. */
    public void request() {
        isRequested = true;
    }

    /** Whether a restart would replay a command, or lose a repair. */
    public boolean hasUnsaved() {
        return isRequested || unsavedEntryBytes > 0;
    }

    public boolean isDue(long now) {
        return isRequested || isFull() || (unsavedEntryBytes > 0 && now - firstUnsavedAt >= MAX_AGE_NANOS);
    }

    /**
     * Whether so much has changed since the last checkpoint that further commands must wait until the next is taken.
     */
    public boolean isFull() {
        return state.applied() - savedIndex >= limits.checkpointEntries()
                || unsavedEntryBytes >= Math.max(Table.MAX_LENGTH, limits.tailBytes())
                || state.rows().changedRows() >= MAX_ROWS
                || state.rows().changedBytes() >= MAX_BYTES;
    }

    /** Takes a checkpoint of the rows that have changed since the last one. The caller must persist it. */
    public Checkpoint take() {
        markSaved();
        NodeRows rows = state.rows();
        return new Checkpoint(state.applied(), rows.takeChanges(), rows.size(), rows.digest());
    }

    /** Notes that the current rows are persisted, or about to be. */
    public void markSaved() {
        savedIndex = state.applied();
        unsavedEntryBytes = 0;
        isRequested = false;
    }

    /**
     * Compacts the server's log. The current rows must be persisted together with the server's next Save, or before it.
     */
    public void compact(RaftServer server) {
        server.compact(outgoing.compactionLimit(server.status()));
    }
}
