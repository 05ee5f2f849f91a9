package dev.checkedraft.host.snapshot;

import dev.checkedraft.host.table.ReplicatedState;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The digests of a node's rows after each of the last entries that it has applied. */
public final class RecentDigests {
    private static final int MAX_DIGESTS = 1 << 13;

    private final ReplicatedState state;
    private final long[] digests = new long[MAX_DIGESTS];

    /** The indexes of the first and the last entry with a digest. */
    private long first;

    private long last;

    public RecentDigests(ReplicatedState state) {
        this.state = state;
        reset();
    }

    /** Begins again, because the rows were replaced. */
    public void reset() {
        first = state.applied();
        last = first;
        digests[position(last)] = state.rows().digest();
    }

    /** Records the digest after an entry was applied. Those since the last call had no command. */
    public void applied() {
        for (; last < state.applied(); last++) {
            digests[position(last + 1)] = digests[position(last)];
        }
        digests[position(last)] = state.rows().digest();
    }

    private static int position(long index) {
        return (int) (index % MAX_DIGESTS);
    }

    /** The digest after the entry of this index; null if it is not known, or if the rows were replaced since. */
    public @Nullable Long after(long index) {
        return index >= first && index <= last && index > last - MAX_DIGESTS ? digests[position(index)] : null;
    }
}
