package dev.checkedraft.invariant;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.schedule.Cluster;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.MessageRef;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A random run in which leaders change quickly, and each replicates part of its log to only some servers. Refuting a
 * plausible but false invariant usually takes such a run, as in Figure 8 of the Raft paper. The run has no clock ticks or
 * idle messages, so it gets through many terms in few steps.
 */
final class ElectionRun {
    private static final int MAX_ELECTIONS = 8;

    private final Cluster cluster;
    private final Rng rng;
    private final int nodes;

    /** The number of nodes that take turns as candidates. With fewer, they overwrite each other's entries more often. */
    private final int candidateCount;

    /** The probability that a candidate asks the current leaders last, so that they may miss the election and keep leading. */
    private final double leadersLastProbability;

    /** The probability that a leader replicates to a given follower in one iteration. */
    private final double replicationProbability;

    ElectionRun(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.rng = new Rng(~seed);
        this.nodes = cluster.setup().nodes();
        this.candidateCount = rng.oneOf(2, 2, 3, nodes);
        this.leadersLastProbability = rng.oneOf(0.0, 0.7, 1.0);
        this.replicationProbability = rng.oneOf(0.3, 0.5, 0.7);
    }

    /** A cluster of 3 to 9 servers. With membership changes ({@code isOfMembers}), a random number of them are initial voters. */
    static Setup setup(long seed, boolean isOfMembers) {
        Rng rng = new Rng(seed);
        int nodes = rng.oneOf(3, 3, 3, 3, 3, 4, 5, 5, 5, 5, 7, NodeIds.MOST);
        Setup setup = Setup.of(nodes, seed);
        return isOfMembers ? setup.voting(1 + rng.below(nodes)) : setup;
    }

    void run() {
        int candidate = 1;
        for (int elections = 4 + rng.below(MAX_ELECTIONS - 3); elections > 0; elections--) {
            if (cluster.leads(candidate)) {
                restart(candidate);
            }
            elect(candidate);
            lead(candidate);
            candidate =
                    1 + (candidate + rng.below(rng.chance(0.9) ? candidateCount - 1 : candidateCount)) % candidateCount;
            if (rng.chance(0.2)) {
                lead(1 + rng.below(nodes));
            }
            if (rng.chance(0.2)) {
                deliverOld();
            }
            if (rng.chance(0.1)) {
                restart(1 + rng.below(nodes));
            }
        }
    }

    private void restart(int node) {
        cluster.step(new Decision.Crash(node));
        cluster.step(new Decision.Restart(node));
    }

    /** Starts an election, usually in a new highest term, and requests votes one by one until the candidate wins. */
    private void elect(int candidate) {
        List<Integer> voters = others(candidate);
        if (rng.chance(leadersLastProbability)) {
            voters.sort(Comparator.comparing(cluster::leads));
        }
        long latest = voters.stream().mapToLong(cluster::currentTerm).max().orElse(0);
        long timeouts = rng.chance(0.85) ? Math.max(1, latest + 1 - cluster.currentTerm(candidate)) : 1;
        for (long k = 0; k < timeouts; k++) {
            cluster.step(new Decision.Timeout(candidate));
        }
        for (int voter : voters) {
            if (!cluster.leads(candidate) && rng.chance(0.95)) {
                deliverLast(candidate, voter, MessageKind.REQUEST_VOTE);
                deliverLast(voter, candidate, MessageKind.REQUEST_VOTE_RESPONSE);
            }
        }
    }

    /** Lets a node append entries and replicate them a few times, as long as it is the leader. */
    private void lead(int leader) {
        boolean changesVoters = cluster.setup().voters() > 0;
        for (int round = rng.below(changesVoters ? 4 : 3); round > 0 && cluster.leads(leader); round--) {
            if (changesVoters && rng.chance(0.6)) {
                changeVoters(leader);
            } else if (rng.chance(0.3)) {
                cluster.step(new Decision.Propose(leader, "v" + (1 + rng.below(2))));
            }
            for (int follower : others(leader)) {
                if (cluster.leads(leader) && rng.chance(replicationProbability)) {
                    replicate(leader, follower);
                }
            }
        }
    }

    /** Sends a random range of the leader's log. It usually starts at index 1, so that the consistency check passes. */
    private void replicate(int leader, int follower) {
        int last = cluster.lastIndex(leader);
        int to = rng.oneOf(last, last, last - 1, rng.below(last + 1));
        int after = rng.chance(0.85) ? 0 : rng.below(to + 1);
        int commit = (int) cluster.commitIndex(leader);
        cluster.step(new Decision.Send(
                leader, follower, after, to - after, rng.chance(0.8) ? commit : rng.below(commit + 1)));
        deliverLast(leader, follower, MessageKind.APPEND_ENTRIES);
        if (rng.chance(0.85)) {
            deliverLast(follower, leader, MessageKind.APPEND_ENTRIES_RESPONSE);
        }
    }

    /** Adds or removes one or two voters, or ends joint consensus. */
    private void changeVoters(int leader) {
        List<List<String>> sets = cluster.voters(leader);
        Set<Integer> voters = new TreeSet<>();
        sets.get(rng.below(sets.size())).forEach(voter -> voters.add(NodeIds.number(voter)));
        for (int changes = sets.size() > 1 ? 0 : rng.oneOf(1, 1, 2); changes > 0; changes--) {
            int node = 1 + rng.below(nodes);
            if (!voters.remove(node)) {
                voters.add(node);
            }
        }
        if (!voters.isEmpty()) {
            cluster.step(new Decision.ChangeVoters(leader, List.copyOf(voters)));
        }
    }

    /** Delivers one of the last three messages of a random kind on a random link, possibly as a duplicate. */
    private void deliverOld() {
        int from = 1 + rng.below(nodes);
        int to = others(from).get(0);
        MessageKind kind = rng.oneOf(MessageKind.values());
        cluster.step(new Decision.Deliver(new MessageRef(from, to, kind, -1 - rng.below(3))));
    }

    private void deliverLast(int from, int to, MessageKind kind) {
        var packet = cluster.links().find(new MessageRef(from, to, kind, -1));
        if (packet != null) {
            cluster.step(new Decision.Deliver(packet.ref()));
        }
    }

    /** The other nodes, shuffled. */
    private List<Integer> others(int node) {
        List<Integer> others = new ArrayList<>();
        for (int other = 1; other <= nodes; other++) {
            if (other != node) {
                others.add(rng.below(others.size() + 1), other);
            }
        }
        return others;
    }
}
