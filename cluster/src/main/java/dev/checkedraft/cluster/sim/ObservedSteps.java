package dev.checkedraft.cluster.sim;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Guard;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.StepObserver;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Accumulates the steps of a server's core, so that they can be reported to the simulator as one step. Each step is
 * also forwarded to the node's tracer.
 */
final class ObservedSteps implements StepObserver {
    static final long UNCHANGED = Long.MAX_VALUE;

    /** The actions that checks or milestones depend on. Combined steps are reported as the first that they include. */
    private static final List<Action> NOTABLE = List.of(Action.START_ELECTION, Action.CHANGE_VOTERS, Action.PROPOSE);

    /**
     * The combined effect of several steps.
     *
     * @param hardState the latest term and vote; null if they have not changed
     * @param logFrom the first index at which the log has changed, or {@link #UNCHANGED}
     */
    record Sum(Action action, @Nullable HardState hardState, long logFrom) {}

    private final List<String> servers;
    private final StepObserver tracer;
    private final Runnable onStepDown;
    private @Nullable RaftNode node = null;
    private boolean isRejoining = false;
    private @Nullable Sum sum = null;

    ObservedSteps(List<String> servers, StepObserver tracer, Runnable onStepDown) {
        this.servers = servers;
        this.tracer = tracer;
        this.onStepDown = onStepDown;
    }

    RaftNode node() {
        if (node == null) {
            throw new IllegalStateException("the server has not started");
        }
        return node;
    }

    /** Whether the server started on an empty disk, and has not installed a snapshot since. */
    boolean isRejoining() {
        return isRejoining;
    }

    /** Returns the combined effect of the steps since the last call, and resets it; null if there were no steps. */
    @Nullable
    Sum take() {
        Sum taken = sum;
        sum = null;
        return taken;
    }

    private void add(Ready ready, long logFrom) {
        Action action = ready.action();
        Sum before = sum;
        if (action == null) {
            return;
        } else if (before == null) {
            sum = new Sum(action, ready.hardState(), logFrom);
            return;
        }
        sum = new Sum(
                NOTABLE.stream()
                        .filter(notable -> notable == action || notable == before.action)
                        .findFirst()
                        .orElse(action),
                ready.hardState() == null ? before.hardState : ready.hardState(),
                Math.min(before.logFrom, logFrom));
    }

    private static long logFrom(Ready ready) {
        LogChange log = ready.log();
        return log == null ? UNCHANGED : log.from();
    }

    @Override
    public List<String> servers() {
        return servers;
    }

    @Override
    public void started(RaftNode started, Start start) {
        node = started;
        isRejoining = start.rejoinId() != null;
        tracer.started(started, start);
    }

    @Override
    public void stepped(@Nullable Message handled, Ready ready) {
        add(ready, logFrom(ready));
        tracer.stepped(handled, ready);
    }

    @Override
    public void installed(InstallSnapshot handled, Ready ready) {
        isRejoining = false;
        add(ready, ready.snapshot() == null ? logFrom(ready) : 1);
        tracer.installed(handled, ready);
    }

    @Override
    public void steppedDown() {
        tracer.steppedDown();
        onStepDown.run();
    }

    @Override
    public void barrierNoted(String server, String rejoinId) {
        tracer.barrierNoted(server, rejoinId);
    }

    @Override
    public void sends(Message.AppendEntries message) {
        tracer.sends(message);
    }

    @Override
    public void sends(InstallSnapshot message) {
        tracer.sends(message);
    }

    @Override
    public void sendsLowered(Packet acknowledgement) {
        tracer.sendsLowered(acknowledgement);
    }

    @Override
    public void roundBegun(Guard.Round round) {
        tracer.roundBegun(round);
    }

    @Override
    public void confirmed(Guard.Confirm question) {
        tracer.confirmed(question);
    }

    @Override
    public void roundConfirmed(Guard.Round round) {
        tracer.roundConfirmed(round);
    }

    @Override
    public void leaseRead() {
        tracer.leaseRead();
    }

    @Override
    public void outputTaken() {
        tracer.outputTaken();
    }
}
