package dev.checkedraft.core;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The durable state from which a server starts or restarts.
 *
 * @param hardState the current term and vote
 * @param snapshot the snapshot that precedes the log's entries; null if they begin at index 1
 * @param log all entries after the snapshot
 */
public record DurableState(HardState hardState, @Nullable Snapshot snapshot, List<Entry> log) {
    /** The state of a server that has never run. */
    public static final DurableState INITIAL = new DurableState(HardState.INITIAL, List.of());

    public DurableState {
        log = List.copyOf(log);
        if (snapshot != null && snapshot.term() > hardState.currentTerm()) {
            throw new IllegalArgumentException(
                    "a snapshot of term " + snapshot.term() + " on a server in term " + hardState.currentTerm());
        }
        long term = snapshot == null ? 1 : Math.max(1, snapshot.term());
        for (int k = 0; k < log.size(); k++) {
            Entry entry = log.get(k);
            if (entry.term() < term || entry.term() > hardState.currentTerm()) {
                throw new IllegalArgumentException("an entry of term " + entry.term() + " after one of term " + term
                        + " in a log of a server in term " + hardState.currentTerm());
            }
            term = entry.term();
        }
    }

    /** A state whose log begins at index 1. */
    public DurableState(HardState hardState, List<Entry> log) {
        this(hardState, null, log);
    }
}
