package dev.checkedraft.conform.generate;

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

/** Executes one path of a {@link PathCover}, for {@code raft conform --cover}. */
public final class PathSteps implements Scheduler {
    private final List<Move> moves;
    /** The number of messages that the path should deliver but that no node has sent; 0 for a correct port. */
    private int unsentMessages = 0;

    public PathSteps(List<Move> moves) {
        this.moves = moves;
    }

    public int unsentMessages() {
        return unsentMessages;
    }

    @Override
    public void decide(ClusterRun run) {
        int stepId = 0;
        for (Move move : moves) {
            Message message = move.arriving();
            Decision decision = move.decision();
            NetworkMessage sent = message == null ? null : run.firstMessage(message);
            if (sent != null) {
                run.execute(new Item(++stepId, new Deliver(sent.ref())));
            } else if (decision != null) {
                run.execute(new Item(++stepId, decision));
            } else {
                unsentMessages++;
            }
        }
    }
}
