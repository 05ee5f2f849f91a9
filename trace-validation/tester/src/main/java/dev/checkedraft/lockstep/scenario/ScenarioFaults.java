package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Words;
import java.util.ArrayList;
import java.util.List;

/** Chooses the {@link Fault}s of one run, and carries them out. */
final class ScenarioFaults {
    private static final List<String> KINDS = List.of(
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

    /** A server reminds its caller after 100 of its longest election timeouts, and then after 200. */
    private static final int TIMEOUTS_UNTIL_SECOND_REMINDER = 450;

    private final ScenarioCluster cluster;
    private final Dice dice;
    private final ScenarioSetup setup;
    private final PacketNetwork network;

    /** Each run leaves out half of the faults, so that the others meet more often. Some are listed several times. */
    private final List<Fault> chosen = new ArrayList<>();

    ScenarioFaults(ScenarioCluster cluster, Feature focus) {
        this.cluster = cluster;
        dice = cluster.dice;
        setup = cluster.setup;
        network = cluster.network;
        for (Fault fault : Fault.values()) {
            int weight = fault.feature == focus ? 3 : dice.below(2) * (fault.feature == Feature.ELECTIONS ? 1 : 2);
            for (int k = 0; k < weight && setup.has(fault.feature); k++) {
                chosen.add(fault);
            }
        }
        chosen.add(Fault.HEAL);
    }

    void injectAny() {
        if (dice.oneIn(3)) {
            cluster.heal();
            cluster.runUntilLeader();
        }
        inject(dice.among(chosen));
    }

    private void inject(Fault fault) {
        Host any = cluster.any(host -> true);
        Host leader = cluster.any(ScenarioCluster::leads);
        Host either = dice.oneOf(leader, any);
        Host follower = cluster.any(host -> host != leader);
        switch (fault) {
            case HEAL -> cluster.heal();
            case WEATHER -> network.changeWeather();
            case SPLIT -> isolate(dice.some(setup.servers));
            case CUT_LINKS -> dice.some(setup.servers).forEach(other -> cutOneWay(either.id, other));
            case ISOLATE_LEADER -> isolate(List.of(leader.id));
            case LOSE_ONE_KIND -> network.lose(dice.among(KINDS));
            case HOLD_ONE_KIND -> network.hold(dice.among(KINDS));
            case OLD_PACKETS -> network.sendOldPackets();
            case PAUSE -> either.isPaused = either.isUp();
            case CRASH -> crash(either);
            case RESTART_SOME -> dice.some(cluster.hosts()).forEach(this::restart);
            case CAMPAIGN -> dice.some(cluster.hosts()).forEach(host -> ifRuns(host, () -> host.ask("campaign")));
            case HANG_DISK -> hangDisk(either);
            case LOAD -> cluster.stepsPerRequest = dice.oneOf(1, 2, 6, 1_000);
            case BURST_OF_WRITES -> writeSome(leader);
            case WRITE_IN_MINORITY -> writeInMinority(leader, any);
            case BURST_OF_READS -> repeat(() -> request(leader, "readIndex"));
            case RESTART_FOLLOWERS -> restartFollowers(leader);
            case COMPACT -> dice.some(cluster.hosts()).forEach(host -> ifRuns(host, host::compact));
            case LEAVE_BEHIND -> leaveBehind(leader, follower);
            case LATE_COPY -> delayCopy(leader, follower);
            case FORGET_SNAPSHOTS -> forgetSnapshots(leader, follower);
            case TRANSFER -> request(leader, "transferLeadership " + (dice.oneIn(12) ? ScenarioSetup.ABSENT : any.id));
            case TRANSFER_AND_FAULT -> injectWithAnother(Fault.TRANSFER);
            case SET_LEARNERS -> setLearners();
            case CHANGE_VOTERS -> changeVoters(leader);
            case CHANGE_VOTERS_AND_FAULT -> injectWithAnother(Fault.CHANGE_VOTERS);
            case LOSE_DISK -> loseDisk(dice.oneIn(5) ? leader : follower);
            case LOSE_DISK_AND_FAULT -> injectWithAnother(Fault.LOSE_DISK);
        }
    }

    /** One fault comes a moment before or after another, which may be the same. */
    private void injectWithAnother(Fault fault) {
        Fault other = dice.oneIn(4) ? fault : dice.among(chosen);
        boolean isFirst = !dice.oneIn(3);
        inject(isFirst ? fault : other);
        cluster.runSteps(dice.below(dice.oneOf(3, 8, 20)));
        inject(isFirst ? other : fault);
    }

    private static void ifRuns(Host host, Runnable action) {
        if (host.runs()) {
            action.run();
        }
    }

    private void request(Host host, String input) {
        ifRuns(host, () -> cluster.clients.request(host, input));
    }

    private void repeat(Runnable action) {
        for (int left = 1 + dice.below(8); left > 0; left--) {
            action.run();
        }
    }

    private void writeSome(Host host) {
        repeat(() -> ifRuns(host, () -> cluster.write(host)));
    }

    private void isolate(List<String> side) {
        network.isolate(side, setup.servers);
    }

    private void cutOneWay(String one, String other) {
        boolean isOutward = dice.oneIn(2);
        network.cut(isOutward ? one : other, isOutward ? other : one);
    }

    private void crash(Host host) {
        if (dice.oneIn(2)) {
            host.crashAfterSave();
        }
        host.crash();
    }

    private void restart(Host host) {
        crash(host);
        host.start();
    }

    /** Sometimes it waits until the server has noticed. */
    private void hangDisk(Host host) {
        host.isDiskHanging = true;
        cluster.runTicks(dice.oneIn(4) ? 5 * setup.timeout() : 0);
    }

    private void writeInMinority(Host leader, Host other) {
        isolate(dice.oneIn(2) ? List.of(leader.id) : List.of(leader.id, other.id));
        writeSome(leader);
        awaitOtherLeader(leader);
        writeSome(cluster.any(host -> host != leader && ScenarioCluster.leads(host)));
        cluster.runSteps(dice.below(12));
        network.heal();
    }

    private void awaitOtherLeader(Host leader) {
        cluster.runUntil(
                () -> cluster.hosts().stream().anyMatch(host -> host != leader && ScenarioCluster.leads(host)), 4);
    }

    private void restartFollowers(Host leader) {
        if (dice.oneIn(2)) {
            isolate(List.of(leader.id));
        }
        for (Host host : cluster.hosts()) {
            if (host != leader) {
                restart(host);
                host.ask("campaign");
            }
        }
    }

    private void leaveBehind(Host leader, Host follower) {
        isolate(List.of(follower.id));
        for (int rounds = 1 + dice.below(2); rounds > 0; rounds--) {
            writeSome(leader);
            cluster.runTicks(dice.oneOf(3, 3, 2 * setup.timeout()));
            cluster.hosts().forEach(host -> ifRuns(host, host::compact));
        }
        isolate(List.of());
    }

    private void delayCopy(Host leader, Host follower) {
        network.hold("InstallSnapshot");
        leaveBehind(leader, follower);
        cluster.runTicks(5);
        isolate(List.of(leader.id));
        awaitOtherLeader(leader);
        cluster.runTicks(dice.below(4));
        network.heal();
    }

    private void forgetSnapshots(Host leader, Host follower) {
        boolean isCheap = setup.timeout() <= 6 && setup.servers.size() <= 3;
        if (isCheap && dice.oneIn(4)) {
            network.lose("InstallSnapshot");
            leader.isForgetful = true;
            leaveBehind(leader, follower);
            cluster.stepsPerRequest = 1_000;
            cluster.runUntil(() -> !ScenarioCluster.leads(leader), dice.below(TIMEOUTS_UNTIL_SECOND_REMINDER));
        }
    }

    private void setLearners() {
        String learners = Words.list(dice.oneIn(5) ? List.of() : dice.some(setup.servers));
        cluster.hosts().forEach(host -> ifRuns(host, () -> host.ask("setLearners " + learners)));
    }

    private void changeVoters(Host leader) {
        List<String> present = leader.status().items("voters");
        List<String> voters = new ArrayList<>(dice.oneIn(10) ? present : dice.some(setup.servers));
        if (voters.isEmpty() || dice.oneIn(10)) {
            voters.add(ScenarioSetup.ABSENT);
        }
        List<String> expected = present.isEmpty() || dice.oneIn(3) ? dice.some(setup.servers) : present;
        request(leader, "changeVoters " + (dice.oneIn(3) ? Words.list(expected) + " " : "") + Words.list(voters));
    }

    /** Mostly it leaves a quorum that has disks. */
    private void loseDisk(Host host) {
        boolean isSpare = host.status().items("voters").size() > 2
                && cluster.hosts().stream().noneMatch(other -> other != host && other.isEmpty());
        if (isSpare || dice.oneIn(10)) {
            host.loseDisk();
            host.start();
        }
    }
}
