package dev.checkedraft.lockstep.cluster;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.List;
import java.util.Set;

/** The random configuration of a {@link SimulatedCluster}. It also generates the settings for each server start. */
public final class ClusterSetup {
    static final int STEPS_PER_TICK = 3;

    /** The name of a server that never runs. */
    public static final String ABSENT = "z";

    private static final int DEFAULT_MIN_TIMEOUT = 10;
    private static final List<String> PLAIN_NAMES = List.of("a", "b", "c", "d", "e", "f", "g");

    /** Server names that sort differently in UTF-16 and UTF-8, and whose sets sort differently as strings and as lists. */
    private static final List<String> UNUSUAL_NAMES =
            List.of("\uFF5E", "\uD83D\uDE00", "n1", "n10", "n1 x", "\u00E9", "N,1");

    final Set<Feature> features;

    /** Whether to allow extreme settings that can stall the cluster. */
    final boolean mayStall;

    /** The server names, as protocol tokens. */
    final List<String> servers;

    final List<String> initialVoters;

    /** The index of the backup from which the cluster bootstraps; 0 if there is none. */
    final long backupIndex;

    final long initialTerm;
    final long stepNanos;

    private final SeededRandom random;
    private final boolean hasClusterName;
    private final boolean hasSmallLimits;
    private final int minTimeout;

    ClusterSetup(SeededRandom random, Set<Feature> features, boolean mayStall) {
        this.random = random;
        this.features = features;
        this.mayStall = mayStall;
        boolean mayGrow = features.contains(Feature.VOTERS);
        backupIndex = mayGrow && features.contains(Feature.SNAPSHOTS) && random.oneIn(10) ? largeNumber(random) : 0;
        initialTerm = backupIndex == 0 && random.oneIn(10) ? largeNumber(random) : 0;
        int voterCount = backupIndex > 0 ? 1 : random.oneOf(1, 2, 3, 3, 3, 3, 3, 4, 5);
        int spareCount = mayGrow ? random.below(3) + (voterCount == 1 ? 1 : 0) : 0;
        List<String> names = random.oneIn(6) ? random.shuffled(UNUSUAL_NAMES) : PLAIN_NAMES;
        servers = names.subList(0, voterCount + spareCount).stream()
                .map(Tokens::ofName)
                .toList();
        initialVoters = servers.subList(0, voterCount);
        // With one-nanosecond steps, the clock often lands exactly on a lease's expiry.
        stepNanos = random.oneOf(1L, 1L, 25_000_000L);
        hasClusterName = backupIndex > 0 || random.oneIn(6);
        hasSmallLimits = !random.oneIn(3);
        minTimeout = mayStall ? random.oneOf(2, 3, 4, 4, 5, 6, 9, 10) : DEFAULT_MIN_TIMEOUT;
    }

    /** A number just below a limit of a common numeric type or encoding, so that a run soon crosses it. */
    private static long largeNumber(SeededRandom random) {
        return (1L << random.oneOf(7, 31, 32, 53, 58)) - 3;
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    /** The approximate election timeout, in ticks. */
    int timeout() {
        return 3 * minTimeout / 2;
    }

    /** The {@code clusterName} setting with a leading space; empty for the default name. */
    String clusterName() {
        return hasClusterName ? " clusterName=" + Tokens.ofName("caf\u00E9") : "";
    }

    /** Random settings for one server start, each with a leading space. */
    String settings(long clock) {
        StringBuilder settings = new StringBuilder(clusterName());
        if (minTimeout != DEFAULT_MIN_TIMEOUT || random.oneIn(2)) {
            // Timeouts differ slightly between starts, and are occasionally twice as long.
            int shortest = minTimeout + random.below(2) + (random.oneIn(12) ? minTimeout : 0);
            settings.append(" electionTimeout=" + shortest + ":" + (2 * shortest - random.below(shortest / 2 + 1)));
            settings.append(" heartbeatInterval=" + (1 + random.below(Math.min(3, shortest - 1))));
        }
        if (random.oneIn(2)) {
            settings.append(" seed=" + Long.toUnsignedString(random.oneIn(8) ? random.nextLong() : random.below(10)));
        }
        if (has(Feature.REPLICATION)) {
            settings.append(limits());
        }
        if (has(Feature.SNAPSHOTS) && !random.oneIn(8)) {
            settings.append(" tailBytes=" + random.oneOf(0, 0, 18, 36, 100));
            settings.append(hasSmallLimits ? " maxKeptBytes=" + random.oneOf(0, 36, 90, 400) : "");
        }
        if (has(Feature.LEASES)) {
            // A lease lasts from zero to three minimum election timeouts.
            long duration = stepNanos * STEPS_PER_TICK * minTimeout * random.oneOf(0, 1, 2, 2, 4, 6) / 2;
            settings.append(" leases=" + duration + ":" + duration / 10 + " clock=" + Long.toUnsignedString(clock));
        }
        return settings.toString();
    }

    private String limits() {
        String timeout = mayStall && random.oneIn(2) ? " requestTimeout=" + random.oneOf(1, 3, 8, 20) : "";
        if (!hasSmallLimits) {
            return timeout;
        }
        // Most commands count as 18 bytes, so these limits are at or near a small number of commands.
        return timeout + " maxPacketBytes=" + random.oneOf(1, 18, 36, 50)
                + " maxBytesInFlight=" + (mayStall ? random.oneOf(1, 36, 37, 73, 108, 200) : 200)
                + " maxWaitingBytes=" + (mayStall ? random.oneOf(32, 54, 96, 500, 500) : 500);
    }
}
