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
 * The sets of servers whose confirmations are enough for a read: {@code IsQuorumOf} of Reads.tla. Every later leader
 * needs a vote from one of them.
 *
 * @param former the voters by which others may still go; null if there are none
 */
record ReadQuorums(
        Membership membership, Voters voters, @Nullable Voters former) {
    /** Those of each configuration that a server may be using. */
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

    boolean include(Set<String> servers) {
        boolean missesFormer =
                former != null && membership.isQuorum(former, Quorums::election, other -> !servers.contains(other));
        return membership.isQuorum(voters, Quorums::election, servers::contains)
                || (membership.isQuorum(voters, Quorums::commit, servers::contains) && !missesFormer);
    }
}
