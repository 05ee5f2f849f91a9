package dev.checkedraft.sim;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.RaftState;
import dev.checkedraft.core.Ready;
import dev.checkedraft.schedule.Envelope;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The effects of a decision, which the simulation records while it carries the decision out. */
public final class StepEffects {
    /** The message that the decision referred to; null if none. */
    public @Nullable Envelope<?> packet = null;

    /** The last output of the node; null if the decision was not an input, or the handler failed. */
    public @Nullable Ready ready = null;

    /** The messages sent; fewer than in {@link #ready} if the node crashed first. */
    public final List<Envelope<?>> sent = new ArrayList<>();

    /** The node's state at its crash during an input, if that state is durable; otherwise null. */
    @Nullable
    NodeState crashed = null;

    /** A copy of a node's state. */
    record NodeState(
            String role, long currentTerm, @Nullable String votedFor, List<Entry> log, long commitIndex) {

        static NodeState of(RaftState node) {
            return new NodeState(
                    node.role(), node.currentTerm(), node.votedFor(), List.copyOf(node.log()), node.commitIndex());
        }
    }
}
