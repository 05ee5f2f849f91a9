package dev.checkedraft.lockstep.cluster;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A deterministic simulation of a cluster under client load and {@link ClusterFaults}, driven through the lockstep
 * protocol. It uses only the given features. A wrong answer or a stall throws a {@link Violation}.
 */
public final class SimulatedCluster {
    /** Supplies the cluster's servers, which may be Java servers or ports. */
    public interface Servers {
        /** Creates the server for a host's next start, as a function from protocol input to answer. */
        UnaryOperator<String> next(String id);
    }

    /** After the faults end, a write, a read and the voters' catch-up may each take this many election timeouts. */
    private static final int RECOVERY_TIMEOUTS = 100;

    final SeededRandom random;
    final ClusterSetup setup;
    final PacketNetwork network;
    final Clients clients = new Clients();

    /** The average number of steps between requests to a leader. */
    int stepsPerRequest = 6;

    private final Map<String, Host> hosts = new LinkedHashMap<>();
    private final int stepsPerDiskWrite;
    private long step = 0;

    private SimulatedCluster(SeededRandom random, Set<Feature> features, boolean mayStall, Servers servers) {
        this.random = random;
        setup = new ClusterSetup(random, features, mayStall);
        network = new PacketNetwork(random);
        stepsPerDiskWrite = random.oneOf(1, 1, 2, 3);
        for (String id : setup.servers) {
            hosts.put(id, new Host(id, setup, random, servers, network, clients));
        }
    }

    /**
     * Runs a cluster under faults, with settings so extreme that it may legitimately stall.
     *
     * @param focus the feature whose faults come most often
     */
    public static void runWithoutLivenessCheck(
            SeededRandom random, Set<Feature> features, Feature focus, Servers servers) {
        new SimulatedCluster(random, features, /* mayStall= */ true, servers).runFaults(focus);
    }

    /** Runs a cluster with reasonable settings, and checks that it makes progress after the faults end. */
    public static void runToRecovery(SeededRandom random, Set<Feature> features, Servers servers) {
        SimulatedCluster cluster = new SimulatedCluster(random, features, /* mayStall= */ false, servers);
        cluster.runFaults(random.pick(List.copyOf(features)));
        cluster.checkRecovery();
    }

    private void runFaults(Feature focus) {
        hosts().forEach(Host::start);
        if (random.oneIn(2)) {
            pickHost(host -> true).call("campaign");
        }
        runUntilLeader();
        ClusterFaults faults = new ClusterFaults(this, focus);
        for (int left = 2 + random.below(10); left > 0; left--) {
            faults.injectAny();
            runTicks(random.oneIn(3) ? random.below(3) : random.below(2 * setup.timeout()));
        }
    }

    List<Host> hosts() {
        return List.copyOf(hosts.values());
    }

    /** A random matching host, or any host if none matches. */
    Host pickHost(Predicate<Host> preferred) {
        List<Host> matching = hosts().stream().filter(preferred).toList();
        return random.pick(matching.isEmpty() ? hosts() : matching);
    }

    static boolean leads(Host host) {
        return host.isRunning() && host.hasRole("LEADER");
    }

    void heal() {
        network.heal();
        for (Host host : hosts()) {
            host.isPaused = false;
            host.isDiskHanging = false;
            host.ignoresSnapshots = false;
            if (!host.isUp()) {
                host.start();
            }
        }
    }

    // Time ------------------------------------------------------------------------------------------------------------

    void runTicks(int ticks) {
        runSteps(ticks * ClusterSetup.STEPS_PER_TICK);
    }

    void runUntilLeader() {
        runUntil(() -> hosts().stream().anyMatch(SimulatedCluster::leads), /* timeouts= */ 4);
    }

    /** Runs until the condition holds. Returns false if this many election timeouts pass first. */
    boolean runUntil(BooleanSupplier condition, int timeouts) {
        for (int left = timeouts * setup.timeout() * ClusterSetup.STEPS_PER_TICK; left > 0; left--) {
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
            long phase = step; // Staggers the hosts' ticks.
            for (Host host : hosts.values()) {
                if (host.isRunning()) {
                    stepHost(host, phase % ClusterSetup.STEPS_PER_TICK == 0);
                }
                phase++;
            }
        }
    }

    private void stepHost(Host host, boolean isTickDue) {
        if (isTickDue) {
            host.call("tick");
        }
        int requestInterval = host.hasRole("LEADER") ? stepsPerRequest : 20 * stepsPerRequest;
        if (setup.has(Feature.REPLICATION) && random.oneIn(requestInterval)) {
            write(host);
        }
        if (setup.has(Feature.READS) && random.oneIn(requestInterval)) {
            clients.request(host, "readIndex");
        }
        if (setup.has(Feature.SNAPSHOTS) && random.oneIn(150)) {
            host.compact();
        }
        if (random.oneIn(host.hasRole("LEADER") ? 4 : 30)) {
            host.refreshStatus();
        }
        // A host sometimes delays taking an Output, and sometimes takes an empty one.
        if (host.hasOutput() ? !random.oneIn(8) : random.oneIn(30)) {
            host.takeOutput();
        }
        if (random.oneIn(stepsPerDiskWrite)) {
            host.flush();
        }
    }

    void write(Host host) {
        if (random.oneIn(20)) {
            clients.request(host, "propose " + Tokens.EMPTY);
        } else {
            clients.write(host, random.oneIn(15) ? random.oneOf(1, 18, 36, 130) : 0);
        }
    }

    // Liveness check --------------------------------------------------------------------------------------------------

    private void checkRecovery() {
        heal();
        network.makeReliable();
        stepsPerRequest = 6;
        if (!completesRequest("propose")) {
            // A stall is excused after a disk loss, since the servers that kept their disks may not form a quorum.
            Violation.unless(
                    hosts().stream().anyMatch(Host::hasLostDisk),
                    "the cluster",
                    "commits no write after the faults have ended");
            return;
        }
        Violation.unless(
                !setup.has(Feature.READS) || completesRequest("readIndex"),
                "the cluster",
                "serves no read after the faults have ended");
        long highestApplied =
                hosts().stream().mapToLong(host -> host.machine().index()).max().orElse(0);
        Violation.unless(
                runUntil(() -> haveVotersReached(highestApplied), RECOVERY_TIMEOUTS),
                "a voter",
                "does not catch up after the faults have ended");
    }

    private boolean completesRequest(String call) {
        // Let earlier requests finish, so that they are not counted.
        runTicks(2 * setup.timeout());
        int before = clients.completedCount(call);
        return runUntil(() -> clients.completedCount(call) > before, RECOVERY_TIMEOUTS);
    }

    private boolean haveVotersReached(long index) {
        Host leader = pickHost(SimulatedCluster::leads);
        List<String> voters = leader.status().items("voters");
        return leads(leader)
                && hosts().stream()
                        .allMatch(host ->
                                !voters.contains(host.id) || host.machine().index() >= index);
    }
}
