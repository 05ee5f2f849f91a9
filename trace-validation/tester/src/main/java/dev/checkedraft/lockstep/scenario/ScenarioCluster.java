package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Words;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A cluster under load and {@link ScenarioFaults}, whose servers are known only by their lines. It uses no feature but those that
 * it is given. A wrong answer or a stall throws a {@link Violation}.
 */
public final class ScenarioCluster {
    /** Provides the servers. */
    public interface Servers {
        /** Returns what answers a server's inputs from now until its next start. */
        UnaryOperator<String> next(String id);
    }

    /** After the faults, a cluster has so many election timeouts for each kind of progress. */
    private static final int PATIENCE = 100;

    final Dice dice;
    final ScenarioSetup setup;
    final PacketNetwork network;
    final Clients clients = new Clients();

    /** A leader gets a request in one of so many steps, on average. */
    int stepsPerRequest = 6;

    private final Map<String, Host> hosts = new LinkedHashMap<>();
    private final int diskSteps;
    private long step = 0;

    private ScenarioCluster(Dice dice, Set<Feature> features, boolean isHarsh, Servers servers) {
        this.dice = dice;
        setup = new ScenarioSetup(dice, features, isHarsh);
        network = new PacketNetwork(dice);
        diskSteps = dice.oneOf(1, 1, 2, 3);
        for (String id : setup.servers) {
            hosts.put(id, new Host(id, setup, dice, servers, network, clients));
        }
    }

    /**
     * Runs a cluster whose settings and callers may be so poor that it stalls.
     *
     * @param focus the feature whose faults come most often
     */
    static void runHarshly(Dice dice, Set<Feature> features, Feature focus, Servers servers) {
        new ScenarioCluster(dice, features, true, servers).runFaults(focus);
    }

    /** Runs a cluster with sound settings, which must make progress after its faults. */
    public static void runToRecovery(Dice dice, Set<Feature> features, Servers servers) {
        ScenarioCluster cluster = new ScenarioCluster(dice, features, false, servers);
        cluster.runFaults(dice.among(List.copyOf(features)));
        cluster.recover();
    }

    private void runFaults(Feature focus) {
        hosts().forEach(Host::start);
        if (dice.oneIn(2)) {
            any(host -> true).ask("campaign");
        }
        runUntilLeader();
        ScenarioFaults faults = new ScenarioFaults(this, focus);
        for (int left = 2 + dice.below(10); left > 0; left--) {
            faults.injectAny();
            runTicks(dice.oneIn(3) ? dice.below(3) : dice.below(2 * setup.timeout()));
        }
    }

    List<Host> hosts() {
        return List.copyOf(hosts.values());
    }

    /** A host of which something holds, or else any. */
    Host any(Predicate<Host> wanted) {
        List<Host> found = hosts().stream().filter(wanted).toList();
        return dice.among(found.isEmpty() ? hosts() : found);
    }

    static boolean leads(Host host) {
        return host.runs() && host.hasRole("LEADER");
    }

    void heal() {
        network.heal();
        for (Host host : hosts()) {
            host.isPaused = false;
            host.isDiskHanging = false;
            host.isForgetful = false;
            if (!host.isUp()) {
                host.start();
            }
        }
    }

    // Time ------------------------------------------------------------------------------------------------------------

    void runTicks(int ticks) {
        runSteps(ticks * ScenarioSetup.STEPS_PER_TICK);
    }

    void runUntilLeader() {
        runUntil(() -> hosts().stream().anyMatch(ScenarioCluster::leads), 4);
    }

    /** Runs for at most so many election timeouts. Returns whether the condition holds. */
    boolean runUntil(BooleanSupplier condition, int timeouts) {
        for (int left = timeouts * setup.timeout() * ScenarioSetup.STEPS_PER_TICK; left > 0; left--) {
            if (condition.getAsBoolean()) {
                return true;
            }
            runSteps(1);
        }
        return false;
    }

    void runSteps(int steps) {
        for (int k = 0; k < steps; k++) {
            step++;
            hosts.values().forEach(Host::advanceClock);
            network.step(hosts);
            long phase = step;
            for (Host host : hosts.values()) {
                if (host.runs()) {
                    work(host, phase % ScenarioSetup.STEPS_PER_TICK == 0);
                }
                phase++;
            }
        }
    }

    private void work(Host host, boolean isTickDue) {
        if (isTickDue) {
            host.ask("tick");
        }
        int steps = host.hasRole("LEADER") ? stepsPerRequest : 20 * stepsPerRequest;
        if (setup.has(Feature.REPLICATION) && dice.oneIn(steps)) {
            write(host);
        }
        if (setup.has(Feature.READS) && dice.oneIn(steps)) {
            clients.request(host, "readIndex");
        }
        if (setup.has(Feature.SNAPSHOTS) && dice.oneIn(150)) {
            host.compact();
        }
        if (dice.oneIn(host.hasRole("LEADER") ? 4 : 30)) {
            host.askStatus();
        }
        if (host.hasOutput() ? !dice.oneIn(8) : dice.oneIn(30)) {
            host.takeOutput();
        }
        if (dice.oneIn(diskSteps)) {
            host.flush();
        }
    }

    void write(Host host) {
        if (dice.oneIn(20)) {
            clients.request(host, "propose " + Words.EMPTY);
        } else {
            clients.write(host, dice.oneIn(15) ? dice.oneOf(1, 18, 36, 130) : 0);
        }
    }

    // The end of a run ------------------------------------------------------------------------------------------------

    private void recover() {
        heal();
        network.calm();
        stepsPerRequest = 6;
        if (!becomesDone("propose")) {
            // The servers that have disks may be no quorum.
            Violation.unless(
                    hosts().stream().anyMatch(Host::isEmpty),
                    "the cluster",
                    "commits no write after the faults have ended");
            return;
        }
        Violation.unless(
                !setup.has(Feature.READS) || becomesDone("readIndex"),
                "the cluster",
                "serves no read after the faults have ended");
        long goal =
                hosts().stream().mapToLong(host -> host.machine().index()).max().orElse(0);
        Violation.unless(
                runUntil(() -> haveVotersReached(goal), PATIENCE),
                "a voter",
                "does not catch up after the faults have ended");
    }

    private boolean becomesDone(String input) {
        // Requests from before count for nothing.
        runTicks(2 * setup.timeout());
        int before = clients.done(input);
        return runUntil(() -> clients.done(input) > before, PATIENCE);
    }

    private boolean haveVotersReached(long index) {
        Host leader = any(ScenarioCluster::leads);
        List<String> voters = leader.status().items("voters");
        return leads(leader)
                && hosts().stream()
                        .allMatch(host ->
                                !voters.contains(host.id) || host.machine().index() >= index);
    }
}
