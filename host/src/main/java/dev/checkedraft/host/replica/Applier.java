package dev.checkedraft.host.replica;

import dev.checkedraft.host.replica.MemoryBudget.Use;
import dev.checkedraft.host.snapshot.Checkpoints;
import dev.checkedraft.host.snapshot.ReceivedSnapshots;
import dev.checkedraft.host.snapshot.RecentDigests;
import dev.checkedraft.host.table.Operation.SetClusterId;
import dev.checkedraft.host.table.Proposal;
import dev.checkedraft.host.table.ReplicatedState;
import dev.checkedraft.host.table.RequestId;
import dev.checkedraft.host.table.Result;
import dev.checkedraft.server.Output;
import java.util.function.LongSupplier;

/**
 * Applies committed entries to the state machine, and answers reads. It works only for a limited time in each turn, so
 * that a long backlog does not delay heartbeats.
 */
final class Applier {
    /** The time that commands get in one turn. Reads get as much again, so that neither starves the other. */
    private static final long SLICE_NANOS = NodeSettings.TICK.toNanos() / 4;

    /**
     * The longest pause in applying commands while the reply queue is full. After that, commands continue anyway, so
     * that a blocked callback cannot stop the cluster.
     */
    private static final int MAX_PAUSE_TICKS = 20;

    private final ReplicatedState state;
    private final RecentDigests digests;
    private final Checkpoints checkpoints;
    private final ReceivedSnapshots snapshots;
    private final ClientRequests clients;
    private final LeaderRequests leader;
    private final MemoryBudget budget;
    private final LongSupplier clock;
    private final Backlog backlog;
    private long pausedTicks = 0;

    Applier(
            ReplicatedState state,
            RecentDigests digests,
            Checkpoints checkpoints,
            ReceivedSnapshots snapshots,
            ClientRequests clients,
            LeaderRequests leader,
            MemoryBudget budget,
            LongSupplier clock) {
        this.state = state;
        this.digests = digests;
        this.checkpoints = checkpoints;
        this.snapshots = snapshots;
        this.clients = clients;
        this.leader = leader;
        this.budget = budget;
        this.clock = clock;
        backlog = new Backlog(budget);
    }

    /** Restores an Output's snapshot, if it has one, and queues its committed commands. */
    void add(Output output) {
        String snapshot = output.restore();
        if (snapshot != null) {
            snapshots.restore(snapshot, output.restoreIndex());
            checkpoints.markSaved();
            digests.reset();
            clients.snapshotRestored();
        }
        backlog.add(output);
    }

    void tick() {
        pausedTicks++;
    }

    /** Applies commands and answers reads for one turn. Returns whether work may be left for the next turn. */
    boolean run() {
        long commandsBegun = clock.getAsLong();
        long now = commandsBegun;
        while (prepareNextCommand() && now - commandsBegun <= SLICE_NANOS) {
            now = apply(backlog.take(), now);
        }
        long readsBegun = now;
        while (now - readsBegun <= SLICE_NANOS && leader.answerRead(now)) {
            now = clock.getAsLong();
        }
        return now - readsBegun > SLICE_NANOS || prepareNextCommand();
    }

    /**
     * Skips entries without a command, installs a repair that is due, and resets the pause if the reply queue has room.
     * Returns whether the next command can be applied now.
     */
    private boolean prepareNextCommand() {
        state.skipTo(Math.min(snapshots.applyLimit(), backlog.indexBeforeNextCommand()));
        digests.applied();
        if (snapshots.repairIfDue()) {
            digests.reset();
            checkpoints.request();
        }
        boolean hasRoom = budget.hasRoom(Use.REPLIES);
        pausedTicks = hasRoom ? 0 : pausedTicks;
        return !backlog.isEmpty()
                && backlog.indexBeforeNextCommand() < snapshots.applyLimit()
                && !checkpoints.isFull()
                && (hasRoom || pausedTicks > MAX_PAUSE_TICKS);
    }

    /** Applies one command and answers its client. Takes and returns the clock's time, in nanoseconds. */
    private long apply(Backlog.Committed committed, long begun) {
        Proposal proposal = Proposal.parse(committed.entry());
        Result result = state.apply(committed.index(), proposal);
        digests.applied();
        checkpoints.applied(committed.entry().length(), begun);
        long now = clock.getAsLong();
        RequestId id = proposal.id();
        if (id != null) {
            clients.applied(id, result);
            leader.applied(id, result, now - begun);
        } else if (proposal.operation() instanceof SetClusterId) {
            checkpoints.request(); // Persist the cluster ID soon, since a restarted node reads it only from its rows.
        }
        return now;
    }
}
