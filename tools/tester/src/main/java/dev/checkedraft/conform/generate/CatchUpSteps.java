package dev.checkedraft.conform.generate;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.safety.ProgressCheck;
import dev.checkedraft.schedule.Decision.Drop;
import dev.checkedraft.schedule.Decision.HealAll;
import dev.checkedraft.schedule.Decision.Partition;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.sim.search.Rng;
import java.util.List;

/**
 * Generates steady load while a node is isolated and then catches up. An implementation that compacts its log
 * automatically sends a snapshot only after such a long series of commits.
 */
public record CatchUpSteps(long seed) implements Scheduler {
    private static final int OUTAGES = 2;

    @Override
    public void decide(ClusterRun run) {
        Rng rng = new Rng(seed);
        int timeout = run.setup().maxElectionTimeout();
        run.step(new Timeout(1));
        int proposals = applyLoad(run, rng, timeout / 2, 0);
        for (int outage = 0; outage < OUTAGES; outage++) {
            run.step(new Partition(List.of(1 + rng.below(run.setup().nodes()))));
            proposals = applyLoad(run, rng, 3 * timeout / 2, proposals);
            List.copyOf(run.links().inFlight()).forEach(message -> run.step(new Drop(message.ref())));
            run.step(new HealAll());
            proposals = applyLoad(run, rng, timeout / 2, proposals);
        }
        run.recover();
    }

    /** For this many ticks, sends proposals and reads to all likely leaders. Returns the new total of proposals. */
    private static int applyLoad(ClusterRun run, Rng rng, int ticks, int proposalsBefore) {
        ProgressCheck progress = new ProgressCheck(run, run::step);
        double rate = rng.oneOf(0.1, 0.3, 0.6);
        int proposals = proposalsBefore;
        for (int tick = 0; tick < ticks; tick++) {
            for (int leader : run.leaders()) {
                while (rng.chance(rate)) {
                    run.step(rng.chance(0.2) ? new Read(leader) : new Propose(leader, "v" + ++proposals));
                }
            }
            progress.round();
        }
        return proposals;
    }
}
