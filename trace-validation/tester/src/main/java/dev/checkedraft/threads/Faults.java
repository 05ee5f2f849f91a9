package dev.checkedraft.threads;

/** The fault profile of a {@link ThreadedRun}. All but {@link #CALM} also drop messages. */
public enum Faults {
    /** No faults. */
    CALM,
    /** Servers are partitioned in one or both directions, and links stall. */
    PARTITIONS,
    /** Servers crash, at any time or at a write. */
    CRASHES,
    /** Partitions and crashes. Servers should take snapshots often. */
    SNAPSHOTS,
    /** Leadership is transferred. */
    TRANSFERS,
    /** A leader with an unreplicated log tail is isolated and later reconnected. */
    TAILS,
    /** Like {@link #TAILS}, but the next leader can reach only the old one, and is then isolated too. */
    LOST_WRITES,
    /** The first leader is isolated before replicating its first entry, and reconnected in a fixed round. */
    FIRST_ENTRY
}
