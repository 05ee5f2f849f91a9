package dev.checkedraft.host.snapshot;

import dev.checkedraft.host.table.ReplicatedState;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A ring buffer of the rows' digests after each recently applied entry, so that a follower can answer a digest request
 * for an index that it has already passed.
 */
public final class RecentDigests {
    private static final int MAX_DIGESTS = 1 << 13;

    private final ReplicatedState state;
    private final long[] digests = new long[MAX_DIGESTS];

    /** The first index since the last {@link #reset}. */
    private long first;

    private long last;

    public RecentDigests(ReplicatedState state) {
        this.state = state;
        reset();
    }

    /** Forgets all earlier digests, because the rows were replaced. */
    public void reset() {
        first = state.applied();
        last = first;
        digests[position(last)] = state.rows().digest();
    }

    /**
     * Records the digest at the current applied index. Any entries skipped since the last call had no command, and get
     * the previous digest.
     */
    public void applied() {
        for (; last < state.applied(); last++) {
            digests[position(last + 1)] = digests[position(last)];
        }
        digests[position(last)] = state.rows().digest();
    }

    private static int position(long index) {
        return (int) (index % MAX_DIGESTS);
    }

    /**
     * The digest after the entry at this index; null if that is too old, not yet applied, or from before a
     * {@link #reset}.
     */
    public @Nullable Long after(long index) {
        return index >= first && index <= last && index > last - MAX_DIGESTS ? digests[position(index)] : null;
    }
}
