package dev.checkedraft.cluster.torture;

/** A fault that can be planted in the nodes, to check that torture detects it. */
enum PlantedFault {
    /** Responses and messages are sent before the transaction is committed. */
    LATE_COMMIT,
    /** A vote is saved only with the next transaction. */
    VOTE_APART,
    /** Commits are not synced. */
    NO_SYNC,
    /** A read is answered without a round of heartbeats. */
    READ_AT_ONCE,
    /** A restarted node has its keys, but has lost which requests its sessions have made. */
    SESSIONS_LOST,
    /** A node accepts the data of another node. */
    ANY_DATA,
    /** A node accepts the data of a cluster with other members. */
    ANY_MEMBERS
}
