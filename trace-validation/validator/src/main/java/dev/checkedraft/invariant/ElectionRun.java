package dev.checkedraft.invariant;

import dev.checkedraft.core.Message;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.schedule.Cluster;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Envelope;
import dev.checkedraft.schedule.MessageRef;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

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

    /** The probability that a node turns last to those with the oldest terms, so that they may miss several terms. */
    private final double laggardsLastProbability;

    /** The probability that an election is left undecided: its votes are still on their way when the next one starts. */
    private final double undecidedProbability;

    /** The probability that a leader appends one more entry before it replicates. */
    private final double proposalProbability;

    /** The probability that a response is delayed, so that it may arrive after its sender has moved on. */
    private final double delayProbability;

    ElectionRun(Cluster cluster, long seed) {
        this.cluster = cluster;
        this.rng = new Rng(~seed);
        this.nodes = cluster.setup().nodes();
        this.candidateCount = rng.oneOf(2, 2, 3, nodes);
        this.leadersLastProbability = rng.oneOf(0.0, 0.7, 1.0);
        this.laggardsLastProbability = rng.oneOf(0.0, 0.7, 1.0);
        this.undecidedProbability = rng.oneOf(0.0, 0.0, 0.0, 0.2, 0.6);
        this.proposalProbability = rng.oneOf(0.1, 0.3, 0.6);
        this.delayProbability = rng.oneOf(0.05, 0.15, 0.5);
    }

    /** A random cluster size from 3 to 9. Most deep counterexamples need five servers, and more only make a run slower. */
    static int size(long seed) {
        Rng rng = new Rng(seed);
        return rng.chance(0.6) ? 5 : rng.oneOf(3, 3, 3, 3, 3, 3, 4, 7, 7, NodeIds.MOST);
    }

    /** A cluster of this size. With membership changes ({@code isOfMembers}), a random number of its servers are initial voters. */
    static Setup setup(long seed, int nodes, boolean isOfMembers) {
        Setup setup = Setup.of(nodes, seed);
        return isOfMembers ? setup.voting(1 + new Rng(-seed).below(nodes)) : setup;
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
            // Late messages mostly arrive at the end, when they no longer keep servers from falling behind.
            while (rng.chance(elections == 1 ? 0.9 : 0.3)) {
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
        long latest = latestTerm();
        boolean isOpen =
                voters.stream().noneMatch(voter -> cluster.leads(voter) && cluster.currentTerm(voter) == latest);
        long term = rng.chance(isOpen ? 0.5 : 0.15) ? latest : latest + 1;
        for (long k = Math.max(1, term - cluster.currentTerm(candidate)); k > 0; k--) {
            cluster.step(new Decision.Timeout(candidate));
        }
        boolean isUndecided = rng.chance(undecidedProbability);
        for (int voter : isUndecided ? voters.subList(0, rng.below(nodes)) : voters) {
            if (!cluster.leads(candidate) && rng.chance(0.95)) {
                deliverLast(candidate, voter, MessageKind.REQUEST_VOTE);
                if (!isUndecided || rng.chance(0.3)) {
                    deliverLast(voter, candidate, MessageKind.REQUEST_VOTE_RESPONSE);
                }
            }
        }
    }

    private long latestTerm() {
        return IntStream.rangeClosed(1, nodes)
                .mapToLong(cluster::currentTerm)
                .max()
                .orElse(0);
    }

    /** Lets a node append entries and replicate them a few times, as long as it is the leader. */
    private void lead(int leader) {
        boolean changesVoters = cluster.setup().voters() > 0;
        for (int round = rng.below(changesVoters ? 4 : 3); round > 0 && cluster.leads(leader); round--) {
            if (changesVoters && rng.chance(0.6)) {
                changeVoters(leader);
            }
            while (rng.chance(proposalProbability)) {
                cluster.step(new Decision.Propose(leader, "v" + (1 + rng.below(2))));
            }
            // Independent choices for each follower would make "only one" and "all but one" rare.
            List<Integer> followers = others(leader);
            for (int follower : followers.subList(0, rng.oneOf(1, nodes - 2, 1 + rng.below(nodes - 1)))) {
                if (cluster.leads(leader)) {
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
        if (!rng.chance(delayProbability)) {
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

    /**
     * Delivers a message late or again, and possibly the reply. A receiver ignores most old messages, so this usually picks
     * one from a term that the receiver has not left yet.
     */
    private void deliverOld() {
        List<Envelope<?>> sent = cluster.links().remembered();
        if (rng.chance(0.85)) {
            sent.removeIf(packet -> term(packet) < cluster.currentTerm(packet.to()));
        }
        if (rng.chance(0.5)) {
            long latest = latestTerm();
            sent.removeIf(packet -> packet.isDelivered() || term(packet) == latest);
        }
        if (rng.chance(0.5)) {
            sent.removeIf(packet -> packet.kind() != MessageKind.APPEND_ENTRIES);
        }
        if (sent.isEmpty()) {
            return;
        }
        Envelope<?> packet = sent.get(rng.below(sent.size()));
        cluster.step(new Decision.Deliver(packet.ref()));
        if (packet.kind() == MessageKind.REQUEST_VOTE && rng.chance(0.7)) {
            deliverLast(packet.to(), packet.from(), MessageKind.REQUEST_VOTE_RESPONSE);
        } else if (packet.kind() == MessageKind.APPEND_ENTRIES && rng.chance(0.7)) {
            deliverLast(packet.to(), packet.from(), MessageKind.APPEND_ENTRIES_RESPONSE);
        }
    }

    private static long term(Envelope<?> packet) {
        return packet.message() instanceof Message message ? message.term() : 0;
    }

    private void deliverLast(int from, int to, MessageKind kind) {
        var packet = cluster.links().find(new MessageRef(from, to, kind, -1));
        if (packet != null) {
            cluster.step(new Decision.Deliver(packet.ref()));
        }
    }

    /** The other nodes, shuffled, and possibly with the oldest terms last. */
    private List<Integer> others(int node) {
        List<Integer> others = new ArrayList<>();
        for (int other = 1; other <= nodes; other++) {
            if (other != node) {
                others.add(rng.below(others.size() + 1), other);
            }
        }
        if (rng.chance(laggardsLastProbability)) {
            others.sort(Comparator.comparingLong(other -> -cluster.currentTerm(other)));
        }
        return others;
    }
}
