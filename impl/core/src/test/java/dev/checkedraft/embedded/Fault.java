package dev.checkedraft.embedded;

/** What happens to a {@link RandomCluster} before it runs on for a while. */
public enum Fault {
    NONE,
    HEAL,
    /** The network loses, repeats and delays more, or less. */
    WEATHER,
    SPLIT,
    /** Some links are cut in one direction. */
    CUT_LINKS,
    ISOLATE_LEADER,
    /** The leader keeps one follower, which is not enough among four or five. */
    ISOLATE_LEADER_AND_FOLLOWER,
    /** The leader's process stops while its clock runs on. Packets wait for it. */
    PAUSE_LEADER,
    /** Paused servers run again, and are asked to read before they get a tick or a packet. */
    RESUME,
    /** A server crashes with Outputs that it has not saved, or right after it has saved one. */
    CRASH,
    RESTART,
    RESTART_ALL,
    /** The leader is cut off, and the others restart with new settings, so that they forget their promises. */
    RESTART_FOLLOWERS,
    /** The leader pauses until another server stands. Its requests for votes arrive after the leader was heard again. */
    LATE_VOTES,
    TRANSFER,
    /** The leader asks for a transfer, and soon hears nothing more. */
    TRANSFER_AND_ISOLATE,
    CHANGE_VOTERS,
    /** A leader fails shortly after it is asked for other voters. */
    CHANGE_VOTERS_AND_CRASH,
    /** A leader is asked for a voter that never runs. */
    CHANGE_VOTERS_TO_ABSENT,
    /** An opened server's Save does not end until the next {@link #HEAL}. */
    HANG_DISK,
    /** A server loses its disk, and rejoins. */
    LOSE_DISK,
    /**
     * A server stands while the leader does not hear of it, and gets no response. Those that have reached the new term may
     * then lose their disks, and rejoin in the old one.
     */
    STAND_UNHEARD,
    /** Packets from any earlier time arrive, also ones that were lost then. */
    OLD_PACKETS,
    COMPACT,
    LOAD
}
