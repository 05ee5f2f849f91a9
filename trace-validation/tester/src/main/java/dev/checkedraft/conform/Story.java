package dev.checkedraft.conform;

import dev.checkedraft.conform.Scene.Election;
import dev.checkedraft.conform.Scene.Far;
import dev.checkedraft.conform.Scene.Fault;
import dev.checkedraft.conform.Scene.Fault.Moment;
import dev.checkedraft.conform.Scene.Near;
import dev.checkedraft.conform.Scene.Request;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.schedule.Decision.ChangeVoters;
import dev.checkedraft.schedule.Decision.Compact;
import dev.checkedraft.schedule.Decision.Drop;
import dev.checkedraft.schedule.Decision.HealAll;
import dev.checkedraft.schedule.Decision.Heartbeat;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Restart;
import dev.checkedraft.schedule.Decision.Send;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.Decision.Transfer;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Plays a few random {@linkplain Scene scenes} in a run, and then lets the most outdated server that can win take over.
 * Messages that a scene leaves in flight wait, and may arrive in a later one. This brings about rival leaders with
 * different logs much more often than independent random steps do.
 */
final class Story {
    @SuppressWarnings("UnnecessaryLambda") // the name says when a wait ends
    private static final BooleanSupplier NEVER = () -> false;

    private final ClusterRun run;
    private final Rng rng;
    private final StoryNetwork network;
    private final StoryElections elections;
    private final SceneGenerator generator;
    private final List<Integer> nodes;
    private final boolean hasReads;
    private final boolean sendsSlices;

    /** Decides on the rarest openings. */
    private final Rng rare;

    /** Whether the story is that of a situation, whose leaders always stand, and which has its own reads. */
    private boolean isOfSituation = false;

    private Scene scene;
    /** The number of servers that the leader has needed in the last part of this scene, with itself. */
    private int reached = 1;
    /** The last value that the leader of this scene was asked to append; empty if there is none, or it is applied. */
    private String pending = "";
    /** The number of applied values among which {@link #pending} was last looked for. */
    private long applied = 0;

    /** @param sendsSlices whether the test sends messages in the name of leaders, as other correct ones might */
    Story(ClusterRun run, long seed, boolean sendsSlices) {
        this.run = run;
        this.rng = new Rng(seed);
        this.rare = new Rng(~seed);
        this.network = new StoryNetwork(run, rng, rng.chance(0.06));
        this.elections = new StoryElections(run, network, rng);
        this.generator = new SceneGenerator(rng, run.setup(), run.hasOption(Extra.SNAPSHOTS));
        this.nodes = IntStream.rangeClosed(1, run.setup().nodes()).boxed().toList();
        this.hasReads = run.hasOption(Extra.READS) && rng.chance(0.55);
        this.sendsSlices = sendsSlices;
        List<Integer> servers = Scene.shuffled(rng, nodes);
        List<Integer> voters = numbers(run.setup().firstVoters().sets().get(0));
        if (rng.chance(0.7)) {
            servers.sort(Comparator.comparing(voters::contains)); // new voters will be near
        }
        int first = Scene.any(rng, run.leaders().isEmpty() || rng.chance(0.5) ? voters : run.leaders());
        this.scene = generator.scene(Scene.withFirst(first, servers));
    }

    /** Plays a story of about 200 inputs, which often begins with one of the {@link Openings}. */
    void play() {
        if (nodes.size() > 2 && rare.chance(hasReads ? 0.15 : 0.04)) {
            play(new Openings(rng, scene.servers()).leadsAgain(run.hasOption(Extra.SNAPSHOTS)), 0);
        } else if (nodes.size() > 2 && rng.chance(0.35)) {
            play(
                    new Openings(rng, scene.servers()).any(run.setup(), run.hasOption(Extra.SNAPSHOTS)),
                    rng.oneOf(0, 0, 1));
        } else {
            play(rng.oneOf(1, 2, 2, 3, 4, 6) + (generator.isContended ? 1 : 0));
        }
    }

    /** Plays a story that begins with a situation, which must fit the cluster. */
    void play(Situation situation) {
        isOfSituation = true;
        play(situation.scenes(run.setup(), rng), 0);
    }

    /** Plays a number of scenes, and the ending. If the run has begun, what its last step has sent may arrive first. */
    void play(int scenes) {
        play(scenes > 0 ? List.of(scene) : List.of(), Math.max(0, scenes - 1));
    }

    /** @param further the number of independent scenes after the opening */
    private void play(List<Scene> opening, int further) {
        for (int rounds = rng.oneOf(0, 0, 1, 2, 3), step = run.record().id; rounds > 0; rounds--) {
            long since = step;
            step = run.record().id + 1;
            network.deliver(network.inFlight(message -> message.sentAt() >= since));
        }
        run.step(new HealAll());
        nodes.forEach(node -> run.step(new Restart(node)));
        for (int k = 0; k < opening.size() + further; k++) {
            play(k < opening.size() ? opening.get(k) : generator.scene(generator.serversAfter(scene)));
            List<Integer> apart = elections.apartFromRival(scene.leader());
            if (!apart.isEmpty()) {
                lead(Scene.plain(apart, Election.RESUMED));
            }
            if (run.candidateWithoutLastValue() > 0 || hasRival()) {
                takeOver();
            }
        }
        // Without described logs, nothing shows that a value is in danger, and a further commit might save it.
        boolean goesOn = knowsLogs() || rng.chance(scene.near() == Near.PARTIAL_COMMIT ? 0.3 : 0.75);
        // A value that as few servers as possible hold is the easiest to lose.
        List<Integer> next = generator.serversAfter(scene);
        if (goesOn && leads() && rng.chance(generator.isContended ? 0.15 : 0.6)) {
            play(generator.lastCommit(scene));
        }
        if (goesOn && run.candidateWithoutLastValue() == 0 && rng.chance(generator.isContended ? 0.35 : 0.6)) {
            play(Scene.plain(next, Election.NEW));
        }
        if (network.hasSlowDisks() && leads() && rng.chance(0.7)) {
            // The far servers get the last entries, and stand before these are on their disks.
            play(new Scene(scene.servers(), Election.RESUMED, List.of(), Near.NOTHING, Far.EVERYTHING));
            play(new Scene(scene.servers(), Election.RESUMED, List.of(Request.VALUE), Near.LAST_COMMIT, Far.UNHEARD));
        }
        takeOver();
    }

    /** If the first server cannot win, the next one stands. */
    private void play(Scene next) {
        for (int candidate : next.servers()) {
            boolean stands =
                    isOfSituation || run.leads(candidate) || elections.shouldWin(candidate) || rng.chance(0.15);
            if (stands && (lead(next.withLeader(candidate)) || !next.election().needsWinner())) {
                break;
            }
        }
        inject(Moment.FAR);
        if (scene.far() == Far.DELAYED) {
            // Some leaders send entries or a snapshot only after a proposal, and a snapshot may not be ready at once.
            Collections.nCopies(rng.oneOf(0, 2, 2), Request.VALUE).forEach(this::request);
            network.deliver(waitingOnLinkTo(scene.farthest()));
        }
        readEverywhere();
    }

    /** Plays a scene up to its last faults, and returns whether its leader was elected. */
    private boolean lead(Scene next) {
        scene = next;
        reached = 1;
        pending = "";
        network.holdBack();
        reached = elections.elect(scene, () -> inject(Moment.TIMEOUT));
        if (!leads()) {
            return false;
        }
        long committed = run.commitIndex(scene.leader());
        inject(Moment.ELECTION);
        if (scene.election() == Election.CONTESTED) {
            elections.letRivalAsk(scene);
            // Two leaders of a term both commit a value, the second in takeOver.
            scene = hasRival() ? Scene.plain(scene.servers(), Election.RESUMED) : scene;
        }
        read(scene.leader());
        scene.requests().forEach(this::request);
        inject(Moment.REQUEST);
        sendSlices();
        reachNear(scene.near(), committed);
        inject(Moment.NEAR);
        sendSlices();
        reachFar();
        return true;
    }

    /** The servers stand in turn, the most outdated first. The winner commits a value. */
    private void takeOver() {
        // Without descriptions, a second leader only shows once it has committed, too.
        List<Integer> order = Scene.shuffled(rng, nodes);
        order.sort(Comparator.comparing(run::leads));
        int last = scene.leader();
        for (int rival : hasRival() || rng.chance(0.3) ? run.leaders() : List.<Integer>of()) {
            if (rival != last && run.leads(rival)) {
                lead(Scene.plain(Scene.withFirst(rival, order), Election.RESUMED));
            }
        }
        long[] lastHeard = new long[nodes.size() + 1];
        for (NetworkMessage message : network.sent(sent -> sent.kind() == MessageKind.APPEND_ENTRIES)) {
            lastHeard[message.from()] = message.age() + 2;
            lastHeard[message.to()] = message.isDelivered() ? message.age() + 1 : lastHeard[message.to()];
        }
        int suspect = run.candidateWithoutLastValue();
        order.sort(Comparator.comparing((Integer node) -> node != suspect)
                .thenComparing(node -> !(network.hasSlowDisks() && run.hasUnsyncedWrites(node)))
                .thenComparing(node -> run.likelyVoters(node).size())
                .thenComparing(node -> lastHeard[node]));
        for (int candidate : order) {
            Scene election = Scene.plain(Scene.withFirst(candidate, order), Election.NEW);
            boolean wins = lead(election);
            if (!wins && candidate == order.get(0) && rng.chance(knowsLogs() ? 0.3 : 0.5)) {
                // It may win once the servers have only what is on their disks.
                inject(new Fault(Fault.Kind.RESTART, Moment.FAR, Fault.Target.ALL));
                wins = lead(election);
            }
            if (wins) {
                readEverywhere();
                for (int k = rng.chance(0.7) ? 2 : 0; k > 0; k--) {
                    heartbeat(scene.servers(), NEVER);
                }
                return;
            }
        }
    }

    // Clients ---------------------------------------------------------------------------------------------------------

    private void request(Request request) {
        if (!leads()) {
            return;
        } else if (request == Request.VALUE) {
            pending = "w" + run.checker.step(); // equal values would hide a loss
            network.give(new Propose(scene.leader(), pending));
        } else if (request == Request.COMMIT) {
            prepareChange();
        } else if (!changeVoters(request)) {
            prepareChange();
            changeVoters(request);
        }
    }

    /** Most Rafts refuse a change until they have committed their log, and joint consensus must end first. */
    private void prepareChange() {
        reachNear(Near.LAST_COMMIT, 0);
        if (run.voters(scene.leader()).size() > 1 && network.give(new ChangeVoters(scene.leader(), nearestVoters()))) {
            reachNear(Near.LAST_COMMIT, 0);
        }
    }

    /** Returns whether the leader has accepted the change, or there is none to make. */
    private boolean changeVoters(Request request) {
        List<Integer> now = nearestVoters();
        List<Integer> wanted = new ArrayList<>(scene.servers());
        wanted.retainAll(now);
        if (request == Request.REPLACE_VOTERS) {
            wanted = scene.servers().subList(0, Math.min(nodes.size(), rng.oneOf(2, 3, 3)));
        } else if (request == Request.ADD_NEAREST && wanted.size() < nodes.size()) {
            scene.servers().stream()
                    .filter(node -> !now.contains(node))
                    .limit(1)
                    .forEach(wanted::add);
        } else if (wanted.size() > 1) {
            wanted.remove(request == Request.REMOVE_LEADER ? 0 : wanted.size() - 1);
        }
        int last = run.lastIndex(scene.leader());
        return !network.give(new ChangeVoters(scene.leader(), wanted)) || run.lastIndex(scene.leader()) > last;
    }

    /** The leader's voters; in joint consensus, the set with the nearer servers. */
    private List<Integer> nearestVoters() {
        List<Integer> voters = Collections.min(
                run.voters(scene.leader()).stream().map(Story::numbers).toList(),
                Comparator.comparingDouble(set -> set.stream()
                        .mapToInt(scene.servers()::indexOf)
                        .average()
                        .orElse(0)));
        return voters.isEmpty() ? nodes : voters;
    }

    /** Also reads at leaders that have been replaced, and must not answer. */
    private void readEverywhere() {
        boolean followersRead = run.setup().options().contains(PortCapabilities.FOLLOWER_READS);
        nodes.stream()
                .filter(node -> run.leads(node) || (followersRead && rng.chance(0.5)))
                .forEach(this::read);
    }

    /** Old messages may arrive, and then only those of the read, mostly at servers that do not depose a leader. */
    private void read(int node) {
        for (int k = hasReads && !isOfSituation ? rng.oneOf(0, 0, 1, 1, 2) : 0; k > 0; k--) {
            int first = run.messages().size();
            if (!network.give(new Read(node))) {
                return;
            }
            List<Integer> group = new ArrayList<>(nodes);
            group.removeIf(other -> run.currentTerm(other) > run.currentTerm(node) && rng.chance(0.7));
            if (rng.chance(0.5)) {
                network.repeat(List.of(node), rng.oneOf(2, 12, 12), false);
            }
            network.exchange(first, false, group, NEVER);
        }
    }

    // Replication -----------------------------------------------------------------------------------------------------

    /** @param committed the leader's commit index at the beginning of the scene */
    private void reachNear(Near near, long committed) {
        int leader = scene.leader();
        BooleanSupplier hasMoved = () -> run.commitIndex(leader) > committed;
        BooleanSupplier isComplete = () -> knowsLogs()
                ? run.commitIndex(leader) >= run.lastIndex(leader)
                : hasMoved.getAsBoolean() && !hasPendingValue();
        switch (near) {
            case NOTHING -> reached = 1;
            case MINORITY -> reachUntil(() -> reached >= nodes.size() / 2, NEVER);
            case PARTIAL_COMMIT -> {
                long more = rng.below((int) (knowsLogs() ? Math.max(1, run.lastIndex(leader) - committed - 1) : 3));
                reachUntil(hasMoved, () -> run.commitIndex(leader) > committed + more);
            }
            case LAST_COMMIT, ANNOUNCED_COMMIT -> {
                reachUntil(isComplete, isComplete);
                // A server may write or apply only when its clock ticks.
                for (int k = 0; k < run.setup().heartbeatInterval() && leads() && !isComplete.getAsBoolean(); k++) {
                    nodes.forEach(node -> network.give(new Tick(node)));
                    exchange(scene.servers(), isComplete);
                }
            }
        }
        if (near == Near.ANNOUNCED_COMMIT) {
            heartbeat(scene.servers().subList(0, reached), NEVER);
        }
    }

    /** The leader reaches one more server at a time. {@code stops} ends the exchange with that server early. */
    private void reachUntil(BooleanSupplier isEnough, BooleanSupplier stops) {
        reached = 1;
        while (reached < nodes.size() && leads() && !isEnough.getAsBoolean()) {
            catchUp(scene.servers().subList(0, ++reached), stops);
        }
    }

    private void reachFar() {
        List<Integer> far = scene.servers().subList(reached, nodes.size());
        int leader = scene.leader();
        int farthest = scene.farthest();
        switch (!leads() || (far.isEmpty() && scene.far() != Far.EVERYTHING) ? Far.NOTHING : scene.far()) {
            case NOTHING -> {}
            case UNHEARD, DELAYED -> {
                if (rng.chance(scene.far() == Far.UNHEARD ? 0.65 : 0.25)) {
                    network.give(new Heartbeat(leader)); // they also learn what is committed
                }
                network.deliverRequests(leader, rng.chance(0.5) ? far : List.of(farthest));
            }
            case INTERRUPTED -> {
                for (int k = rng.oneOf(2, 8, 8); k > 0 && !(knowsLogs() && run.haveSameLog(leader, farthest)); k--) {
                    network.crashSoon(farthest, 1);
                    catchUp(List.of(leader, farthest), () -> !network.crashesSoon(farthest));
                }
            }
            case SNAPSHOT -> {
                network.give(new Compact(leader));
                network.holdBack();
                catchUp(List.of(leader, farthest), NEVER);
            }
            case EVERYTHING -> {
                far.forEach(node -> catchUp(List.of(leader, node), NEVER));
                heartbeat(scene.servers(), NEVER);
            }
        }
    }

    /** The leader brings the last server of a group up to date. */
    private void catchUp(List<Integer> group, BooleanSupplier until) {
        int follower = group.get(group.size() - 1);
        BooleanSupplier isDone = () -> until.getAsBoolean() || !leads();
        if (exchange(group, isDone) && knowsLogs() && run.haveSameLog(scene.leader(), follower)) {
            return;
        }
        boolean hasHeard = heartbeat(group, isDone);
        if (!isDone.getAsBoolean() && (knowsLogs() ? !run.haveSameLog(scene.leader(), follower) : !hasHeard)) {
            // The leader may wait until it learns what has become of its earlier messages, or until they time out.
            List<NetworkMessage> waiting = waitingOnLinkTo(follower);
            waiting.forEach(message -> run.step(new Drop(message.ref())));
            for (int k = 0; k < 5 && !waiting.isEmpty() && !heartbeat(group, isDone); k++) {
                network.give(new Tick(scene.leader()));
            }
        }
    }

    /** Returns whether any message arrived within the group. */
    private boolean heartbeat(List<Integer> group, BooleanSupplier until) {
        if (!until.getAsBoolean()) {
            network.give(new Heartbeat(scene.leader()));
        }
        return exchange(group, until);
    }

    private boolean exchange(List<Integer> group, BooleanSupplier until) {
        return network.exchange(scene.near() != Near.PARTIAL_COMMIT && rng.chance(0.7), group, until);
    }

    /** Sends short slices that arrive at once, as do the responses. They leave a conflicting end of a log in place. */
    private void sendSlices() {
        int leader = scene.leader();
        while (sendsSlices && nodes.size() > 1 && leads() && rng.chance(0.5)) {
            int to = Scene.any(rng, scene.followers());
            int first = run.messages().size();
            int after = rng.below(run.lastIndex(leader) + 1);
            network.give(new Send(leader, to, after, rng.oneOf(0, 0, 1), run.commitIndex(leader)));
            network.exchange(
                    first, false, List.of(leader, to), () -> run.messages().size() > first + 2);
        }
    }

    // Faults ----------------------------------------------------------------------------------------------------------

    private void inject(Moment moment) {
        scene.faults().stream().filter(fault -> fault.after() == moment).forEach(this::inject);
    }

    private void inject(Fault fault) {
        List<Integer> servers = switch (fault.target()) {
            case LEADER -> List.of(scene.leader());
            case NEAR -> scene.servers().subList(1, Math.min(nodes.size(), Math.max(2, reached)));
            case FARTHEST -> List.of(scene.farthest());
            case FOLLOWERS -> scene.followers();
            case ALL -> scene.servers();
        };
        if (fault.kind() == Fault.Kind.COMPACT || (fault.kind() == Fault.Kind.RESTART && rng.chance(0.4))) {
            servers.forEach(node -> network.give(new Compact(node)));
        }
        switch (fault.kind()) {
            case CRASH_WITHIN -> servers.forEach(node -> network.crashSoon(node, 0.7));
            case COMPACT -> {
                if (servers.contains(scene.leader())) {
                    network.give(new Heartbeat(scene.leader())); // its snapshot is now in flight
                }
            }
            case RESTART -> servers.forEach(network::restart);
            case OLD_REQUESTS -> {
                network.deliverRequests(scene.leader(), rng.chance(0.8) ? servers : List.of()); // they learn its term
                network.deliverOld(scene.leader(), servers);
            }
            case LATE_TRANSFER -> servers.forEach(this::transferLate);
            case ISOLATED_READ -> servers.forEach(this::readIsolated);
            case LATE_MESSAGES -> network.deliverLate(servers, scene.leader());
            case REPEATED_MESSAGES -> network.repeat(servers, rng.oneOf(2, 12, 12), rng.chance(0.55));
            case REPEATED_EXCHANGE -> {
                int first = run.messages().size();
                network.repeat(servers, 1, false);
                network.exchange(first, false, scene.servers(), () -> run.candidateWithoutLastValue() > 0);
            }
        }
    }

    private void transferLate(int successor) {
        int first = run.messages().size();
        network.give(new Transfer(scene.leader(), successor));
        List<NetworkMessage> request = network.inFlight(message -> message.age() >= first && message.to() == successor);
        network.holdBack();
        // The other messages arrive, so that the leader goes on leading.
        for (int tick = 0; tick <= run.setup().minElectionTimeout() && leads(); tick++) {
            network.give(new Tick(scene.leader()));
            if (tick % run.setup().heartbeatInterval() == 0) {
                network.exchange(false, scene.servers(), NEVER);
            }
        }
        scene.followers().forEach(network::restart); // they forget their leader, and so grant requests
        network.holdBack();
        network.give(new Timeout(successor));
        network.deliverRequests(successor, scene.followers());
        network.deliver(request);
    }

    private void readIsolated(int node) {
        int first = run.messages().size();
        network.give(new Read(node));
        List<Integer> behind = nodes.stream()
                .filter(other -> run.currentTerm(other) <= run.currentTerm(node))
                .toList();
        network.exchange(first, false, behind, NEVER);
    }

    /** Without a described log, only the values that the servers apply show how far the leader has got. */
    private boolean hasPendingValue() {
        if (run.counts.applied > applied && !pending.isEmpty()) {
            applied = run.counts.applied;
            boolean isApplied = run.history.upTo(run.checker.step()).stream()
                    .anyMatch(moment ->
                            moment.applied.stream().anyMatch(its -> its.value().equals(pending)));
            pending = isApplied ? "" : pending;
        }
        return run.counts.applied > 0 && !pending.isEmpty();
    }

    /** Whether another server leads in the leader's term. */
    private boolean hasRival() {
        long term = run.currentTerm(scene.leader());
        return leads()
                && run.leaders().stream()
                                .filter(node -> run.currentTerm(node) == term)
                                .count()
                        > 1;
    }

    private List<NetworkMessage> waitingOnLinkTo(int follower) {
        return network.inFlight(message -> StoryNetwork.isBetween(message, scene.leader(), follower));
    }

    private boolean leads() {
        return run.leads(scene.leader());
    }

    private boolean knowsLogs() {
        return run.lastIndex(scene.leader()) > 0;
    }

    private static List<Integer> numbers(List<String> names) {
        return names.stream().map(NodeIds::number).filter(node -> node > 0).toList();
    }
}
