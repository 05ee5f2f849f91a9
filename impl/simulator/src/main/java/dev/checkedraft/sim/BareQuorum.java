package dev.checkedraft.sim;

import dev.checkedraft.core.Voters;
import dev.checkedraft.safety.ProgressCheck;
import dev.checkedraft.safety.Property;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.safety.SkippedChecks;
import dev.checkedraft.schedule.Decision.Crash;
import dev.checkedraft.schedule.Decision.Drop;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Envelope;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Checks that a minimal quorum can elect a leader and commit a proposal while all other nodes are down. With all nodes up, a
 * server that is never elected or never heard may go unnoticed. The nodes left up form a quorum in each one's configuration.
 */
final class BareQuorum {
    /** The extra time allowed, in election timeouts: one split vote fails a whole election, and a learner may have to win. */
    private static final int TIMEOUTS = 50;

    private final Simulation cluster;
    private final Setup setup;
    private final ProgressCheck progress;
    private final List<Integer> up;

    BareQuorum(Simulation cluster) {
        this.cluster = cluster;
        this.setup = cluster.setup();
        this.progress = new ProgressCheck(cluster, cluster::step);
        this.up =
                new ArrayList<>(IntStream.rangeClosed(1, setup.nodes()).boxed().toList());
    }

    /**
     * Whether to run this check, which costs a second simulation. It applies to the core and RaftServer only. With
     * fixed voters, it runs for one seed in four, including seed 0, which shrunk schedules have.
     */
    static boolean appliesTo(Setup setup) {
        boolean isOfCore = ServerProvider.of(setup) == null;
        return isOfCore
                && !SkippedChecks.ALL.contains(SkippedChecks.MAJORITY_PROGRESS)
                && (setup.voters() > 0 || (setup.nodes() > 2 && setup.seed() % 4 == 0));
    }

    /**
     * Crashes all nodes but a minimal quorum, and checks that the quorum commits a proposal.
     *
     * @param ticks the recovery time that the full cluster was allowed
     * @param step the number of the decision to report in a violation
     * @throws SafetyViolation if nothing is committed, or any other property is violated
     */
    void check(int ticks, long step) {
        stopAllButQuorum();
        String only = "with only " + String.join(", ", names(up)) + " up, which form a quorum: ";
        long most = ticks + (long) TIMEOUTS * setup.maxElectionTimeout();
        try {
            // A pending membership change may have taken effect, so that the running nodes are no longer a quorum.
            if (commits(most) || !isQuorum(up)) {
                return;
            }
        } catch (SafetyViolation e) {
            throw new SafetyViolation(e.property(), step, only + e.what(), e);
        }
        String missing = cluster.leaders().isEmpty() ? "there is no leader" : "no proposal is committed";
        throw new SafetyViolation(
                Property.PROGRESS, step, only + missing + ", " + most + " ticks after the last fault", null);
    }

    /** Crashes nodes until a minimal quorum remains. Prefers nodes that were down, then leaders, to force an election. */
    private void stopAllButQuorum() {
        List<Integer> order = new ArrayList<>(up);
        order.sort(Comparator.comparing(cluster::isUp).thenComparing(node -> !cluster.leads(node)));
        progress.endFaults();
        for (Integer node : order) {
            List<Integer> rest = new ArrayList<>(up);
            rest.remove(node);
            if (!rest.isEmpty() && isQuorum(rest)) {
                up.remove(node);
                cluster.step(new Crash(node));
            }
        }
        for (Envelope<?> packet : cluster.links().oldestFirst()) {
            cluster.step(new Drop(packet.ref()));
        }
    }

    private boolean isQuorum(List<Integer> nodes) {
        return nodes.stream().allMatch(node -> new Voters(cluster.voters(node)).isQuorum(names(nodes)));
    }

    private static List<String> names(List<Integer> nodes) {
        return nodes.stream().map(NodeIds::name).toList();
    }

    private boolean commits(long ticks) {
        long term = 0;
        int before = 0;
        for (long tick = 0; tick < ticks && progress.flood() == null; tick++) {
            int leader = progress.leader();
            if (leader > 0 && cluster.currentTerm(leader) != term) {
                term = cluster.currentTerm(leader);
                before = cluster.lastIndex(leader);
            }
            if (leader > 0 && cluster.commitIndex(leader) > before) {
                return true;
            } else if (leader > 0 && cluster.lastIndex(leader) == before) {
                cluster.step(new Propose(leader, "quorum"));
            } else if (leader == 0 && tick % 3 == 0) {
                // Real clocks drift, which ends split votes even if all timeouts are equal.
                cluster.step(new Tick(up.get((int) (tick / (4L * setup.maxElectionTimeout()) % up.size()))));
            }
            progress.round();
        }
        return false;
    }
}
