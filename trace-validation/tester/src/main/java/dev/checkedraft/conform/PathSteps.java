package dev.checkedraft.conform;

import dev.checkedraft.conform.explore.PathCover;
import dev.checkedraft.conform.explore.PathCover.Move;
import dev.checkedraft.core.Message;
import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.LinkedSchedule.Item;
import java.util.List;

/** Carries out one path of a {@link PathCover}. */
final class PathSteps implements Scheduler {
    private final List<Move> moves;
    /** The number of messages on the path that were never sent; 0 for a correct port. */
    private int missing = 0;

    PathSteps(List<Move> moves) {
        this.moves = moves;
    }

    int missing() {
        return missing;
    }

    @Override
    public void decide(ClusterRun run) {
        int id = 0;
        for (Move move : moves) {
            Message message = move.arriving();
            Decision decision = move.decision();
            NetworkMessage packet = message == null ? null : run.firstMessage(message);
            if (packet != null) {
                run.carryOut(new Item(++id, new Deliver(packet.ref())));
            } else if (decision != null) {
                run.carryOut(new Item(++id, decision));
            } else {
                missing++;
            }
        }
    }
}
