package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Feature;

/** What happens to a {@link ScenarioCluster} before it runs on for a while, with the feature that this needs. */
enum Fault {
    /** Links, disks and paused servers work again, and crashed ones restart. */
    HEAL(Feature.ELECTIONS),
    /** The network loses, repeats and delays more, or less. */
    WEATHER(Feature.ELECTIONS),
    SPLIT(Feature.ELECTIONS),
    /** Some links are cut in one direction. */
    CUT_LINKS(Feature.ELECTIONS),
    ISOLATE_LEADER(Feature.ELECTIONS),
    LOSE_ONE_KIND(Feature.ELECTIONS),
    /** Packets of one kind wait until the next {@link #HEAL}. */
    HOLD_ONE_KIND(Feature.ELECTIONS),
    OLD_PACKETS(Feature.ELECTIONS),
    /** A process stops while its clock runs on. Packets wait for it. */
    PAUSE(Feature.ELECTIONS),
    CRASH(Feature.ELECTIONS),
    RESTART_SOME(Feature.ELECTIONS),
    CAMPAIGN(Feature.ELECTIONS),
    HANG_DISK(Feature.ELECTIONS),
    LOAD(Feature.REPLICATION),
    BURST_OF_WRITES(Feature.REPLICATION),
    /** The leader appends writes that reach no quorum. */
    WRITE_IN_MINORITY(Feature.REPLICATION),
    BURST_OF_READS(Feature.READS),
    /** The leader is cut off, and the others restart and stand, while their promises may still hold. */
    RESTART_FOLLOWERS(Feature.LEASES),
    COMPACT(Feature.SNAPSHOTS),
    /** A follower is cut off while the others write and compact. */
    LEAVE_BEHIND(Feature.SNAPSHOTS),
    /** The snapshot for such a follower arrives in the term of another leader. */
    LATE_COPY(Feature.SNAPSHOTS),
    /** The leader's caller forgets to make and report snapshots, for long enough to be reminded. */
    FORGET_SNAPSHOTS(Feature.SNAPSHOTS),
    TRANSFER(Feature.TRANSFER),
    /** Another fault comes a moment after the request. */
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
