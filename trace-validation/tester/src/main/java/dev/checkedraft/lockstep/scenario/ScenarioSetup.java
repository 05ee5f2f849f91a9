package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Words;
import java.util.List;
import java.util.Set;

/** What stays the same in one run of a {@link ScenarioCluster}, and the settings that it draws for each start of a server. */
final class ScenarioSetup {
    static final int STEPS_PER_TICK = 3;

    /** The name of a server that never runs. */
    static final String ABSENT = "z";

    private static final List<String> PLAIN_NAMES = List.of("a", "b", "c", "d", "e", "f", "g");

    /** Their order by UTF-16 differs from that by UTF-8, and the order of their sets from that of lists. */
    private static final List<String> ODD_NAMES =
            List.of("\uFF5E", "\uD83D\uDE00", "n1", "n10", "n1 x", "\u00E9", "N,1");

    final Set<Feature> features;

    /** Whether settings and callers may be so poor that the cluster stalls. */
    final boolean isHarsh;

    /** The names of the servers, as words. */
    final List<String> servers;

    final List<String> firstVoters;

    /** The index of the backup with which the cluster begins; 0 if there is none. */
    final long backupIndex;

    /** The term in which its servers begin. */
    final long firstTerm;

    final long stepNanos;

    private final Dice dice;
    private final boolean hasName;
    private final boolean hasSmallLimits;
    private final int shortestTimeout;

    ScenarioSetup(Dice dice, Set<Feature> features, boolean isHarsh) {
        this.dice = dice;
        this.features = features;
        this.isHarsh = isHarsh;
        boolean mayGrow = features.contains(Feature.VOTERS);
        backupIndex = mayGrow && features.contains(Feature.SNAPSHOTS) && dice.oneIn(10) ? largeNumber(dice) : 0;
        firstTerm = backupIndex == 0 && dice.oneIn(10) ? largeNumber(dice) : 0;
        int founders = backupIndex > 0 ? 1 : dice.oneOf(1, 2, 3, 3, 3, 3, 3, 4, 5);
        int others = mayGrow ? dice.below(3) + (founders == 1 ? 1 : 0) : 0;
        servers = (dice.oneIn(6) ? dice.shuffled(ODD_NAMES) : PLAIN_NAMES)
                .subList(0, founders + others).stream().map(Words::ofName).toList();
        firstVoters = servers.subList(0, founders);
        // With steps of a nanosecond, times often meet the very end of a promise or lease.
        stepNanos = dice.oneOf(1L, 1L, 25_000_000L);
        hasName = backupIndex > 0 || dice.oneIn(6);
        hasSmallLimits = !dice.oneIn(3);
        shortestTimeout = isHarsh ? dice.oneOf(2, 3, 4, 4, 5, 6, 9, 10) : 10;
    }

    /** A number just below one at which some language's integers end. */
    private static long largeNumber(Dice dice) {
        return (1L << dice.oneOf(7, 31, 32, 53, 58)) - 3;
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    /** About as many ticks as an election timeout has. */
    int timeout() {
        return 3 * shortestTimeout / 2;
    }

    /** The words by which an input names a server's cluster. */
    String clusterName() {
        return hasName ? " clusterName=" + Words.ofName("caf\u00E9") : "";
    }

    /** The settings of one start, each after a space. */
    String settings(long clock) {
        StringBuilder settings = new StringBuilder(clusterName());
        if (shortestTimeout != 10 || dice.oneIn(2)) {
            int shortest = shortestTimeout + dice.below(2) + (dice.oneIn(12) ? shortestTimeout : 0);
            settings.append(" electionTimeout=" + shortest + ":" + (2 * shortest - dice.below(shortest / 2 + 1)));
            settings.append(" heartbeatInterval=" + (1 + dice.below(Math.min(3, shortest - 1))));
        }
        if (dice.oneIn(2)) {
            settings.append(" seed=" + Long.toUnsignedString(dice.oneIn(8) ? dice.any() : dice.below(10)));
        }
        if (has(Feature.REPLICATION)) {
            settings.append(limits());
        }
        if (has(Feature.SNAPSHOTS) && !dice.oneIn(8)) {
            settings.append(" tailBytes=" + dice.oneOf(0, 0, 18, 36, 100));
            settings.append(hasSmallLimits ? " maxKeptBytes=" + dice.oneOf(0, 36, 90, 400) : "");
        }
        if (has(Feature.LEASES)) {
            long duration = stepNanos * STEPS_PER_TICK * shortestTimeout * dice.oneOf(0, 1, 2, 2, 4, 6) / 2;
            settings.append(" leases=" + duration + ":" + duration / 10 + " clock=" + Long.toUnsignedString(clock));
        }
        return settings.toString();
    }

    private String limits() {
        String timeout = isHarsh && dice.oneIn(2) ? " requestTimeout=" + dice.oneOf(1, 3, 8, 20) : "";
        if (!hasSmallLimits) {
            return timeout;
        }
        // Most commands count as 18 bytes.
        return timeout + " maxPacketBytes=" + dice.oneOf(1, 18, 36, 50)
                + " maxBytesInFlight=" + (isHarsh ? dice.oneOf(1, 36, 37, 73, 108, 200) : 200)
                + " maxWaitingBytes=" + (isHarsh ? dice.oneOf(32, 54, 96, 500, 500) : 500);
    }
}
