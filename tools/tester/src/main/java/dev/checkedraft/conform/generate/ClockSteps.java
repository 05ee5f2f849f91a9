package dev.checkedraft.conform.generate;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.Level;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.safety.ProgressCheck;
import dev.checkedraft.schedule.Decision.Deliver;
import java.util.List;

/**
 * Generates a timer-driven run. At first no messages are delivered, so that every node's election timeout fires
 * undisturbed. Then the network heals, and the cluster must elect a leader and keep it.
 */
final class ClockSteps implements Scheduler {
    @Override
    public void decide(ClusterRun run) {
        ProgressCheck progress = new ProgressCheck(run, run::step);
        int maxTimeout = run.setup().maxElectionTimeout();
        for (int tick = 0; tick < 3 * maxTimeout; tick++) {
            progress.tickAll();
        }
        if (run.level() == Level.ELECTION) {
            return;
        }
        List<NetworkMessage> messages = run.messages(); // a live view, which grows as the nodes send
        run.recover();
        int nextMessage = messages.size();
        for (int tick = 0; tick < 2 * maxTimeout; tick++) {
            progress.tickAll();
            for (; nextMessage < messages.size(); nextMessage++) {
                if (messages.get(nextMessage).isInFlight()) {
                    run.step(new Deliver(messages.get(nextMessage).ref()));
                }
            }
        }
    }
}
