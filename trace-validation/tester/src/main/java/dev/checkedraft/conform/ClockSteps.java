package dev.checkedraft.conform;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.Level;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.safety.ProgressCheck;
import dev.checkedraft.schedule.Decision.Deliver;
import java.util.List;

/**
 * A run driven by ticks alone. At first, no messages arrive, so that every node's timeouts elapse undisturbed. Then
 * all faults end, and the cluster must elect a leader and keep it.
 */
final class ClockSteps implements Scheduler {
    @Override
    public void decide(ClusterRun run) {
        ProgressCheck progress = new ProgressCheck(run, run::step);
        int longest = run.setup().maxElectionTimeout();
        for (int tick = 0; tick < 3 * longest; tick++) {
            progress.tickAll();
        }
        if (run.level == Level.ELECTION) {
            return;
        }
        List<NetworkMessage> all = run.messages();
        run.recover();
        int arrived = all.size();
        for (int tick = 0; tick < 2 * longest; tick++) {
            progress.tickAll();
            for (; arrived < all.size(); arrived++) {
                if (all.get(arrived).isInFlight()) {
                    run.step(new Deliver(all.get(arrived).ref()));
                }
            }
        }
    }
}
