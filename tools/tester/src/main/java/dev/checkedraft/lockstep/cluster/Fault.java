package dev.checkedraft.lockstep.cluster;

import dev.checkedraft.lockstep.protocol.Feature;

/**
 * The faults and operations that {@link ClusterFaults} injects, each with the feature that it requires. Seeds depend on
 * the order and number of the constants.
 */
enum Fault {
    /** Links, disks and paused servers work again, and crashed ones restart. */
    HEAL(Feature.ELECTIONS),
    /** The rates of packet loss, duplication and delay change. */
    CHANGE_LINK_QUALITY(Feature.ELECTIONS),
    PARTITION(Feature.ELECTIONS),
    /** Some links are cut in one direction. */
    CUT_LINKS(Feature.ELECTIONS),
    ISOLATE_LEADER(Feature.ELECTIONS),
    /** All packets of one kind are dropped. */
    LOSE_ONE_KIND(Feature.ELECTIONS),
    /** Packets of one kind wait until the next {@link #HEAL}. */
    HOLD_ONE_KIND(Feature.ELECTIONS),
    STALE_PACKETS(Feature.ELECTIONS),
    /** A process pauses while its clock keeps running. Its inbound packets are queued. */
    PAUSE(Feature.ELECTIONS),
    CRASH(Feature.ELECTIONS),
    RESTART_SOME(Feature.ELECTIONS),
    CAMPAIGN(Feature.ELECTIONS),
    HANG_DISK(Feature.ELECTIONS),
    CHANGE_LOAD(Feature.REPLICATION),
    WRITE_BURST(Feature.REPLICATION),
    /** An isolated leader appends writes, and a new leader appends others. The partition then heals. */
    WRITE_IN_MINORITY(Feature.REPLICATION),
    READ_BURST(Feature.READS),
    /** The followers restart and campaign while the leader, which may be isolated, may still hold a lease. */
    RESTART_FOLLOWERS(Feature.LEASES),
    COMPACT(Feature.SNAPSHOTS),
    /** A follower is isolated while the others write and compact. */
    LAG_FOLLOWER(Feature.SNAPSHOTS),
    /** A lagging follower's snapshot is delayed until the next leader's term. */
    DELAY_SNAPSHOT(Feature.SNAPSHOTS),
    /** The leader's host ignores snapshot requests and reports no snapshot transfers, so the server must retry them. */
    IGNORE_SNAPSHOTS(Feature.SNAPSHOTS),
    TRANSFER(Feature.TRANSFER),
    /** A leadership transfer overlaps another fault. */
    TRANSFER_AND_FAULT(Feature.TRANSFER),
    SET_LEARNERS(Feature.VOTERS),
    CHANGE_VOTERS(Feature.VOTERS),
    CHANGE_VOTERS_AND_FAULT(Feature.VOTERS),
    /** A server loses its disk, and rejoins. */
    LOSE_DISK(Feature.REJOIN),
    LOSE_DISK_AND_FAULT(Feature.REJOIN);

    final Feature feature;

    Fault(Feature feature) {
        this.feature = feature;
    }
}
