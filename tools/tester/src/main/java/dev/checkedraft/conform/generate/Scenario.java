package dev.checkedraft.conform.generate;

import dev.checkedraft.conform.generate.Phase.CatchUp;
import dev.checkedraft.conform.generate.Phase.Election;
import dev.checkedraft.conform.generate.Phase.Fault;
import dev.checkedraft.conform.generate.Phase.Fault.Trigger;
import dev.checkedraft.conform.generate.Phase.Replication;
import dev.checkedraft.conform.generate.Phase.Request;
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

/**
 * Generates a structured run: a few random {@linkplain Phase phases}, followed by a failover to the most outdated
 * server that can win. Messages left in flight by one phase may arrive in a later one. This produces competing leaders
 * with divergent logs far more often than independent random steps do.
 *
 * <p>An applied value is <i>at risk</i> if a server that lacks it could win an election. The tester can see this only
 * if it knows the logs, which an adapter need not describe.
 */
public final class Scenario {
    @SuppressWarnings("UnnecessaryLambda") // a named stop condition reads better
    private static final BooleanSupplier NEVER = () -> false;

    private final ClusterRun run;
    private final Rng rng;
    private final ScenarioNetwork network;
    private final ScenarioElections elections;
    private final PhaseGenerator generator;
    private final List<Integer> nodes;
    private final boolean hasReads;
    private final boolean sendsSlices;

    /** The random generator that decides whether to open with {@link ScenarioPrefixes#staleRequests}. */
    private final Rng rarePrefixRng;

    /**
     * Whether this is a {@link DirectedScenario}, whose candidates campaign even if they cannot win, and which gets no
     * random reads.
     */
    private boolean isDirected = false;

    private Phase phase;
    /** The number of servers, including the leader, that were contacted in the last election or replication stage. */
    private int contacted = 1;
    /** The last value proposed in this phase; empty if there is none or it has been applied. */
    private String pendingValue = "";
    /** The count of applied values when {@link #pendingValue} was last checked. */
    private long lastAppliedCount = 0;

    /** Creates a scenario. If {@code sendsSlices} is set, it sends synthetic AppendEntries on behalf of leaders. */
    public Scenario(ClusterRun run, long seed, boolean sendsSlices) {
        this.run = run;
        this.rng = new Rng(seed);
        this.rarePrefixRng = new Rng(~seed);
        this.network = new ScenarioNetwork(run, rng, /* duplicatesResponses= */ rng.chance(0.06));
        this.elections = new ScenarioElections(run, network, rng);
        this.generator = new PhaseGenerator(rng, run.setup(), run.hasOption(Extra.SNAPSHOTS));
        this.nodes = Phase.allServers(run.setup().nodes());
        this.hasReads = run.hasOption(Extra.READS) && rng.chance(0.55);
        this.sendsSlices = sendsSlices;
        List<Integer> servers = Phase.shuffled(rng, nodes);
        List<Integer> voters = nodeNumbers(run.setup().firstVoters().sets().get(0));
        if (rng.chance(0.7)) {
            servers.sort(Comparator.comparing(voters::contains)); // non-voters come first
        }
        int first = rng.pick(run.leaders().isEmpty() || rng.chance(0.5) ? voters : run.leaders());
        this.phase = generator.phase(Phase.withFirst(first, servers));
    }

    /** Plays a random scenario of about 200 inputs, often starting with one of the {@link ScenarioPrefixes}. */
    public void play() {
        if (nodes.size() > 2 && rarePrefixRng.chance(hasReads ? 0.15 : 0.04)) {
            playScenario(new ScenarioPrefixes(rng, phase.servers()).staleRequests(run.hasOption(Extra.SNAPSHOTS)), 0);
        } else if (nodes.size() > 2 && rng.chance(0.35)) {
            playScenario(
                    new ScenarioPrefixes(rng, phase.servers()).choose(run.setup(), run.hasOption(Extra.SNAPSHOTS)),
                    rng.oneOf(0, 0, 1));
        } else {
            play(rng.oneOf(1, 2, 2, 3, 4, 6) + (generator.isContended ? 1 : 0));
        }
    }

    /** Plays a directed scenario, which must fit the cluster. */
    public void play(DirectedScenario directed) {
        isDirected = true;
        List<Phase> phases = directed.phases(run.setup(), rng);
        if (directed.endsInOutage()) {
            phases.forEach(this::playPhase);
            new Outage(run, rng).play(phase.servers());
        } else {
            playScenario(phases, 0);
        }
    }

    /** Extends the run by this many random phases and a failover, sometimes after delivering its last messages. */
    public void play(int phases) {
        playScenario(phases > 0 ? List.of(phase) : List.of(), Math.max(0, phases - 1));
    }

    /** Plays the prefix, then this many random phases, and finally tries to lose a committed value. */
    private void playScenario(List<Phase> prefix, int extraPhases) {
        // The first round delivers the messages of the run's last step, and each later one those of the round before.
        int roundStart = run.record().id;
        for (int rounds = rng.oneOf(0, 0, 1, 2, 3); rounds > 0; rounds--) {
            long since = roundStart;
            roundStart = run.record().id + 1;
            network.deliver(network.inFlight(message -> message.sentAt() >= since));
        }
        run.step(new HealAll());
        nodes.forEach(node -> run.step(new Restart(node)));
        for (int k = 0; k < prefix.size() + extraPhases; k++) {
            playPhase(k < prefix.size() ? prefix.get(k) : generator.phase(generator.serversAfter(phase)));
            List<Integer> disjointOrder = elections.findDisjointQuorum(phase.leader());
            if (!disjointOrder.isEmpty()) {
                electAndReplicate(Phase.commitOneValue(disjointOrder, Election.RESUMED));
            }
            if (run.candidateWithoutLastValue() > 0 || hasSecondLeader()) {
                failOver();
            }
        }
        commitLastValues();
        failOver();
        run.settleAnswers();
    }

    /** May commit further values before the final failover, since values with few replicas are the easiest to lose. */
    private void commitLastValues() {
        // Without described logs, a value at risk cannot be detected, and another commit might mask the bug.
        boolean commitsMore = knowsLogs() || rng.chance(phase.replication() == Replication.PARTIAL_COMMIT ? 0.3 : 0.75);
        List<Integer> next = generator.serversAfter(phase);
        if (commitsMore && hasLeader() && rng.chance(generator.isContended ? 0.15 : 0.6)) {
            playPhase(generator.lastCommit(phase));
        }
        if (commitsMore && run.candidateWithoutLastValue() == 0 && rng.chance(generator.isContended ? 0.35 : 0.6)) {
            playPhase(Phase.commitOneValue(next, Election.NEW));
        }
        if (network.hasSlowDisks() && hasLeader() && rng.chance(0.7)) {
            // The remaining followers receive the last entries, and campaign before fsyncing them.
            playPhase(new Phase(phase.servers(), Election.RESUMED, List.of(), Replication.NOTHING, CatchUp.EVERYTHING));
            playPhase(new Phase(
                    phase.servers(),
                    Election.RESUMED,
                    List.of(Request.VALUE),
                    Replication.FULL_COMMIT,
                    CatchUp.RESPONSES_HELD));
        }
    }

    /** Plays a phase. If its first server cannot win, the next one campaigns. */
    private void playPhase(Phase next) {
        for (int candidate : next.servers()) {
            boolean campaigns = isDirected || run.leads(candidate) || elections.canWin(candidate) || rng.chance(0.15);
            if (campaigns
                    && (electAndReplicate(next.withLeader(candidate))
                            || !next.election().needsWinner())) {
                break;
            }
        }
        inject(Trigger.CATCH_UP);
        if (phase.catchUp() == CatchUp.DELAYED) {
            // Some leaders send entries or a snapshot only after a proposal, and a snapshot may not be ready at once.
            Collections.nCopies(rng.oneOf(0, 2, 2), Request.VALUE).forEach(this::request);
            network.deliver(inFlightWith(phase.farthest()));
        }
        readEverywhere();
    }

    /** Runs a phase up to the end of its catch-up stage, and returns whether its leader was elected. */
    private boolean electAndReplicate(Phase next) {
        phase = next;
        contacted = 1;
        pendingValue = "";
        network.holdBack();
        contacted = elections.elect(phase, () -> inject(Trigger.TIMEOUT));
        if (!hasLeader()) {
            return false;
        }
        long committed = run.commitIndex(phase.leader());
        inject(Trigger.ELECTION);
        if (phase.election() == Election.CONTESTED) {
            elections.deliverRivalVotes(phase);
            // If the term has two leaders, both commit a value; the second does so in failOver.
            phase = hasSecondLeader() ? Phase.commitOneValue(phase.servers(), Election.RESUMED) : phase;
        }
        read(phase.leader());
        phase.requests().forEach(this::request);
        inject(Trigger.REQUEST);
        sendSlices();
        replicate(phase.replication(), committed);
        inject(Trigger.REPLICATION);
        sendSlices();
        catchUpRemaining();
        return true;
    }

    /** Lets the servers campaign in turn, the most outdated first, until one wins and commits a value. */
    private void failOver() {
        // If messages are not described, two leaders in one term show only once both have committed.
        List<Integer> order = Phase.shuffled(rng, nodes);
        order.sort(Comparator.comparing(run::leads));
        int lastLeader = phase.leader();
        for (int rival : hasSecondLeader() || rng.chance(0.3) ? run.leaders() : List.<Integer>of()) {
            if (rival != lastLeader && run.leads(rival)) {
                electAndReplicate(Phase.commitOneValue(Phase.withFirst(rival, order), Election.RESUMED));
            }
        }
        // Estimate how outdated each server is from the last AppendEntries that it sent or received: 0 if there was
        // none, and a recipient ranks just below the sender.
        long[] lastHeard = new long[nodes.size() + 1];
        for (NetworkMessage message : network.sent(sent -> sent.kind() == MessageKind.APPEND_ENTRIES)) {
            lastHeard[message.from()] = message.age() + 2;
            lastHeard[message.to()] = message.isDelivered() ? message.age() + 1 : lastHeard[message.to()];
        }
        int riskyCandidate = run.candidateWithoutLastValue();
        order.sort(Comparator.comparing((Integer node) -> node != riskyCandidate)
                .thenComparing(node -> !(network.hasSlowDisks() && run.hasUnsyncedWrites(node)))
                .thenComparingInt(node -> run.likelyVoters(node).size())
                .thenComparingLong(node -> lastHeard[node]));
        for (int candidate : order) {
            Phase election = Phase.commitOneValue(Phase.withFirst(candidate, order), Election.NEW);
            boolean wins = electAndReplicate(election);
            if (!wins && candidate == order.get(0) && rng.chance(knowsLogs() ? 0.3 : 0.5)) {
                // The candidate may win once the servers have lost their unsynced writes.
                inject(new Fault(Fault.Kind.RESTART, Trigger.CATCH_UP, Fault.Target.ALL));
                wins = electAndReplicate(election);
            }
            if (wins) {
                readEverywhere();
                for (int k = rng.chance(0.7) ? 2 : 0; k > 0; k--) {
                    heartbeat(phase.servers(), NEVER);
                }
                return;
            }
        }
    }

    // Clients ---------------------------------------------------------------------------------------------------------

    private void request(Request request) {
        if (!hasLeader()) {
            return;
        } else if (request == Request.VALUE) {
            pendingValue = "w" + run.stepNumber(); // equal values would hide a loss
            network.submit(new Propose(phase.leader(), pendingValue));
        } else if (request == Request.COMMIT) {
            prepareChange();
        } else if (!changeVoters(request)) {
            prepareChange();
            changeVoters(request);
        }
    }

    /** Commits the log and leaves joint consensus, which most implementations require before a change. */
    private void prepareChange() {
        replicate(Replication.FULL_COMMIT, 0);
        if (run.voters(phase.leader()).size() > 1
                && network.submit(new ChangeVoters(phase.leader(), nearestVoters()))) {
            replicate(Replication.FULL_COMMIT, 0);
        }
    }

    /** Requests a membership change. Returns whether the leader accepted it, or the request did not apply. */
    private boolean changeVoters(Request request) {
        List<Integer> current = nearestVoters();
        List<Integer> wanted = new ArrayList<>(phase.servers());
        wanted.retainAll(current);
        if (request == Request.REPLACE_VOTERS) {
            wanted = phase.servers().subList(0, Math.min(nodes.size(), rng.oneOf(2, 3, 3)));
        } else if (request == Request.ADD_NEAREST && wanted.size() < nodes.size()) {
            phase.servers().stream()
                    .filter(node -> !current.contains(node))
                    .limit(1)
                    .forEach(wanted::add);
        } else if (wanted.size() > 1) {
            wanted.remove(/* index */ request == Request.REMOVE_LEADER ? 0 : wanted.size() - 1);
        }
        int oldLength = run.lastIndex(phase.leader());
        return !network.submit(new ChangeVoters(phase.leader(), wanted)) || run.lastIndex(phase.leader()) > oldLength;
    }

    /** The leader's voters; in joint consensus, the voter set that comes earlier in the phase's contact order. */
    private List<Integer> nearestVoters() {
        List<Integer> voters = Collections.min(
                run.voters(phase.leader()).stream().map(Scenario::nodeNumbers).toList(),
                Comparator.comparingDouble(set -> set.stream()
                        .mapToInt(phase.servers()::indexOf)
                        .average()
                        .orElse(0)));
        return voters.isEmpty() ? nodes : voters;
    }

    /** Reads from all leaders, including deposed ones, which must not answer. */
    private void readEverywhere() {
        boolean followersRead = run.setup().options().contains(PortCapabilities.FOLLOWER_READS);
        nodes.stream()
                .filter(node -> run.leads(node) || (followersRead && rng.chance(0.5)))
                .forEach(this::read);
    }

    /**
     * Submits up to two reads to a node, and sometimes redelivers old messages to it. Messages to and from servers with
     * a newer term are usually held back, so that a deposed leader does not notice.
     */
    private void read(int node) {
        for (int k = hasReads && !isDirected ? rng.oneOf(0, 0, 1, 1, 2) : 0; k > 0; k--) {
            int firstNew = run.messages().size();
            if (!network.submit(new Read(node))) {
                return;
            }
            List<Integer> group = new ArrayList<>(nodes);
            group.removeIf(other -> run.currentTerm(other) > run.currentTerm(node) && rng.chance(0.7));
            if (rng.chance(0.5)) {
                network.redeliver(List.of(node), rng.oneOf(2, 12, 12), false);
            }
            network.exchange(firstNew, false, group, NEVER);
        }
    }

    // Replication -----------------------------------------------------------------------------------------------------

    /**
     * Replicates the leader's log as far as {@code replication} specifies.
     *
     * @param initialCommit the leader's commit index at the beginning of the phase
     */
    private void replicate(Replication replication, long initialCommit) {
        int leader = phase.leader();
        BooleanSupplier hasCommitted = () -> run.commitIndex(leader) > initialCommit;
        BooleanSupplier isComplete = () -> knowsLogs()
                ? run.commitIndex(leader) >= run.lastIndex(leader)
                : hasCommitted.getAsBoolean() && !hasPendingValue();
        switch (replication) {
            case NOTHING -> contacted = 1;
            case MINORITY -> replicateUntil(() -> contacted >= nodes.size() / 2, NEVER);
            case PARTIAL_COMMIT -> {
                long extra =
                        rng.below((int) (knowsLogs() ? Math.max(1, run.lastIndex(leader) - initialCommit - 1) : 3));
                replicateUntil(hasCommitted, () -> run.commitIndex(leader) > initialCommit + extra);
            }
            case FULL_COMMIT, ANNOUNCED_COMMIT -> {
                replicateUntil(isComplete, isComplete);
                // A server may write or apply only when its clock ticks.
                for (int k = 0; k < run.setup().heartbeatInterval() && hasLeader() && !isComplete.getAsBoolean(); k++) {
                    nodes.forEach(node -> network.submit(new Tick(node)));
                    exchange(phase.servers(), isComplete);
                }
            }
        }
        if (replication == Replication.ANNOUNCED_COMMIT) {
            heartbeat(phase.servers().subList(0, contacted), NEVER);
        }
    }

    /**
     * Replicates to one more follower at a time, until {@code isEnough} holds.
     *
     * @param endsExchange whether to stop delivering messages to and from the current follower
     */
    private void replicateUntil(BooleanSupplier isEnough, BooleanSupplier endsExchange) {
        contacted = 1;
        while (contacted < nodes.size() && hasLeader() && !isEnough.getAsBoolean()) {
            catchUp(phase.servers().subList(0, ++contacted), endsExchange);
        }
    }

    private void catchUpRemaining() {
        List<Integer> remaining = phase.servers().subList(contacted, nodes.size());
        int leader = phase.leader();
        int farthest = phase.farthest();
        boolean isSkipped = !hasLeader() || (remaining.isEmpty() && phase.catchUp() != CatchUp.EVERYTHING);
        switch (isSkipped ? CatchUp.NOTHING : phase.catchUp()) {
            case NOTHING -> {}
            case RESPONSES_HELD, DELAYED -> {
                if (rng.chance(phase.catchUp() == CatchUp.RESPONSES_HELD ? 0.65 : 0.25)) {
                    network.submit(new Heartbeat(leader)); // the followers also learn what is committed
                }
                network.deliverRequests(leader, rng.chance(0.5) ? remaining : List.of(farthest));
            }
            case INTERRUPTED -> {
                for (int k = rng.oneOf(2, 8, 8); k > 0 && !(knowsLogs() && run.haveSameLog(leader, farthest)); k--) {
                    network.crashSoon(farthest, 1);
                    catchUp(List.of(leader, farthest), () -> !network.crashesSoon(farthest));
                }
            }
            case SNAPSHOT -> {
                network.submit(new Compact(leader));
                network.holdBack();
                catchUp(List.of(leader, farthest), NEVER);
            }
            case EVERYTHING -> {
                remaining.forEach(node -> catchUp(List.of(leader, node), NEVER));
                heartbeat(phase.servers(), NEVER);
            }
        }
    }

    /** Lets the leader bring the last server of the group up to date, stopping early if {@code until} holds. */
    private void catchUp(List<Integer> group, BooleanSupplier until) {
        int follower = group.getLast();
        BooleanSupplier isDone = () -> until.getAsBoolean() || !hasLeader();
        if (exchange(group, isDone) && knowsLogs() && run.haveSameLog(phase.leader(), follower)) {
            return;
        }
        boolean hasDelivered = heartbeat(group, isDone);
        if (!isDone.getAsBoolean() && (knowsLogs() ? !run.haveSameLog(phase.leader(), follower) : !hasDelivered)) {
            // The leader may be waiting for its in-flight messages to fail or time out.
            List<NetworkMessage> waiting = inFlightWith(follower);
            waiting.forEach(message -> run.step(new Drop(message.ref())));
            for (int k = 0; k < 5 && !waiting.isEmpty() && !heartbeat(group, isDone); k++) {
                network.submit(new Tick(phase.leader()));
            }
        }
    }

    /** Triggers a heartbeat, and delivers messages within the group. Returns whether any message arrived. */
    private boolean heartbeat(List<Integer> group, BooleanSupplier until) {
        if (!until.getAsBoolean()) {
            network.submit(new Heartbeat(phase.leader()));
        }
        return exchange(group, until);
    }

    private boolean exchange(List<Integer> group, BooleanSupplier until) {
        return network.exchange(phase.replication() != Replication.PARTIAL_COMMIT && rng.chance(0.7), group, until);
    }

    /** Sends and delivers short synthetic AppendEntries, which leave a conflicting log suffix in place. */
    private void sendSlices() {
        int leader = phase.leader();
        while (sendsSlices && nodes.size() > 1 && hasLeader() && rng.chance(0.5)) {
            int to = rng.pick(phase.followers());
            int firstNew = run.messages().size();
            int prevLogIndex = rng.below(run.lastIndex(leader) + 1);
            network.submit(new Send(leader, to, prevLogIndex, rng.oneOf(0, 0, 1), run.commitIndex(leader)));
            network.exchange(
                    firstNew, false, List.of(leader, to), () -> run.messages().size() > firstNew + 2);
        }
    }

    // Faults ----------------------------------------------------------------------------------------------------------

    private void inject(Trigger trigger) {
        phase.faults().stream().filter(fault -> fault.after() == trigger).forEach(this::inject);
    }

    private void inject(Fault fault) {
        List<Integer> servers = switch (fault.target()) {
            case LEADER -> List.of(phase.leader());
            case QUORUM -> phase.servers().subList(1, Math.min(nodes.size(), Math.max(2, contacted)));
            case FARTHEST -> List.of(phase.farthest());
            case FOLLOWERS -> phase.followers();
            case ALL -> phase.servers();
        };
        if (fault.kind() == Fault.Kind.COMPACT || (fault.kind() == Fault.Kind.RESTART && rng.chance(0.4))) {
            servers.forEach(node -> network.submit(new Compact(node)));
        }
        switch (fault.kind()) {
            case CRASH_WITHIN -> servers.forEach(node -> network.crashSoon(node, 0.7));
            case COMPACT -> {
                if (servers.contains(phase.leader())) {
                    network.submit(new Heartbeat(phase.leader())); // its snapshot is now in flight
                }
            }
            case RESTART -> servers.forEach(network::restart);
            case STALE_REQUESTS -> {
                network.deliverRequests(phase.leader(), rng.chance(0.8) ? servers : List.of()); // to spread the term
                network.deliverStale(phase.leader(), servers);
            }
            case LATE_TRANSFER -> servers.forEach(this::transferLate);
            case ISOLATED_READ -> servers.forEach(this::readIsolated);
            case LATE_MESSAGES -> network.deliverLate(servers, phase.leader());
            case DUPLICATE_MESSAGES -> network.redeliver(servers, rng.oneOf(2, 12, 12), rng.chance(0.55));
            case DUPLICATE_EXCHANGE -> {
                int firstNew = run.messages().size();
                network.redeliver(servers, 1, false);
                network.exchange(firstNew, false, phase.servers(), () -> run.candidateWithoutLastValue() > 0);
            }
        }
    }

    private void transferLate(int successor) {
        int firstNew = run.messages().size();
        network.submit(new Transfer(phase.leader(), successor));
        List<NetworkMessage> request =
                network.inFlight(message -> message.age() >= firstNew && message.to() == successor);
        network.holdBack();
        // Deliver the other messages, so that the leader does not step down.
        for (int tick = 0; tick <= run.setup().minElectionTimeout() && hasLeader(); tick++) {
            network.submit(new Tick(phase.leader()));
            if (tick % run.setup().heartbeatInterval() == 0) {
                network.exchange(false, phase.servers(), NEVER);
            }
        }
        phase.followers().forEach(network::restart); // they forget their leader, and so grant vote requests
        network.holdBack();
        network.submit(new Timeout(successor));
        network.deliverRequests(successor, phase.followers());
        network.deliver(request);
    }

    private void readIsolated(int node) {
        int firstNew = run.messages().size();
        network.submit(new Read(node));
        List<Integer> behind = nodes.stream()
                .filter(other -> run.currentTerm(other) <= run.currentTerm(node))
                .toList();
        network.exchange(firstNew, false, behind, NEVER);
    }

    /**
     * Whether the last proposal is still unapplied; false if no server reports applied entries. Clears {@link #pendingValue} once
     * it is applied.
     */
    private boolean hasPendingValue() {
        if (run.appliedCount() > lastAppliedCount && !pendingValue.isEmpty()) {
            lastAppliedCount = run.appliedCount();
            pendingValue = run.hasApplied(pendingValue) ? "" : pendingValue;
        }
        return run.appliedCount() > 0 && !pendingValue.isEmpty();
    }

    /** Whether another server leads in the leader's term. */
    private boolean hasSecondLeader() {
        long term = run.currentTerm(phase.leader());
        return hasLeader()
                && run.leaders().stream()
                                .filter(node -> run.currentTerm(node) == term)
                                .count()
                        > 1;
    }

    private List<NetworkMessage> inFlightWith(int follower) {
        return network.inFlight(message -> ScenarioNetwork.isBetween(message, phase.leader(), follower));
    }

    /** Whether the phase's intended leader is in fact a leader. */
    private boolean hasLeader() {
        return run.leads(phase.leader());
    }

    private boolean knowsLogs() {
        return run.lastIndex(phase.leader()) > 0;
    }

    private static List<Integer> nodeNumbers(List<String> names) {
        return names.stream().map(NodeIds::number).filter(node -> node > 0).toList();
    }
}
