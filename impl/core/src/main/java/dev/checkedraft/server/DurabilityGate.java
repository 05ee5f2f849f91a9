package dev.checkedraft.server;

import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Enforces Raft's persist-before-send rule under asynchronous log writes. {@code spec/Cluster.tla} models it.
 *
 * <p>A <i>fence</i> is a write barrier: an event that must be durable, along with everything before it, before the
 * server acts on it. The fences are startup, a change of term, vote or lease duration, log truncation, snapshot
 * installation, a leader's own no-op or configuration entry, a RequestVote response, and stepping down when CheckQuorum
 * fails. While a fence is pending, the gate is
 * <i>closed</i>: the server sends no packets, confirms no reads and commits no further entries.
 *
 * <p>Invariant: while the gate is open, the term and vote on disk are current, and the log on disk is the prefix of the
 * in-memory log that ends at {@link #durableIndex}. Any packet is then safe to send, provided that acknowledgements and
 * commit indexes are capped at that index.
 *
 * <p>In synchronous mode, the application itself persists before sending, so the gate is always open.
 */
final class DurabilityGate {
    /** The disk is considered stalled once a write has taken more than this many maximum election timeouts. */
    private static final int STALL_TIMEOUT_FACTOR = 3;

    private final boolean asyncWrites;
    private final long stallTimeout;

    /** The sequence number of the last durable {@link Save}, or {@code Long.MAX_VALUE} in synchronous mode. */
    private long durableNumber;

    /** The sequence number of the {@link Save} that must be durable before the server may send again. */
    private long fenceNumber = 0;

    private long durableIndex;

    /** The write in progress, or null. There is at most one, and its sequence number is {@code durableNumber + 1}. */
    private @Nullable Save inFlight = null;

    private long inFlightTicks = 0;

    DurabilityGate(Settings settings, Save state) {
        asyncWrites = settings.asyncWrites();
        stallTimeout = (long) STALL_TIMEOUT_FACTOR * settings.maxElectionTimeout();
        durableNumber = asyncWrites ? state.number : Long.MAX_VALUE;
        durableIndex = asyncWrites ? state.lastIndex() : Long.MAX_VALUE;
    }

    void fenceAt(long number) {
        fenceNumber = number;
    }

    void onSaveIssued(Save save) {
        if (asyncWrites) {
            inFlight = save;
        }
    }

    void onSaveDurable(Save save) {
        Save expected = inFlight;
        if (expected == null || expected != save) {
            throw new IllegalArgumentException(
                    "expected the object that this server's last Output.save returned, and only once; found " + save);
        }
        durableNumber = save.number;
        durableIndex = save.lastIndex();
        inFlight = null;
        inFlightTicks = 0;
    }

    void tick() {
        if (hasSaveInFlight()) {
            inFlightTicks++;
        }
    }

    boolean hasSaveInFlight() {
        return inFlight != null;
    }

    boolean isDurable(long number) {
        return number <= durableNumber;
    }

    /**
     * Whether the current write has timed out. The server then stops sending: heartbeats do not wait for fsync, so a
     * leader with a hung disk would otherwise remain leader forever.
     */
    boolean isDiskStalled() {
        return inFlightTicks > stallTimeout;
    }

    boolean isOpen() {
        return isDurable(fenceNumber) && !isDiskStalled();
    }

    /**
     * The index of the last entry on disk, or {@code Long.MAX_VALUE} in synchronous mode. The disk is only guaranteed
     * to match the in-memory log up to this index while {@link #isOpen} is true.
     */
    long durableIndex() {
        return durableIndex;
    }
}
