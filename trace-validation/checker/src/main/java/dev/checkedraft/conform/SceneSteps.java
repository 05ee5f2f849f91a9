package dev.checkedraft.conform;

import dev.checkedraft.conform.Scene.Reach;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.schedule.Decision.ChangeVoters;
import dev.checkedraft.schedule.Decision.Compact;
import dev.checkedraft.schedule.Decision.Crash;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.Drop;
import dev.checkedraft.schedule.Decision.HealAll;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Restart;
import dev.checkedraft.schedule.Decision.Send;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Plays {@linkplain Scene scenes} in a run. Messages that a scene leaves in flight wait, and may arrive in a later one.
 * This brings about rival leaders with different logs much more often than independent random steps do.
 */
final class SceneSteps {

    private static final int MOST_DELIVERIES = 60;
    private static final int ELECTION_ATTEMPTS = 4;

    private final ClusterRun run;
    private final Rng rng;
    private final int nodes;
    /** Messages that are older than this wait. */
    private long firstAge = 0;

    private int deliveries = 0;
    /** The candidates of all scenes so far. */
    private final List<Integer> candidates = new ArrayList<>();

    private boolean sendsSlices = false;

    SceneSteps(ClusterRun run, long seed) {
        this.run = run;
        this.rng = new Rng(seed);
        this.nodes = run.setup().nodes();
    }

    /** Lets the test send messages in the name of each leader, as another correct one might. */
    SceneSteps withSlices(boolean sends) {
        sendsSlices = sends;
        return this;
    }

    /** Plays random scenes. After each, elects a server that lacks an applied value, if there seems to be one. */
    void playRandom(int scenes) {
        run.step(new HealAll());
        attackAppliedValue();
        for (int k = 0; k < scenes; k++) {
            if (scenes - k >= 3 && nodes >= 3 && rng.chance(0.25)) {
                playReturnOfLeader();
                k += 2;
            } else if (run.hasOption(Extra.SNAPSHOTS) && nodes >= 3 && rng.chance(0.25)) {
                playWithUnheardFollowers();
            } else {
                // A former leader has entries that others lack, and may have kept what it knew of them.
                boolean isFormer = !candidates.isEmpty() && rng.chance(0.3);
                play(randomScene(isFormer ? Scene.any(rng, candidates) : 1 + rng.below(nodes)));
            }
            attackAppliedValue();
        }
    }

    Scene randomScene(int candidate) {
        return Scene.random(rng, nodes, candidate, run.likelyVoters(candidate));
    }

    /**
     * Plays three scenes like figure 8 of the paper. A leader's entries reach only a minority, the others elect a rival,
     * which may replace them, and the first leader is elected again.
     */
    private void playReturnOfLeader() {
        int first = 1 + rng.below(nodes);
        SortedSet<Integer> minority = Scene.group(rng, nodes, Set.of(first), (nodes - 1) / 2);
        play(Scene.of(first, majorityFor(first), minority, 1 + rng.below(5), rng.oneOf(Reach.REQUESTS, Reach.ALL)));

        List<Integer> others = IntStream.rangeClosed(1, nodes)
                .filter(node -> !minority.contains(node))
                .boxed()
                .toList();
        int rival = Scene.any(rng, others);
        SortedSet<Integer> voters = Scene.majorityOf(rng, nodes, rival, others);
        SortedSet<Integer> followers =
                new TreeSet<>(rng.oneOf(Set.of(rival), Set.of(rival, first), Set.of(rival, first)));
        if (rng.chance(0.25)) {
            followers.addAll(voters);
        }
        play(Scene.of(rival, voters, followers, rng.oneOf(0, 0, 1), Reach.ALL));

        voters = majorityFor(first);
        followers = rng.chance(0.5) ? voters : Scene.group(rng, nodes, Set.of(first), rng.oneOf(2, nodes / 2 + 1));
        play(Scene.of(first, voters, followers, rng.below(3), rng.oneOf(Reach.SOME, Reach.COMMIT, Reach.ALL)));
    }

    /** A bare majority elects a leader, and its other voters restart. Then a server that has heard of nothing asks them, too. */
    void playTwoElections() {
        SortedSet<Integer> voters = Scene.group(rng, nodes, Set.of(1), nodes / 2 + 1);
        play(Scene.of(1, voters, voters, 0, Reach.ELECTED));
        SortedSet<Integer> others =
                new TreeSet<>(IntStream.rangeClosed(2, nodes).boxed().toList());
        others.stream()
                .filter(node -> !voters.contains(node))
                .findFirst()
                .ifPresent(rival -> play(new Scene(rival, others, others, others, 0, Reach.ELECTED)));
        playRivals();
        playLast();
    }

    /** The votes in flight arrive. Then each server that leads replicates a value to a majority without the others. */
    void playRivals() {
        deliver(inFlight(message -> message.kind() == MessageKind.REQUEST_VOTE_RESPONSE));
        List<Integer> leaders = run.leaders();
        List<Integer> followers = IntStream.rangeClosed(1, nodes)
                .filter(node -> !leaders.contains(node))
                .boxed()
                .toList();
        for (int leader : leaders) {
            holdBack();
            propose(leader, 1);
            replicate(leader, Scene.majorityOf(rng, nodes, leader, followers), SceneSteps::never);
        }
    }

    /**
     * A leader asks to make the other servers voters, at once or one after the other, and reaches only these. Meanwhile,
     * the rest of the old voters elect a rival.
     */
    void playChangeOnOneSide() {
        playLast();
        for (int leader : run.leaders()) {
            SortedSet<Integer> wanted = lastVoters(leader);
            SortedSet<Integer> rivals = new TreeSet<>(wanted);
            rivals.remove(leader);
            SortedSet<Integer> side =
                    new TreeSet<>(IntStream.rangeClosed(1, nodes).boxed().toList());
            side.removeAll(rivals);
            if (rng.chance(0.5)) {
                run.step(new ChangeVoters(leader, List.copyOf(side)));
            } else {
                for (int node : side) {
                    if (wanted.add(node)) {
                        run.step(new ChangeVoters(leader, List.copyOf(wanted)));
                    }
                }
            }
            propose(leader, 1);
            replicate(leader, side, SceneSteps::never);
            if (!rivals.isEmpty()) {
                play(Scene.complete(Scene.any(rng, rivals), rivals));
            }
        }
    }

    /** A leader needs some followers for a majority, but their responses wait, and the others make one as well. */
    private void playWithUnheardFollowers() {
        int leader = 1 + rng.below(nodes);
        SortedSet<Integer> unheard = majorityFor(leader);
        SortedSet<Integer> heard = new TreeSet<>(IntStream.rangeClosed(1, nodes)
                .filter(node -> node == leader || !unheard.contains(node))
                .boxed()
                .toList());
        switch (rng.below(3)) {
            case 0 -> playCompactedFollowers(leader, unheard, heard);
            case 1 -> playLateSnapshot(leader, unheard, heard);
            default -> playRepeatedSnapshot(leader, unheard, heard);
        }
    }

    /**
     * The unheard followers commit and compact entries. The leader sends these entries again, with a
     * new one, and needs these followers to commit that.
     */
    private void playCompactedFollowers(int leader, SortedSet<Integer> unheard, SortedSet<Integer> heard) {
        play(Scene.of(leader, unheard, heard, 1 + rng.below(3), Reach.ALL));
        deliverRequests(leader, unheard);
        for (int follower : unheard) {
            if (follower != leader) {
                run.step(new Tick(follower)); // it may apply entries only now
                run.step(new Compact(follower));
            }
        }
        holdBack();
        propose(leader, 1);
        replicate(leader, unheard, SceneSteps::never);
    }

    /**
     * Only the unheard followers get the last entry. The leader compacts those before it, and sends a snapshot, which
     * arrives after it has counted their responses.
     */
    private void playLateSnapshot(int leader, SortedSet<Integer> unheard, SortedSet<Integer> heard) {
        play(Scene.complete(leader, IntStream.rangeClosed(1, nodes).boxed().toList()));
        List<NetworkMessage> first = proposeAndSend(leader, 2);
        deliver(first.stream().filter(message -> unheard.contains(message.to())).toList());
        deliver(proposeAndSend(leader, 1).stream()
                .filter(message -> unheard.contains(message.to()))
                .toList());
        List<NetworkMessage> responses = inFlight(message -> message.age() >= firstAge && message.to() == leader);
        holdBack();
        deliver(first.stream().filter(message -> heard.contains(message.to())).toList());
        deliver(inFlight(message -> message.age() >= firstAge && message.to() == leader));
        run.step(new Tick(leader)); // it may apply entries only now
        run.step(new Compact(leader));
        List<NetworkMessage> snapshots = proposeAndSend(leader, 1);
        deliver(responses);
        deliver(snapshots.stream()
                .filter(message -> unheard.contains(message.to()))
                .toList());
    }

    /** The unheard followers catch up by a snapshot, and commit another entry. Then the first requests arrive again. */
    private void playRepeatedSnapshot(int leader, SortedSet<Integer> unheard, SortedSet<Integer> heard) {
        play(Scene.of(leader, unheard, heard, 2, Reach.ALL));
        run.step(new Compact(leader));
        holdBack();
        replicate(leader, unheard, SceneSteps::never);
        List<NetworkMessage> requests = run.messages().stream()
                .filter(message -> message.age() >= firstAge && message.from() == leader && isWithin(message, unheard))
                .toList();
        long committed = run.commitIndex(leader);
        propose(leader, 1);
        replicate(leader, unheard, () -> run.commitIndex(leader) > committed);
        deliver(requests);
    }

    /** Returns the messages that a leader sends after some proposals, at once or with its next heartbeat. */
    private List<NetworkMessage> proposeAndSend(int leader, int count) {
        holdBack();
        propose(leader, count);
        for (int k = 0; k <= run.setup().heartbeatInterval() && run.messages().size() == firstAge; k++) {
            run.step(new Tick(leader));
        }
        return inFlight(message -> message.age() >= firstAge);
    }

    private SortedSet<Integer> majorityFor(int candidate) {
        return Scene.majorityOf(rng, nodes, candidate, run.likelyVoters(candidate));
    }

    private void attackAppliedValue() {
        int candidate = run.candidateWithoutLastValue();
        if (candidate > 0) {
            play(Scene.complete(candidate, run.likelyVoters(candidate)));
        }
    }

    /** Lets all servers follow one leader, so that they apply what they have. */
    void playLast() {
        int leader = run.leaders().stream()
                .max(Comparator.comparingLong(run::currentTerm))
                .orElse(1 + rng.below(nodes));
        play(Scene.complete(leader, IntStream.rangeClosed(1, nodes).boxed().toList()));
    }

    void play(Scene scene) {
        int candidate = scene.candidate();
        candidates.add(candidate);
        scene.restarts().forEach(node -> run.step(new Crash(node)));
        scene.voters().forEach(node -> run.step(new Restart(node)));
        scene.followers().forEach(node -> run.step(new Restart(node)));
        if (rng.chance(0.15)) {
            // A sender may wait until it learns what has become of its message.
            inFlight(message -> message.from() == candidate).forEach(message -> run.step(new Drop(message.ref())));
        }
        holdBack();
        if (scene.reach() == Reach.VOTES) {
            run.step(new Timeout(candidate));
            deliverRequests(candidate, scene.voters());
            return;
        }
        elect(candidate, scene.voters());
        compactSome(scene.voters());
        if (run.hasOption(Extra.MEMBERS) && run.leads(candidate) && rng.chance(0.5)) {
            changeVoters(candidate);
        }
        propose(candidate, scene.proposals());
        readFromLeaders();
        deliverLateTo(candidate, 0.3);
        sendSlices(candidate);
        replicate(scene);
        sendSlices(candidate);
        compactSome(scene.followers());
        while (rng.chance(0.25) && !run.messages().isEmpty()) {
            // Any earlier message arrives, perhaps again.
            List<NetworkMessage> all = run.messages();
            int recent = Math.min(all.size(), rng.oneOf(8, 30, all.size()));
            run.step(new Deliver(all.get(all.size() - 1 - rng.below(recent)).ref()));
        }
    }

    /** Stops as soon as the candidate leads, so that its first entries are still in flight. */
    void elect(int candidate, SortedSet<Integer> voters) {
        for (int attempt = 0; attempt < (voters.size() == 1 ? 1 : ELECTION_ATTEMPTS); attempt++) {
            if (run.leads(candidate)
                    && voters.stream().allMatch(voter -> run.currentTerm(voter) <= run.currentTerm(candidate))) {
                return;
            } else if (run.leads(candidate)) {
                waitFor(candidate, voters, run.setup().maxElectionTimeout() + 1, () -> !run.leads(candidate));
            }
            if (attempt == 2) {
                forgetLeader(voters);
            }
            run.step(new Timeout(candidate));
            deliverLateTo(candidate, 0.15);
            exchange(voters, MOST_DELIVERIES, () -> run.leads(candidate));
        }
    }

    /** Voters may refuse while they believe in a leader, and the candidate may still wait for earlier calls. */
    private void forgetLeader(SortedSet<Integer> voters) {
        boolean restarts = rng.chance(0.3);
        for (int voter : voters) {
            if (!(restarts && run.step(new Crash(voter)) && run.step(new Restart(voter)))) {
                IntStream.rangeClosed(0, run.setup().maxElectionTimeout()).forEach(tick -> run.step(new Tick(voter)));
            }
        }
        holdBack();
    }

    /** Every value is new, since equal values would hide a loss. */
    void propose(int node, int count) {
        for (int k = 0; k < count && run.leads(node); k++) {
            run.step(new Propose(node, "w" + run.checker.step()));
        }
    }

    /** Sends short slices that arrive at once, as do the responses. They leave a conflicting end of a log in place. */
    private void sendSlices(int leader) {
        while (sendsSlices && nodes > 1 && run.leads(leader) && rng.chance(0.5)) {
            int to = 1 + (leader + rng.below(nodes - 1)) % nodes;
            int after = rng.below(run.lastIndex(leader) + 1);
            if (run.step(new Send(leader, to, after, rng.oneOf(0, 0, 1), run.commitIndex(leader)))) {
                followUp(2);
            }
        }
    }

    private void readFromLeaders() {
        if (run.hasOption(Extra.READS) && rng.chance(0.6)) {
            run.leaders().forEach(leader -> run.step(new Read(leader)));
            readFromFollowers();
        }
    }

    /** Only the messages of these reads arrive: the request, a round of confirmations, and the index. */
    private void readFromFollowers() {
        for (int node = 1; node <= nodes && run.setup().options().contains(PortCapabilities.FOLLOWER_READS); node++) {
            if (!run.leads(node) && run.step(new Read(node))) {
                followUp(4);
            }
        }
    }

    private void replicate(Scene scene) {
        int leader = scene.candidate();
        SortedSet<Integer> group = scene.followers();
        long committed = run.commitIndex(leader) + rng.oneOf(0, 0, 1, 2);
        switch (scene.reach()) {
            case VOTES, ELECTED -> {}
            case REQUESTS -> deliverRequests(leader, group);
            case SOME -> exchange(group, 1 + rng.below(8), SceneSteps::never);
            case COMMIT -> replicate(leader, group, () -> run.commitIndex(leader) > committed);
            case ALL -> replicate(leader, group, SceneSteps::never);
        }
    }

    /** A Raft that has one call at a time on each link waits for those that were held back, so time must pass. */
    private void replicate(int leader, SortedSet<Integer> group, BooleanSupplier until) {
        if (!run.leads(leader)) {
            return;
        }
        int before = deliveries;
        int heartbeat = run.setup().heartbeatInterval() + 1;
        waitFor(leader, group, heartbeat, until);
        if (deliveries == before && group.size() > 1) {
            waitFor(leader, group, run.setup().maxElectionTimeout(), () -> deliveries > before);
            waitFor(leader, group, heartbeat, until);
        }
    }

    /** Time passes for one node alone, while its group exchanges messages. */
    private void waitFor(int node, Set<Integer> group, int ticks, BooleanSupplier until) {
        exchange(group, MOST_DELIVERIES, until);
        for (int k = 0; k < ticks && !until.getAsBoolean(); k++) {
            run.step(new Tick(node));
            exchange(group, MOST_DELIVERIES, until);
        }
    }

    /** Delivers the messages within a group, oldest first, and a few of them twice. */
    void exchange(Set<Integer> group, int most, BooleanSupplier until) {
        for (int k = 0; k < most && !until.getAsBoolean(); k++) {
            NetworkMessage next = run.links().inFlight().stream()
                    .filter(message -> message.age() >= firstAge && isWithin(message, group) && run.isUp(message.to()))
                    .min(Comparator.comparingLong(NetworkMessage::age))
                    .orElse(null);
            if (next == null || !run.step(new Deliver(next.ref()))) {
                return;
            }
            deliveries++;
            if (rng.chance(0.03)) {
                run.step(new Deliver(next.ref()));
            }
        }
    }

    private void deliverRequests(int from, Set<Integer> group) {
        deliver(inFlight(message -> message.age() >= firstAge && message.from() == from && isWithin(message, group)));
    }

    /** With some chance, the messages of some senders that have waited since earlier scenes reach a node. */
    private void deliverLateTo(int node, double chance) {
        if (rng.chance(chance)) {
            Set<Integer> senders = Scene.group(rng, nodes, Set.of(), 1 + rng.below(nodes));
            deliver(inFlight(
                    message -> message.age() < firstAge && message.to() == node && senders.contains(message.from())));
        }
    }

    /** Delivers what the last step has sent, then the answers to that, and so on. */
    void followUp(int rounds) {
        long since = run.record().id;
        for (int k = 0; k < rounds; k++) {
            long first = since;
            since = run.record().id + 1L;
            deliver(inFlight(message -> message.sentAt() >= first));
        }
    }

    private List<NetworkMessage> inFlight(Predicate<NetworkMessage> which) {
        return run.links().inFlight().stream()
                .filter(which)
                .sorted(Comparator.comparingLong(NetworkMessage::age))
                .toList();
    }

    private void deliver(List<NetworkMessage> messages) {
        messages.stream().limit(MOST_DELIVERIES).forEach(message -> run.step(new Deliver(message.ref())));
    }

    /** Lets all messages that are in flight now wait. */
    void holdBack() {
        firstAge = run.messages().size();
    }

    private static boolean never() {
        return false;
    }

    private static boolean isWithin(NetworkMessage message, Set<Integer> group) {
        return group.contains(message.from()) && group.contains(message.to());
    }

    private void compactSome(SortedSet<Integer> group) {
        if (run.hasOption(Extra.SNAPSHOTS) && rng.chance(0.3)) {
            (rng.chance(0.5) ? group : Set.of(Scene.any(rng, group))).forEach(node -> run.step(new Compact(node)));
        }
    }

    /** Asks to add or remove one voter, or to leave joint consensus. */
    private void changeVoters(int leader) {
        SortedSet<Integer> wanted = lastVoters(leader);
        int node = 1 + rng.below(nodes);
        if (run.voters(leader).size() == 1 && !wanted.remove(node)) {
            wanted.add(node);
        }
        if (!wanted.isEmpty()) {
            run.step(new ChangeVoters(leader, List.copyOf(wanted)));
        }
    }

    /** A server's voters; in joint consensus, the new ones. */
    private SortedSet<Integer> lastVoters(int node) {
        List<List<String>> sets = run.voters(node);
        SortedSet<Integer> voters = new TreeSet<>();
        sets.get(sets.size() - 1).forEach(voter -> voters.add(NodeIds.number(voter)));
        voters.remove(0); // the name of an unknown server
        return voters;
    }
}
