package dev.checkedraft.conform;

import dev.checkedraft.conform.Scene.Election;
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

/** Carries out the elections of a {@link Story}. */
final class StoryElections {
    private static final int ATTEMPTS = 3;

    private final ClusterRun run;
    private final StoryNetwork network;
    private final Rng rng;

    /** Whether voters are likely to refuse while they believe in a leader. */
    private boolean hasLeases;

    StoryElections(ClusterRun run, StoryNetwork network, Rng rng) {
        this.run = run;
        this.network = network;
        this.rng = rng;
        this.hasLeases = run.hasOption(Extra.PRE_VOTE) || run.hasOption(Extra.CHECK_QUORUM);
    }

    /**
     * Tries to elect the leader of a scene. Stops as soon as it leads, so that its first entries are in flight.
     *
     * @param afterTimeout what happens before its requests arrive
     * @return the number of servers that it has needed, with itself
     */
    int elect(Scene scene, Runnable afterTimeout) {
        int candidate = scene.leader();
        int newest = newest(scene);
        int reached = 1;
        if (scene.election() == Election.RESUMED) {
            reached = collectVotes(scene, true);
        } else if (scene.election() == Election.INTERRUPTED) {
            interruptVotes(scene);
            return reached;
        } else if (run.leads(candidate) && run.currentTerm(newest) > run.currentTerm(candidate)) {
            network.give(new Heartbeat(candidate));
            network.exchange(false, List.of(candidate, newest), () -> !run.leads(candidate));
        } else if (scene.election() == Election.TRANSFERRED && !run.leaders().isEmpty()) {
            int former = Scene.any(rng, run.leaders());
            long term = run.currentTerm(candidate);
            network.give(new Transfer(former, candidate));
            network.exchange(false, List.of(former, candidate), () -> run.currentTerm(candidate) > term);
            reached = collectVotes(scene, false);
        }
        reached = run.leads(candidate) ? reached : campaign(scene, hasLeases, afterTimeout);
        boolean hasFailed = !run.leads(candidate) && scene.election() != Election.UNHEARD;
        if (hasFailed && !hasLeases && (run.checker.hasStates() ? shouldWin(candidate) : rng.chance(0.3))) {
            reached = campaign(scene, true, afterTimeout);
            hasLeases = run.leads(candidate);
        }
        return reached;
    }

    /** Whether a candidate should win, as far as anything is known of the logs. */
    boolean shouldWin(int candidate) {
        List<String> voters = run.voters(candidate).get(0);
        return 2 * run.likelyVoters(candidate).size() > voters.size()
                && run.voters(candidate).stream().anyMatch(set -> set.contains(NodeIds.name(candidate)));
    }

    /**
     * Looks for a quorum of a leader such that the remaining servers are likely to elect one of themselves, which takes a
     * server with wrong voters. Returns the leader, that quorum and then the others; empty if there is none.
     */
    List<Integer> apartFromRival(int leader) {
        int nodes = run.setup().nodes();
        for (int rival = 1; rival <= nodes && run.leads(leader); rival++) {
            List<Integer> likely = run.voters(rival).equals(run.voters(leader)) ? List.of() : run.likelyVoters(rival);
            for (int mask = 1; mask < 1 << likely.size(); mask++) {
                List<Integer> its = BitSet.valueOf(new long[] {mask}).stream()
                        .mapToObj(likely::get)
                        .toList();
                List<Integer> all = new ArrayList<>(NodeIds.members((2 << nodes) - 2));
                all.removeAll(its);
                if (its.contains(rival) && all.contains(leader) && isQuorum(its, rival) && isQuorum(all, leader)) {
                    all.addAll(its);
                    return Scene.withFirst(leader, all);
                }
            }
        }
        return List.of();
    }

    private boolean isQuorum(List<Integer> servers, int of) {
        return new Voters(run.voters(of))
                .isQuorum(servers.stream().map(NodeIds::name).toList());
    }

    /** The rival of a contested election asks for votes, and hears the answers. */
    void letRivalAsk(Scene scene) {
        if (rng.chance(0.15)) {
            // Between the two requests of one term, the voters get late responses from the next term.
            network.give(new Timeout(scene.farthest()));
            deliverVotes(message -> message.to() == scene.farthest() && message.from() != scene.leader());
            deliverVotes(message -> message.from() == scene.farthest() && message.kind() != MessageKind.REQUEST_VOTE);
        }
        deliverVotes(message -> message.from() == scene.farthest());
        deliverVotes(message -> message.to() == scene.farthest());
    }

    private int campaign(Scene scene, boolean endsLeases, Runnable afterTimeout) {
        int candidate = scene.leader();
        if (endsLeases) {
            endLeases(scene);
        }
        int reached = 1;
        // A candidate that is behind first has to learn the term of its voters.
        boolean isBehind = true;
        for (int attempt = 0; attempt < ATTEMPTS && isBehind && !run.leads(candidate); attempt++) {
            isBehind = run.currentTerm(newest(scene)) > run.currentTerm(candidate);
            if (scene.election() == Election.CONTESTED && attempt == 0) {
                contest(scene);
            } else {
                network.give(new Timeout(candidate));
            }
            afterTimeout.run();
            if (attempt == 0 && run.level == Level.ALL && run.hasUnsyncedWrites(candidate) && rng.chance(0.6)) {
                return askTwice(scene);
            } else if (scene.election() == Election.UNHEARD) {
                network.deliverRequests(candidate, scene.followers());
                break;
            }
            reached = collectVotes(scene, false);
        }
        return reached;
    }

    /** The candidate crashes between its requests and its sync, and stands again. The votes for its first requests arrive. */
    private int askTwice(Scene scene) {
        network.deliverRequests(scene.leader(), scene.followers());
        network.letSync(scene.followers());
        network.restart(scene.leader());
        network.give(new Timeout(scene.leader()));
        return collectVotes(scene, true);
    }

    private int collectVotes(Scene scene, boolean resumes) {
        int candidate = scene.leader();
        int reached = 1;
        while (reached < scene.servers().size() && !run.leads(candidate)) {
            int voter = scene.servers().get(reached++);
            deliverVotes(message -> resumes && StoryNetwork.isBetween(message, candidate, voter));
            network.exchange(false, scene.servers().subList(0, reached), () -> run.leads(candidate));
        }
        return reached;
    }

    /** All servers time out, and two of them again. The refusals of the leader tell the others its term. */
    private void contest(Scene scene) {
        scene.followers().forEach(node -> network.give(new Timeout(node)));
        long term = run.currentTerm(newest(scene)) + 1;
        for (int candidate : List.of(scene.farthest(), scene.leader())) {
            for (int k = 0; k < ATTEMPTS && run.currentTerm(candidate) < term; k++) {
                network.holdBack();
                network.give(new Timeout(candidate));
            }
        }
        deliverVotes(message -> message.to() == scene.leader() && message.from() != scene.farthest());
        deliverVotes(message -> message.from() == scene.leader() && message.kind() != MessageKind.REQUEST_VOTE);
        if (rng.chance(0.25)) {
            // Only the rival can now give the leader a vote.
            deliverVotes(message -> message.from() == scene.farthest() && message.to() != scene.leader());
        }
    }

    /** Two servers stand in one term. The voters crash within the request of the first, and then get that of the second. */
    private void interruptVotes(Scene scene) {
        List<Integer> candidates = List.of(scene.leader(), scene.farthest());
        candidates.stream().filter(run::leads).forEach(network::restart);
        long term = run.currentTerm(newest(scene)) + 1;
        for (int candidate : candidates) {
            for (int k = 0; k < ATTEMPTS && run.currentTerm(candidate) < term; k++) {
                network.give(new Timeout(candidate));
            }
        }
        for (int voter : scene.followers().subList(0, scene.followers().size() - 1)) {
            lastRequest(scene.leader(), voter).ifPresent(network::interrupt);
            lastRequest(scene.farthest(), voter).ifPresent(network::give);
        }
        deliverVotes(message -> message.to() == scene.farthest() && message.from() != scene.leader());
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

    /** The followers forget their leader: by a restart, by a timeout, or since their time passes. */
    private void endLeases(Scene scene) {
        int way = rng.below(3);
        for (int node : scene.followers()) {
            if (run.leads(node) || run.currentTerm(node) == 0) {
                continue;
            } else if (way == 0) {
                network.restart(node);
            } else if (way == 1) {
                network.give(new Timeout(node));
            }
            for (int tick = 0; way == 2 && tick <= run.setup().minElectionTimeout(); tick++) {
                network.give(new Tick(node));
            }
        }
        network.holdBack();
    }

    private void deliverVotes(Predicate<NetworkMessage> which) {
        network.deliver(network.inFlight(message -> which.test(message)
                && (message.kind() == MessageKind.REQUEST_VOTE
                        || message.kind() == MessageKind.REQUEST_VOTE_RESPONSE)));
    }

    /** A server with the highest term. */
    private int newest(Scene scene) {
        return Collections.max(scene.servers(), Comparator.comparingLong(run::currentTerm));
    }
}
