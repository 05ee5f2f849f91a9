package dev.checkedraft.drive;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Voters;
import dev.checkedraft.port.Failure;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.Input;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.trace.ReportedMessage;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A node of a run. Gives inputs to its Raft implementation, passes its events to the run's {@link SpecChecker}, and
 * sends its messages. Any method may end the run with a {@link RunAborted} or {@link NonConformance}.
 */
public abstract class DrivenNode {
    protected final ClusterRun run;
    public final int number;
    public final String name;

    protected DrivenNode(ClusterRun run, int number) {
        this.run = run;
        this.number = number;
        this.name = NodeIds.name(number);
    }

    /** Starts the node from its disk. */
    protected abstract void restart();

    /** Stops the node, which loses everything that is not durable. */
    protected abstract void crash();

    /**
     * Handles an input, and returns whether it applies.
     *
     * @param message the message that arrives; null for other inputs
     * @param decision the input, or a crash during it. The run calls {@link #crash} afterwards if the node is still up
     */
    protected abstract boolean handle(Input input, @Nullable NetworkMessage message, Decision decision);

    /** Whether the test may send the entries after this index in the name of this leader. */
    protected boolean canSendSlice(long after) {
        return true;
    }

    /** Sends an AppendEntries as if this leader had created it. */
    protected abstract void sendSlice(AppendEntries slice);

    /** Called when a message of this node has arrived, or its last copy was lost. */
    protected void notifySender(NetworkMessage message) {}

    /** Gives the node inputs that it must refuse after its first start. */
    protected void checkInvalidInputs() {}

    /** Called when a recovery begins, for faults that the node's adapter injects itself. */
    protected void endFaults() {}

    /** Called for the leader of a cluster that has recovered, for further checks. */
    protected void checkRecoveredLeader() {}

    /** Called after the last step of a run that has not failed. */
    protected abstract void finish() throws InterruptedException;

    /** Called after the node has caused a failure. Returns that failure, or its real cause. */
    protected Failure confirm(Failure failure) throws InterruptedException {
        return failure;
    }

    /** Releases what the node holds, at the end of any run. */
    protected void stop() {}

    protected abstract boolean isUp();

    protected abstract boolean leads();

    protected abstract long currentTerm();

    protected abstract long commitIndex();

    /** The last index of the log; while the node is down, of the log on its disk. */
    protected abstract int lastIndex();

    /** The {@code count} entries after an index. */
    protected abstract List<Entry> entries(int after, int count);

    /** The log as the node has described its writes, whatever the spec says. Must not be changed. */
    protected abstract List<Entry> log();

    protected abstract Voters voters();

    /** The state as the node's answers have it, whatever the spec says. */
    protected abstract RunHistory.State described();

    /** Its term, unless that is only a guess; then {@link ReportedMessage#UNKNOWN}. */
    protected long reportedTerm() {
        return currentTerm();
    }

    /** Whether it leads, unless that is only a guess. */
    protected boolean reportsLead() {
        return leads();
    }

    /** Up to this index, its log is only known from a snapshot. */
    protected int snapshotEnd() {
        return 0;
    }

    /** Whether the node may have voted for a candidate in its term, and say so in a message that the spec lacks. */
    protected boolean mayHaveVotedFor(String candidate) {
        return false;
    }

    /** Whether a crash would lose none of its writes. */
    protected boolean isSynced() {
        return true;
    }

    /** Whether the node stores only the terms of entries, and applies nothing. */
    protected boolean isWitness() {
        return false;
    }

    /** Whether a read that this node has accepted in the current step must still be answered. */
    protected boolean owesRead() {
        return false;
    }

    /** The term of the entry at an index; 0 at index 0. */
    final long termAt(int index) {
        List<Entry> entry = index == 0 ? List.of() : entries(index - 1, 1);
        return entry.isEmpty() ? 0 : entry.get(0).term();
    }
}
