package dev.checkedraft.conform.generate;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.DrivenAvailability;
import dev.checkedraft.schedule.Decision.CheckProgress;
import dev.checkedraft.schedule.Decision.Crash;
import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Ends a run with an outage: a minority crashes before the cluster has settled, and stays down. The other servers must
 * commit, whatever state the faults have left them in.
 */
final class Outage {
    /** The election timeouts that the trial in {@link #play} may take. Few correct clusters need more. */
    private static final int TRIAL_TIMEOUTS = 6;

    private final ClusterRun run;
    private final Rng rng;
    private final DrivenAvailability availability;

    Outage(ClusterRun run, Rng rng) {
        this.run = run;
        this.rng = rng;
        this.availability = new DrivenAvailability(run, run::step);
    }

    /** Plays the outage. The full progress check is slow, so it runs only if a short trial fails. */
    void play(List<Integer> servers) {
        crashMinority(servers);
        if (availability.dropMessagesAndCommit(TRIAL_TIMEOUTS * run.setup().maxElectionTimeout()) == null) {
            run.recover();
        } else {
            run.step(new CheckProgress(run.ticksToRecover()));
        }
    }

    /**
     * Crashes a minority. The leader is part of it, restarts, or is not disturbed.
     *
     * @param servers in {@link Phase} order. Usually the nearest followers crash, so that the lagging ones are needed
     */
    private void crashMinority(List<Integer> servers) {
        List<Integer> order = rng.chance(0.3) ? Phase.shuffled(rng, servers) : new ArrayList<>(servers);
        boolean leaderStaysDown = rng.chance(0.3);
        order.sort(Comparator.comparing(node -> run.leads(node) != leaderStaysDown));
        if (!leaderStaysDown && rng.chance(0.4)) {
            run.leaders().forEach(leader -> run.step(new Crash(leader)));
        }
        availability.crashAllButQuorum(order);
    }
}
