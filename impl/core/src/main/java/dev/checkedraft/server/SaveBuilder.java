package dev.checkedraft.server;

import dev.checkedraft.core.Journal;
import dev.checkedraft.core.Snapshot;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Batches state changes into {@link Save}s, and tells the {@link DurabilityGate} which of them must be durable before
 * packets are sent. The core's {@link Journal} supplies the term, vote and log changes. This class adds the sequence
 * number, lease duration and snapshot metadata.
 *
 * <p>Invariant: the write that the gate is waiting for is either in flight or the next to be issued.
 */
final class SaveBuilder {
    private final DurabilityGate gate;
    private final boolean asyncWrites;

    // The header fields of the last Save issued, initialized from the recovered state.
    private long issuedNumber;
    private Save.Base base;

    // The header fields for the next Save.
    private long promise;
    private long prefixIndex;
    private StoredSnapshot snapshot;

    private boolean isDirty = false;

    /** Whether the next {@link Save} must contain the whole retained log, not just the changes. */
    private boolean needsFullState;

    SaveBuilder(Settings settings, Save state, DurabilityGate gate) {
        this.gate = gate;
        asyncWrites = settings.asyncWrites();
        issuedNumber = state.number;
        base = state.base();
        promise = state.promise;
        prefixIndex = base.prefix().index();
        snapshot = base.snapshot();
        // Write the whole log once when migrating from synchronous mode, as the application may be switching storage.
        needsFullState = issuedNumber == 0 || (asyncWrites && state.isSynchronous);
    }

    /** Forces a write at startup. Its fsync also flushes unsynced data that a killed process left in the same file. */
    void onStartup() {
        markDirty(true);
    }

    /** Schedules a write. If {@code isFence} is set, no packets are sent until it is durable. */
    void markDirty(boolean isFence) {
        isDirty = true;
        if (isFence) {
            fence();
        }
    }

    /** Holds back outgoing packets until all changes so far are durable. */
    void fence() {
        gate.fenceAt(requiredNumber());
    }

    /**
     * Updates the lease duration that the server must wait out after a restart, and schedules a write if it changed.
     */
    void setMaxPromise(long maxPromise) {
        if (maxPromise != promise) {
            promise = maxPromise;
            markDirty(true);
        }
    }

    /**
     * Schedules a write that records a new snapshot.
     *
     * @param index the last compacted index. Synchronous mode ignores it, and persists only entries after the snapshot
     */
    void onSnapshot(long index, StoredSnapshot latest) {
        prefixIndex = asyncWrites ? index : latest.index();
        snapshot = latest;
        // In synchronous mode, only a record with the complete state can reference a snapshot.
        needsFullState |= !asyncWrites;
        markDirty(false);
    }

    /** Records that the entries up to {@code index} can be deleted. This is piggybacked on the next write. */
    void onLogTrimmed(long index) {
        if (asyncWrites) {
            prefixIndex = index;
        }
    }

    /** The sequence number of the {@link Save}, issued or upcoming, that covers all changes so far. */
    long requiredNumber() {
        return isDirty ? issuedNumber + 1 : issuedNumber;
    }

    /** Whether there are changes to persist and no write is in flight. */
    boolean hasOutput() {
        return isDirty && !gate.hasSaveInFlight();
    }

    /** Returns all changes since the last {@link Save}, unless there are none or that write is still in flight. */
    @Nullable
    Save take(GuardedNode core) {
        if (!hasOutput()) {
            return null;
        }
        Journal.Change change = core.takeChange(prefixIndex, needsFullState);
        Snapshot prefix = change.prefix();
        if (prefix != null && !(prefix.equals(base.prefix().snapshot()) && snapshot.equals(base.snapshot()))) {
            Set<String> target = core.prefixAt(prefixIndex).target();
            base = new Save.Base(base.owner(), base.hasRejoined(), new CompactedPrefix(prefix, target), snapshot);
        }
        Save save = new Save(
                ++issuedNumber, prefix == null ? null : base, change.hardState(), promise, change.log(), !asyncWrites);
        isDirty = false;
        needsFullState = false;
        gate.onSaveIssued(save);
        return save;
    }
}
