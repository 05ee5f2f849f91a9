package dev.checkedraft.cluster.torture;

/** A bug that can be injected into the nodes, to check that {@code raft torture} detects it. */
enum PlantedFault {
    /** A node sends responses and messages before its storage transaction is committed. */
    LATE_COMMIT,
    /** A node persists its vote only with the next storage transaction, after it has sent the vote. */
    VOTE_APART,
    /** A node commits storage transactions without an fsync. */
    NO_SYNC,
    /** A leader answers a read without first confirming its leadership with a round of heartbeats. */
    READ_AT_ONCE,
    /** A restarted node keeps its keys, but forgets which requests each session has made, so retries apply twice. */
    SESSIONS_LOST,
    /** A node starts on the data of another node, instead of rejecting it. */
    ANY_DATA,
    /** A node starts on the data of a cluster with other members, instead of rejecting it. */
    ANY_MEMBERS
}
