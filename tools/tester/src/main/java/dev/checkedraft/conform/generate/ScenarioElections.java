package dev.checkedraft.conform.generate;

import dev.checkedraft.conform.generate.Phase.Election;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.Voters;
import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.Level;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.port.Extra;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.Heartbeat;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.Decision.Transfer;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Runs the elections of a {@link Scenario}, by triggering timeouts and choosing which votes to deliver. */
final class ScenarioElections {
    private static final int MAX_ATTEMPTS = 3;

    private final ClusterRun run;
    private final ScenarioNetwork network;
    private final Rng rng;

    /** Whether voters seem to have leases, that is, to reject candidates while they hear from a live leader. */
    private boolean hasLeases;

    ScenarioElections(ClusterRun run, ScenarioNetwork network, Rng rng) {
        this.run = run;
        this.network = network;
        this.rng = rng;
        this.hasLeases = run.hasOption(Extra.PRE_VOTE) || run.hasOption(Extra.CHECK_QUORUM);
    }

    /**
     * Tries to elect a phase's leader. Stops as soon as it wins, so that its first entries are still in flight.
     *
     * @param afterTimeout runs before the vote requests are delivered
     * @return the number of servers contacted, including the candidate
     */
    int elect(Phase phase, Runnable afterTimeout) {
        int candidate = phase.leader();
        int highestTermNode = highestTermNode(phase);
        int contacted = 1;
        if (phase.election() == Election.RESUMED) {
            contacted = collectVotes(phase, /* deliversHeldVotes= */ true);
        } else if (phase.election() == Election.INTERRUPTED) {
            interruptVotes(phase);
            return contacted;
        } else if (run.leads(candidate) && run.currentTerm(highestTermNode) > run.currentTerm(candidate)) {
            network.submit(new Heartbeat(candidate));
            network.exchange(false, List.of(candidate, highestTermNode), () -> !run.leads(candidate));
        } else if (phase.election() == Election.TRANSFERRED && !run.leaders().isEmpty()) {
            int former = rng.pick(run.leaders());
            long term = run.currentTerm(candidate);
            network.submit(new Transfer(former, candidate));
            network.exchange(false, List.of(former, candidate), () -> run.currentTerm(candidate) > term);
            contacted = collectVotes(phase, /* deliversHeldVotes= */ false);
        }
        contacted = run.leads(candidate) ? contacted : campaign(phase, hasLeases, afterTimeout);
        boolean hasFailed = !run.leads(candidate) && phase.election() != Election.RESPONSES_HELD;
        // Leases may explain the failure. If the candidate wins once they have expired, assume them from now on.
        if (hasFailed && !hasLeases && (run.hasStates() ? canWin(candidate) : rng.chance(0.3))) {
            contacted = campaign(phase, /* expiresLeases= */ true, afterTimeout);
            hasLeases = run.leads(candidate);
        }
        return contacted;
    }

    /** Whether the reported logs allow this candidate to win. */
    boolean canWin(int candidate) {
        List<String> voters = run.voters(candidate).get(0);
        return 2 * run.likelyVoters(candidate).size() > voters.size()
                && run.voters(candidate).stream().anyMatch(set -> set.contains(NodeIds.name(candidate)));
    }

    /**
     * Looks for a leader's quorum that is disjoint from another server's election quorum, which indicates a membership
     * bug. Returns the leader, its quorum and then the other servers; empty if there is none.
     */
    List<Integer> findDisjointQuorum(int leader) {
        int nodes = run.setup().nodes();
        for (int rival = 1; rival <= nodes && run.leads(leader); rival++) {
            List<Integer> likely = run.voters(rival).equals(run.voters(leader)) ? List.of() : run.likelyVoters(rival);
            for (int mask = 1; mask < (1 << likely.size()); mask++) { // each non-empty subset
                List<Integer> rivalQuorum = BitSet.valueOf(new long[] {mask}).stream()
                        .mapToObj(likely::get)
                        .toList();
                List<Integer> others = new ArrayList<>(Phase.allServers(nodes));
                others.removeAll(rivalQuorum);
                if (rivalQuorum.contains(rival)
                        && others.contains(leader)
                        && isQuorum(rivalQuorum, rival)
                        && isQuorum(others, leader)) {
                    others.addAll(rivalQuorum);
                    return Phase.withFirst(leader, others);
                }
            }
        }
        return List.of();
    }

    private boolean isQuorum(List<Integer> servers, int node) {
        return new Voters(run.voters(node))
                .isQuorum(servers.stream().map(NodeIds::name).toList());
    }

    /** Delivers the vote requests of a contested election's second candidate, and then the responses. */
    void deliverRivalVotes(Phase phase) {
        if (rng.chance(0.15)) {
            // Between the two requests of one term, the voters get late responses from the next term.
            network.submit(new Timeout(phase.farthest()));
            deliverVotes(message -> message.to() == phase.farthest() && message.from() != phase.leader());
            deliverVotes(message -> message.from() == phase.farthest() && message.kind() != MessageKind.REQUEST_VOTE);
        }
        deliverVotes(message -> message.from() == phase.farthest());
        deliverVotes(message -> message.to() == phase.farthest());
    }

    private int campaign(Phase phase, boolean expiresLeases, Runnable afterTimeout) {
        int candidate = phase.leader();
        if (expiresLeases) {
            expireLeases(phase);
        }
        int contacted = 1;
        // A candidate in an old term first has to learn its voters' term, so it may need several attempts.
        boolean isBehind = true;
        for (int attempt = 0; attempt < MAX_ATTEMPTS && isBehind && !run.leads(candidate); attempt++) {
            isBehind = run.currentTerm(highestTermNode(phase)) > run.currentTerm(candidate);
            if (phase.election() == Election.CONTESTED && attempt == 0) {
                startContestedElection(phase);
            } else {
                network.submit(new Timeout(candidate));
            }
            afterTimeout.run();
            if (attempt == 0 && run.level() == Level.ALL && run.hasUnsyncedWrites(candidate) && rng.chance(0.6)) {
                return campaignAcrossCrash(phase);
            } else if (phase.election() == Election.RESPONSES_HELD) {
                network.deliverRequests(candidate, phase.followers());
                break;
            }
            contacted = collectVotes(phase, /* deliversHeldVotes= */ false);
        }
        return contacted;
    }

    /** Crashes the candidate between its send and its fsync, lets it campaign again, and delivers the earlier votes. */
    private int campaignAcrossCrash(Phase phase) {
        network.deliverRequests(phase.leader(), phase.followers());
        network.tickUnsynced(phase.followers());
        network.restart(phase.leader());
        network.submit(new Timeout(phase.leader()));
        return collectVotes(phase, /* deliversHeldVotes= */ true);
    }

    /** Contacts one more voter at a time until the candidate wins. Returns the number of servers contacted. */
    private int collectVotes(Phase phase, boolean deliversHeldVotes) {
        int candidate = phase.leader();
        int contacted = 1;
        while (contacted < phase.servers().size() && !run.leads(candidate)) {
            int voter = phase.servers().get(contacted++);
            deliverVotes(message -> deliversHeldVotes && ScenarioNetwork.isBetween(message, candidate, voter));
            network.exchange(false, phase.servers().subList(0, contacted), () -> run.leads(candidate));
        }
        return contacted;
    }

    /**
     * Makes the phase's leader and its farthest server candidates in the same term. The other servers learn that term from the
     * leader's rejections of their own vote requests.
     */
    private void startContestedElection(Phase phase) {
        phase.followers().forEach(node -> network.submit(new Timeout(node)));
        long term = run.currentTerm(highestTermNode(phase)) + 1;
        for (int candidate : List.of(phase.farthest(), phase.leader())) {
            for (int k = 0; k < MAX_ATTEMPTS && run.currentTerm(candidate) < term; k++) {
                network.holdBack();
                network.submit(new Timeout(candidate));
            }
        }
        deliverVotes(message -> message.to() == phase.leader() && message.from() != phase.farthest());
        deliverVotes(message -> message.from() == phase.leader() && message.kind() != MessageKind.REQUEST_VOTE);
        if (rng.chance(0.25)) {
            // Only the rival can now give the leader a vote.
            deliverVotes(message -> message.from() == phase.farthest() && message.to() != phase.leader());
        }
    }

    /** Two servers campaign in one term. Each voter crashes during the first request, then gets the second. */
    private void interruptVotes(Phase phase) {
        List<Integer> candidates = List.of(phase.leader(), phase.farthest());
        candidates.stream().filter(run::leads).forEach(network::restart);
        long term = run.currentTerm(highestTermNode(phase)) + 1;
        for (int candidate : candidates) {
            for (int k = 0; k < MAX_ATTEMPTS && run.currentTerm(candidate) < term; k++) {
                network.submit(new Timeout(candidate));
            }
        }
        for (int voter : phase.followers().subList(0, phase.followers().size() - 1)) {
            lastRequest(phase.leader(), voter).ifPresent(network::submitWithCrash);
            lastRequest(phase.farthest(), voter).ifPresent(network::submit);
        }
        deliverVotes(message -> message.to() == phase.farthest() && message.from() != phase.leader());
    }

    private Optional<Deliver> lastRequest(int candidate, int voter) {
        return network
                .inFlight(message -> message.from() == candidate
                        && message.to() == voter
                        && message.kind() == MessageKind.REQUEST_VOTE)
                .stream()
                .reduce((earlier, later) -> later)
                .map(request -> new Deliver(request.ref()));
    }

    /** Makes the followers forget their leader, through a restart, a forced timeout or elapsed ticks. */
    private void expireLeases(Phase phase) {
        int technique = rng.below(3);
        for (int node : phase.followers()) {
            if (!run.leads(node) && run.currentTerm(node) != 0) {
                switch (technique) {
                    case 0 -> network.restart(node);
                    case 1 -> network.submit(new Timeout(node));
                    default -> {
                        for (int tick = 0; tick <= run.setup().minElectionTimeout(); tick++) {
                            network.submit(new Tick(node));
                        }
                    }
                }
            }
        }
        network.holdBack();
    }

    private void deliverVotes(Predicate<NetworkMessage> filter) {
        network.deliver(network.inFlight(message -> filter.test(message)
                && (message.kind() == MessageKind.REQUEST_VOTE
                        || message.kind() == MessageKind.REQUEST_VOTE_RESPONSE)));
    }

    private int highestTermNode(Phase phase) {
        return Collections.max(phase.servers(), Comparator.comparingLong(run::currentTerm));
    }
}
