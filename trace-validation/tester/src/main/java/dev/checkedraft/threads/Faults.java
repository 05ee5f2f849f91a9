package dev.checkedraft.threads;

/** The kinds of faults in a run. In all but {@link #CALM}, messages are also lost. */
public enum Faults {
    /** No faults. */
    CALM,
    /** Servers are cut off in one or both directions, and links stall. */
    PARTITIONS,
    /** Servers crash, at any time or at a write. */
    CRASHES,
    /** Partitions and crashes. Servers should take snapshots often. */
    SNAPSHOTS,
    /** Leadership is transferred. */
    TRANSFERS,
    /** A leader with writes that no other server has is cut off, and returns. */
    TAILS,
    /** Like {@link #TAILS}. Then the next leader can only reach the old one, and is cut off later. */
    LOST_WRITES,
    /**
     * The first leader is cut off before any other server has its first entry, and returns when there is a new leader.
     */
    FIRST_ENTRY
}
