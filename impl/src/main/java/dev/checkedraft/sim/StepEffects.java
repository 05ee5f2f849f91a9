package dev.checkedraft.sim;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.RaftState;
import dev.checkedraft.core.Ready;
import dev.checkedraft.schedule.Packet;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The effects of a decision that applied.
 *
 * @param packet the message it referred to; null if none
 * @param ready the output of the node's handler; null if the decision was not an input, or the handler failed
 * @param sent the messages sent; fewer than in {@code ready} if the node crashed first
 * @param crashed the node's state at its crash during an input, if that state is durable; otherwise null
 */
public record StepEffects(
        @Nullable Packet<?> packet,
        @Nullable Ready ready,
        List<Packet<?>> sent,
        @Nullable NodeState crashed) {

    /**
     * A snapshot of a node's state.
     *
     * @param role Follower, Candidate or Leader
     * @param votedFor the node it voted for in its current term; null if none
     * @param log all entries, starting at index 1
     */
    record NodeState(
            String role, long currentTerm, @Nullable String votedFor, List<Entry> log, long commitIndex) {

        static NodeState of(RaftState node) {
            return new NodeState(
                    node.role(), node.currentTerm(), node.votedFor(), List.copyOf(node.log()), node.commitIndex());
        }
    }
}
