package dev.checkedraft.core;

/**
 * The position from which a compacted log continues (section 7). All entries up to {@code index} are committed, and
 * replaced by the saved state of the state machine that applied them.
 *
 * @param index the index of the last compacted entry; 0 if there is none
 * @param term the term of that entry; 0 if there is none
 * @param voters the configuration in effect at that entry
 */
public record Snapshot(long index, long term, Voters voters) {
    public Snapshot {
        if (index < 0 || term < 0 || (index == 0) != (term == 0)) {
            throw new IllegalArgumentException("no entry has index " + index + " and term " + term);
        }
    }
}
