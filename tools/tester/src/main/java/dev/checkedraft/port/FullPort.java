package dev.checkedraft.port;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.options.PreVoting;
import dev.checkedraft.options.Transfer.TimeoutNow;
import java.util.Set;

/**
 * A {@link Port} with optional features: membership changes, snapshots and the others in the chapters "Members" and
 * "Options" of PORT-OPTIONS.md. Only the methods of the features in {@link #extras} are called.
 */
public interface FullPort extends Port {
    /** The optional features that this port supports. */
    Set<Extra> extras();

    /**
     * Starts the node as {@link Port#start} does. With {@link Extra#MEMBERS}, {@link Config#voters} is the initial
     * configuration.
     *
     * @param with the features of {@link #extras} to enable
     */
    Answer start(Config config, DurableState durable, Set<Extra> with);

    @Override
    default Answer start(Config config, DurableState durable) {
        return start(config, durable, Set.of());
    }

    /** Appends a configuration. Rejected unless this node leads and {@code spec/RaftMembership.tla} allows the change. */
    default Answer changeVoters(Voters next) {
        return Answer.refused("this port does not support membership changes");
    }

    /** Transfers leadership to another voter. */
    default Answer transfer(String to) {
        return Answer.refused("this port does not support leadership transfer");
    }

    /** A PreVote or PreVoteResponse arrived. */
    default Answer receive(PreVoting.Message message) {
        return Answer.refused("this port does not support PreVote");
    }

    /** A TimeoutNow arrived: the leader asks this node to campaign at once, to complete a leadership transfer. */
    default Answer receive(TimeoutNow message) {
        return Answer.refused("this port does not support leadership transfer");
    }

    /** A client requests a read. Complete it with {@link Answer#reading}, now or after a later input. */
    default Answer read(long id) {
        return Answer.refused("this port does not support reads");
    }

    /** A ReadIndex confirmation request or response arrived. */
    default Answer receive(Confirm message) {
        return Answer.refused("this port does not support reads");
    }

    /** Compacts the log: discards all entries up to this index, which have been applied. */
    default Answer compact(long index) {
        return Answer.refused("this port does not compact its log");
    }

    /** A leader's snapshot arrived, in place of entries that the leader has discarded. */
    default Answer receive(InstallSnapshot message) {
        return Answer.refused("this port does not support snapshots");
    }
}
