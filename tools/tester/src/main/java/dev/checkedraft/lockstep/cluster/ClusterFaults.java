package dev.checkedraft.lockstep.cluster;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.ArrayList;
import java.util.List;

/** Chooses and injects the {@link Fault}s of one {@link SimulatedCluster} run. */
final class ClusterFaults {
    private static final List<String> PACKET_KINDS = List.of(
            "RequestVote",
            "RequestVoteResponse",
            "AppendEntries",
            "AppendEntriesResponse",
            "PreVoteResponse",
            "TimeoutNow",
            "Confirm",
            "ConfirmResponse",
            "InstallSnapshot",
            "Admit");

    /**
     * The most election timeouts for which a host ignores snapshots. That is enough for two retries by the server,
     * which waits 100 and then 200 maximum election timeouts.
     */
    private static final int TIMEOUTS_UNTIL_SECOND_REMINDER = 450;

    private static final int IDLE_STEPS_PER_REQUEST = 1_000;

    private final SimulatedCluster cluster;
    private final SeededRandom random;
    private final ClusterSetup setup;
    private final PacketNetwork network;

    /** The faults to draw from, each repeated by its weight. A run omits about half, so that the rest interact more. */
    private final List<Fault> enabled = new ArrayList<>();

    /** @param focus the feature whose faults are always enabled, with the highest weight */
    ClusterFaults(SimulatedCluster cluster, Feature focus) {
        this.cluster = cluster;
        random = cluster.random;
        setup = cluster.setup;
        network = cluster.network;
        for (Fault fault : Fault.values()) {
            int usualWeight = fault.feature == Feature.ELECTIONS ? 1 : 2;
            int weight = fault.feature == focus ? 3 : random.oneOf(0, usualWeight);
            for (int k = 0; k < weight && setup.has(fault.feature); k++) {
                enabled.add(fault);
            }
        }
        enabled.add(Fault.HEAL);
    }

    void injectAny() {
        if (random.oneIn(3)) {
            cluster.heal();
            cluster.runUntilLeader();
        }
        inject(random.pick(enabled));
    }

    private void inject(Fault fault) {
        Host anyHost = cluster.pickHost(host -> true);
        Host leader = cluster.pickHost(SimulatedCluster::leads);
        Host victim = random.oneOf(leader, anyHost);
        Host follower = cluster.pickHost(host -> host != leader);
        switch (fault) {
            case HEAL -> cluster.heal();
            case CHANGE_LINK_QUALITY -> network.changeLinkQuality();
            case PARTITION -> isolate(random.nonEmptySubset(setup.servers));
            case CUT_LINKS -> random.nonEmptySubset(setup.servers).forEach(other -> cutOneWay(victim.id, other));
            case ISOLATE_LEADER -> isolate(List.of(leader.id));
            case LOSE_ONE_KIND -> network.lose(random.pick(PACKET_KINDS));
            case HOLD_ONE_KIND -> network.hold(random.pick(PACKET_KINDS));
            case STALE_PACKETS -> network.sendStalePackets();
            case PAUSE -> victim.isPaused = victim.isUp();
            case CRASH -> crash(victim);
            case RESTART_SOME -> random.nonEmptySubset(cluster.hosts()).forEach(this::restart);
            case CAMPAIGN ->
                random.nonEmptySubset(cluster.hosts()).forEach(host -> ifRunning(host, () -> host.call("campaign")));
            case HANG_DISK -> hangDisk(victim);
            case CHANGE_LOAD -> cluster.stepsPerRequest = random.oneOf(1, 2, 6, IDLE_STEPS_PER_REQUEST);
            case WRITE_BURST -> writeBurst(leader);
            case WRITE_IN_MINORITY -> writeInMinority(leader, anyHost);
            case READ_BURST -> burst(() -> request(leader, "readIndex"));
            case RESTART_FOLLOWERS -> restartFollowers(leader);
            case COMPACT -> random.nonEmptySubset(cluster.hosts()).forEach(host -> ifRunning(host, host::compact));
            case LAG_FOLLOWER -> lagFollower(leader, follower);
            case DELAY_SNAPSHOT -> delaySnapshot(leader, follower);
            case IGNORE_SNAPSHOTS -> ignoreSnapshots(leader, follower);
            case TRANSFER ->
                request(leader, "transferLeadership " + (random.oneIn(12) ? ClusterSetup.ABSENT : anyHost.id));
            case TRANSFER_AND_FAULT -> injectWithAnother(Fault.TRANSFER);
            case SET_LEARNERS -> setLearners();
            case CHANGE_VOTERS -> changeVoters(leader);
            case CHANGE_VOTERS_AND_FAULT -> injectWithAnother(Fault.CHANGE_VOTERS);
            case LOSE_DISK -> loseDisk(random.oneIn(5) ? leader : follower);
            case LOSE_DISK_AND_FAULT -> injectWithAnother(Fault.LOSE_DISK);
        }
    }

    /** Injects a fault shortly before or after a second one, which may be of the same kind. */
    private void injectWithAnother(Fault fault) {
        Fault other = random.oneIn(4) ? fault : random.pick(enabled);
        boolean isFirst = !random.oneIn(3);
        inject(isFirst ? fault : other);
        cluster.runSteps(random.below(random.oneOf(3, 8, 20)));
        inject(isFirst ? other : fault);
    }

    private static void ifRunning(Host host, Runnable action) {
        if (host.isRunning()) {
            action.run();
        }
    }

    private void request(Host host, String input) {
        ifRunning(host, () -> cluster.clients.request(host, input));
    }

    private void burst(Runnable action) {
        for (int left = 1 + random.below(8); left > 0; left--) {
            action.run();
        }
    }

    private void writeBurst(Host host) {
        burst(() -> ifRunning(host, () -> cluster.write(host)));
    }

    private void isolate(List<String> side) {
        network.isolate(side, setup.servers);
    }

    private void cutOneWay(String one, String other) {
        boolean isOutward = random.oneIn(2);
        network.cut(isOutward ? one : other, isOutward ? other : one);
    }

    private void crash(Host host) {
        if (random.oneIn(2)) {
            host.crashAfterSave();
        }
        host.crash();
    }

    private void restart(Host host) {
        crash(host);
        host.start();
    }

    /** Stalls a disk, sometimes for long enough that the server notices. */
    private void hangDisk(Host host) {
        host.isDiskHanging = true;
        cluster.runTicks(random.oneIn(4) ? 5 * setup.timeout() : 0);
    }

    private void writeInMinority(Host leader, Host other) {
        isolate(random.oneIn(2) ? List.of(leader.id) : List.of(leader.id, other.id));
        writeBurst(leader);
        awaitOtherLeader(leader);
        writeBurst(cluster.pickHost(host -> host != leader && SimulatedCluster.leads(host)));
        cluster.runSteps(random.below(12));
        network.heal();
    }

    private void awaitOtherLeader(Host leader) {
        cluster.runUntil(
                () -> cluster.hosts().stream().anyMatch(host -> host != leader && SimulatedCluster.leads(host)), 4);
    }

    private void restartFollowers(Host leader) {
        if (random.oneIn(2)) {
            isolate(List.of(leader.id));
        }
        for (Host host : cluster.hosts()) {
            if (host != leader) {
                restart(host);
                host.call("campaign");
            }
        }
    }

    private void lagFollower(Host leader, Host follower) {
        isolate(List.of(follower.id));
        for (int rounds = 1 + random.below(2); rounds > 0; rounds--) {
            writeBurst(leader);
            cluster.runTicks(random.oneOf(3, 3, 2 * setup.timeout()));
            cluster.hosts().forEach(host -> ifRunning(host, host::compact));
        }
        isolate(List.of()); // ends the partition
    }

    private void delaySnapshot(Host leader, Host follower) {
        network.hold("InstallSnapshot");
        lagFollower(leader, follower);
        cluster.runTicks(5);
        isolate(List.of(leader.id));
        awaitOtherLeader(leader);
        cluster.runTicks(random.below(4));
        network.heal();
    }

    private void ignoreSnapshots(Host leader, Host follower) {
        boolean isFastToSimulate = setup.timeout() <= 6 && setup.servers.size() <= 3;
        if (isFastToSimulate && random.oneIn(4)) {
            network.lose("InstallSnapshot");
            leader.ignoresSnapshots = true;
            lagFollower(leader, follower);
            cluster.stepsPerRequest = IDLE_STEPS_PER_REQUEST;
            cluster.runUntil(() -> !SimulatedCluster.leads(leader), random.below(TIMEOUTS_UNTIL_SECOND_REMINDER));
        }
    }

    private void setLearners() {
        String learners = Tokens.list(random.oneIn(5) ? List.of() : random.nonEmptySubset(setup.servers));
        cluster.hosts().forEach(host -> ifRunning(host, () -> host.call("setLearners " + learners)));
    }

    private void changeVoters(Host leader) {
        List<String> current = leader.status().items("voters");
        List<String> voters = new ArrayList<>(random.oneIn(10) ? current : random.nonEmptySubset(setup.servers));
        if (voters.isEmpty() || random.oneIn(10)) {
            voters.add(ClusterSetup.ABSENT);
        }
        List<String> expected = current.isEmpty() || random.oneIn(3) ? random.nonEmptySubset(setup.servers) : current;
        request(leader, "changeVoters " + (random.oneIn(3) ? Tokens.list(expected) + " " : "") + Tokens.list(voters));
    }

    /** Wipes a server's disk and restarts it. Usually does nothing unless a quorum of voters would keep its data. */
    private void loseDisk(Host host) {
        boolean keepsQuorum = host.status().items("voters").size() > 2
                && cluster.hosts().stream().noneMatch(other -> other != host && other.hasLostDisk());
        if (keepsQuorum || random.oneIn(10)) {
            host.loseDisk();
            host.start();
        }
    }
}
