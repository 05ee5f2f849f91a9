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

/** Applies committed entries and answers reads, for a limited time in each turn, so that heartbeats go on. */
final class Applier {
    /** Commands and reads each get this much time in a turn, so neither starves the other. */
    private static final long SLICE_NANOS = NodeSettings.TICK.toNanos() / 4;

    /** For how many ticks commands wait for callbacks to take earlier replies. Blocked ones must not stop the cluster. */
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

    /** Restores the snapshot of an Output, and queues its commands. */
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

    /** Returns whether the time has run out before the work. */
    boolean run() {
        long begun = clock.getAsLong();
        long now = begun;
        while (hasNextCommand() && now - begun <= SLICE_NANOS) {
            now = apply(backlog.take(), now);
        }
        begun = now;
        while (now - begun <= SLICE_NANOS && leader.answerRead(now)) {
            now = clock.getAsLong();
        }
        return now - begun > SLICE_NANOS || hasNextCommand();
    }

    /** Passes over entries without a command and takes a repair that is due. Returns whether a command may follow. */
    private boolean hasNextCommand() {
        state.skipTo(Math.min(snapshots.applyLimit(), backlog.clearUpTo()));
        digests.applied();
        if (snapshots.repairIfDue()) {
            digests.reset();
            checkpoints.request();
        }
        boolean hasRoom = budget.hasRoom(Use.REPLIES);
        pausedTicks = hasRoom ? 0 : pausedTicks;
        return !backlog.isEmpty()
                && backlog.clearUpTo() < snapshots.applyLimit()
                && !checkpoints.isFull()
                && (hasRoom || pausedTicks > MAX_PAUSE_TICKS);
    }

    /** Returns the time afterwards. */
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
            checkpoints.request(); // A restarted node knows the ID only from its rows.
        }
        return now;
    }
}
