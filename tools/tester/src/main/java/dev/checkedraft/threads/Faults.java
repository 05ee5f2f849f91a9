package dev.checkedraft.threads;

/** The fault profile of a {@link ThreadedRun}. All but {@link #CALM} also drop messages. */
public enum Faults {
    /** No faults. */
    CALM,
    /** Servers are partitioned in one or both directions, and links stall. */
    PARTITIONS,
    /** Servers crash and restart. A crash comes at a random time, or at one of the server's next disk writes. */
    CRASHES,
    /** Partitions and crashes, so that servers fall behind. The adapter should make its server take snapshots often. */
    SNAPSHOTS,
    /** The leader is asked to transfer leadership to a random server. */
    TRANSFERS,
    /** A leader is isolated with unreplicated entries at the end of its log, and later reconnected. */
    TAILS,
    /** Like {@link #TAILS}, but the next leader can then reach only the old leader, and is finally isolated too. */
    LOST_WRITES,
    /** The first leader is isolated before replicating its first entry, and reconnected in a fixed round. */
    FIRST_ENTRY
}
