package dev.checkedraft.safety;

import dev.checkedraft.schedule.Cluster;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.Crash;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.Drop;
import dev.checkedraft.schedule.Envelope;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.text.Plurals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The progress checks that one commit in a healthy cluster does not cover ({@link Decision.CheckProgress}): a bare quorum
 * commits, an idle cluster keeps its leader, and late duplicates stall nothing. The simulator and the tester each have
 * a subclass, which knows how to observe their nodes. Each check returns what is missing, or null if it passes.
 */
public abstract class AvailabilityCheck {
    /** A bare quorum's extra time, in election timeouts: one split vote fails a whole election, and a learner may have to win. */
    private static final int EXTRA_TIMEOUTS = 50;

    /** The number of idle periods of which one must pass without an election. An election may be due at first. */
    private static final int IDLE_PERIODS = 3;

    private static final int MAX_DUPLICATES = 40;

    private final Cluster cluster;
    private final List<Integer> all;
    private final List<Decision> executed = new ArrayList<>();

    protected final Consumer<Decision> steps;
    protected final ProgressCheck progress;

    /** The nodes that this check has not stopped. */
    protected List<Integer> up;

    /** Creates a check that drives the cluster by passing each of its decisions to {@code steps}. */
    protected AvailabilityCheck(Cluster cluster, Consumer<Decision> steps) {
        this.cluster = cluster;
        this.steps = steps.andThen(executed::add);
        this.all = IntStream.rangeClosed(1, cluster.setup().nodes()).boxed().toList();
        this.up = all;
        this.progress = new ProgressCheck(cluster, this.steps);
    }

    /** Whether these nodes must make progress without the others. */
    protected abstract boolean isQuorum(List<Integer> nodes);

    /** Requires the nodes that are {@link #up} to commit a new proposal within this many ticks. */
    protected abstract @Nullable String commit(int ticks);

    /** The term of the latest election; -1 if the nodes are known to be without a stable leader. */
    protected abstract long stableTerm();

    /** Lets one tick pass in an idle cluster. */
    protected void idleRound() {
        progress.round();
    }

    /** Ends all faults, and runs all checks. Each commit may take this many ticks. */
    public @Nullable String run(int ticks) {
        progress.endFaults();
        // Let pending membership changes finish, so that the quorums are known.
        String missing = cluster.setup().voters() > 0 ? commit(ticks) : null;
        missing = missing == null ? bareQuorum(ticks) : missing;
        missing = missing == null ? idleCluster() : missing;
        if (missing != null) {
            return condition() + missing;
        }
        // A new leader has to find out that the returning nodes lag, so its term has rejections to duplicate.
        cluster.leaders().forEach(leader -> steps.accept(new Crash(leader)));
        up = all;
        progress.endFaults();
        executed.clear();
        missing = commit(ticks);
        List<Decision> duplicates = new ArrayList<>(executed);
        missing = missing == null ? idleCluster() : missing;
        return missing == null ? lateDuplicates(duplicates, ticks) : missing;
    }

    /** The start of a message about a failure while only a quorum is up; empty if all nodes are up. */
    public String condition() {
        return up.equals(all) ? "" : "with only " + String.join(", ", names(up)) + " up, which form a quorum: ";
    }

    protected static List<String> names(List<Integer> nodes) {
        return nodes.stream().map(NodeIds::name).toList();
    }

    /**
     * Crashes nodes until a minimal quorum remains, which must commit a proposal. With all nodes up, a server that is never
     * elected or never heard may go unnoticed. Prefers to crash nodes that were down, then leaders, to force an election.
     */
    public @Nullable String bareQuorum(int ticks) {
        List<Integer> order = new ArrayList<>(all);
        order.sort(Comparator.comparing(cluster::isUp).thenComparing(node -> !cluster.leads(node)));
        progress.endFaults();
        for (int node : order) {
            List<Integer> rest = up.stream().filter(other -> other != node).toList();
            if (!rest.isEmpty() && isQuorum(rest)) {
                up = rest;
                steps.accept(new Crash(node));
            }
        }
        for (Envelope<?> packet : cluster.links().oldestFirst()) {
            steps.accept(new Drop(packet.ref()));
        }
        String missing = commit(ticks + EXTRA_TIMEOUTS * cluster.setup().maxElectionTimeout());
        // A pending membership change may have taken effect, so that the running nodes are no longer a quorum.
        return isQuorum(up) ? missing : null;
    }

    /** Requires two election timeouts to pass without an election. */
    public @Nullable String keepsLeader() {
        long term = stableTerm();
        for (int tick = 0; tick < 2 * cluster.setup().maxElectionTimeout(); tick++) {
            idleRound();
            if (term < 0 || stableTerm() != term) {
                return "there was another election within " + Plurals.of(tick + 1, "ticks")
                        + " in an idle cluster, although no message was lost";
            }
        }
        return null;
    }

    private @Nullable String idleCluster() {
        // A removed server that has not learned of its removal may campaign forever.
        String missing = cluster.setup().voters() > 0 ? null : keepsLeader();
        for (int period = 1; period < IDLE_PERIODS && missing != null; period++) {
            // Let the election finish first.
            IntStream.range(0, cluster.setup().maxElectionTimeout()).forEach(tick -> idleRound());
            missing = keepsLeader();
        }
        return missing == null
                ? null
                : missing + ", " + IDLE_PERIODS
                        + " times in a row: heartbeats must reach every follower, and reset its election timer in time";
    }

    /** Repeats some deliveries in a term that has settled, so that no new leader will repair what they break. */
    private @Nullable String lateDuplicates(List<Decision> earlier, int ticks) {
        earlier.removeIf(decision -> !(decision instanceof Deliver));
        Collections.shuffle(earlier, new Random(cluster.setup().seed()));
        earlier.stream().limit(MAX_DUPLICATES).forEach(steps);
        progress.rounds(2);
        String missing = commit(ticks);
        return missing == null ? null : "after late duplicates of earlier messages: " + missing;
    }
}
