package dev.checkedraft.replay.safety;

import dev.checkedraft.core.Voters;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.Quorums;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.Value;

/**
 * Decides which sets of servers are enough to confirm a read under one configuration: {@code IsQuorumOf} of Reads.tla.
 * Such a set must intersect every quorum that could elect a later leader.
 *
 * @param former the previous configuration, if other servers may still be using it; otherwise null
 */
record ReadQuorums(
        Membership membership, Voters voters, @Nullable Voters former) {
    /** One instance for each configuration that the server may be using in this state. */
    static List<ReadQuorums> of(SpecEvaluator spec, TLCState state, Value node) {
        Membership membership = spec.membership();
        if (spec.isFixed()) {
            return List.of(new ReadQuorums(membership, membership.voters(), null));
        }
        Voters former = spec.formerVoters(state, node);
        return spec.votersInUse(state, node).stream()
                .map(voters -> new ReadQuorums(membership, voters, former))
                .toList();
    }

    /** Whether confirmations from these servers are enough. */
    boolean include(Set<String> servers) {
        boolean missesFormer =
                former != null && membership.isQuorum(former, Quorums::election, other -> !servers.contains(other));
        return membership.isQuorum(voters, Quorums::election, servers::contains)
                || (membership.isQuorum(voters, Quorums::commit, servers::contains) && !missesFormer);
    }
}
