package dev.checkedraft.sim;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.RaftState;
import dev.checkedraft.core.Ready;
import dev.checkedraft.safety.Observation;
import dev.checkedraft.schedule.Decision.Append;
import dev.checkedraft.schedule.Decision.CrashDuring;
import dev.checkedraft.schedule.Decision.Input;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Envelope;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.StepEffects.NodeState;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceSink;
import dev.checkedraft.trace.Tracer;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A node of the simulated cluster: a server with its disk and its trace. It applies the effects that the server
 * reports, up to the point at which a schedule has it crash.
 */
final class SimulatedNode implements Server.Effects {
    private final int node;
    private final int nodes;
    private final Server.Disk disk;
    private final Tracer tracer;
    private final SimulationContext context;

    /** Checks the server's use of optional features, such as PreVote; null if it has none. */
    private final @Nullable OptionChecker optionChecker;

    /** The server that was started last, even if it has crashed since. */
    private Server server;

    private boolean isUp = true;

    private @Nullable Input input = null;
    private @Nullable Object message = null;
    private @Nullable Message specMessage = null;
    private @Nullable CrashDuring crash = null;

    /** Whether the server has crashed, so that the effects it still reports are ignored. */
    private boolean hasCrashed = false;

    /** The number of messages that the server can still send before it crashes. */
    private int sendsLeft = 0;

    // The server's state after its last step, to compare with the state after the next.
    private long term = 0;
    private long last = 0;
    private long commit = 0;
    private String role = "";

    SimulatedNode(int node, Server.Disk disk, SimulationContext context) {
        this.node = node;
        this.nodes = context.setup.nodes();
        this.context = context;
        this.disk = disk;
        Setup setup = context.setup;
        this.tracer = new Tracer(NodeIds.name(node), setup.config(node).peers(), setup.baseTerm(), context.sink);
        this.optionChecker = setup.options().isEmpty() ? null : new OptionChecker(setup, node);
        this.server = disk.start(0);
        recordState(server.state());
    }

    /** The running server; null if the node is down. */
    @Nullable
    Server up() {
        return isUp ? server : null;
    }

    /** Gives an input to the running server. If {@code crashing} is not null, the server crashes while handling it. */
    void handle(Input given, @Nullable Envelope<?> arriving, @Nullable CrashDuring crashing) {
        input = given;
        message = arriving == null ? null : arriving.message();
        specMessage = arriving == null ? null : OpaqueMessage.inSpec(arriving);
        crash = crashing;
        sendsLeft = crashing == null ? Integer.MAX_VALUE : crashing.sent();
        hasCrashed = sendsLeft == CrashDuring.BEFORE_PERSISTING;
        if (given instanceof Read) {
            context.readArrived();
        }
        if (optionChecker != null) {
            boolean mayBeDropped = arriving != null && server.mayDrop(arriving.message());
            optionChecker.beforeInput(context.step, given, content(message), specMessage, mayBeDropped, server.state());
        }
        try {
            server.handle(given, message, this);
            if (optionChecker != null) {
                optionChecker.afterInput(given instanceof Tick, server.state());
            }
        } finally {
            if (crashing != null) {
                isUp = false;
                context.reached.add(
                        crashing.sent() == CrashDuring.BEFORE_PERSISTING
                                ? Milestone.CRASH_BEFORE_PERSISTING
                                : hasCrashed ? Milestone.CRASH_BEFORE_SENDING : Milestone.CRASH);
            }
        }
    }

    void crash() {
        isUp = false;
    }

    void close() {
        disk.close();
    }

    void restart() {
        server = disk.start(context.step);
        isUp = true;
        if (optionChecker != null) {
            optionChecker.started();
        }
        notifyRestart();
    }

    /** Notifies all observers that the server has restarted. */
    private void notifyRestart() {
        RaftState state = server.state();
        recordState(state);
        context.reached.add(Milestone.RESTART);
        context.reached.restarted(node);
        if (!TraceSink.NONE.equals(context.sink)) {
            tracer.restarted(state);
        }
        if (context.timers != null && state instanceof RaftNode core) {
            context.timers.restarted(node, core);
        }
        if (server.hasLostDisk()) {
            context.checker.loseDisk(node);
        } else {
            context.checker.check(context.step, Observation.restarted(node, nodes, state));
        }
    }

    private void recordState(RaftState state) {
        context.updateCommitted(state.commitIndex());
        term = state.currentTerm();
        last = state.log().size();
        commit = state.commitIndex();
        role = state.role();
    }

    @Override
    public void stepped(Object record, Ready ready) {
        saved(record);
        report(ready, ready.messages());
    }

    @Override
    public void decided(Ready ready) {
        report(ready, List.of());
    }

    @Override
    public void saved(Object record) {
        if (!hasCrashed) {
            disk.write(record, context.step);
        }
    }

    private void report(Ready ready, List<Message> sending) {
        context.effects.ready = ready;
        if (hasCrashed) {
            return;
        }
        RaftState state = server.state();
        if (!TraceSink.NONE.equals(context.sink)) {
            tracer.handled(state, specMessage, proposed(ready), ready);
        }
        for (Message sent : sending) {
            if (!maySend()) {
                break;
            }
            context.send(new Envelope<>(sent, node, NodeIds.number(sent.to()), sent.kind(), context.step));
        }
        if (crash != null) {
            context.effects.crashed = NodeState.of(state);
        }
        observe(ready, state);
    }

    private void observe(Ready ready, RaftState state) {
        if (optionChecker != null && ready.action() == Action.START_ELECTION) {
            optionChecker.checkElection(term, state);
        }
        if (ready.action() != null) {
            context.reached.count(node, state, ready, term, role, last, commit);
            context.checker.check(context.step, Observation.handled(node, nodes, state, ready));
        }
        if (context.timers != null && state instanceof RaftNode core) {
            boolean led = role.equals("Leader");
            if (input instanceof Tick) {
                context.timers.ticked(context.step, node, led, term, core, ready);
            } else {
                context.timers.handled(context.step, node, specMessage, led, core, ready);
            }
        }
        if (ready.action() != null) {
            recordState(state);
        }
        // Only the first step for an input handles its message.
        specMessage = null;
    }

    private @Nullable String proposed(Ready ready) {
        if (server instanceof SimulatedRaftServer) {
            // A RaftServer's commands are bytes, which the core stores as one character each.
            LogChange log = ready.log();
            return ready.action() == Action.PROPOSE && log != null
                    ? log.entries().get(0).value()
                    : null;
        }
        return input instanceof Propose propose
                ? propose.value()
                : input instanceof Append append ? append.value() : null;
    }

    private boolean maySend() {
        hasCrashed |= sendsLeft == 0;
        sendsLeft--;
        return !hasCrashed;
    }

    @Override
    public void sent(Object sent, String to, MessageKind kind, @Nullable Message inSpec) {
        if (hasCrashed || !maySend()) {
            return;
        }
        if (optionChecker != null && input != null && inSpec == null) {
            optionChecker.checkSent(content(sent), content(message), server.state());
        }
        if (crash != null) {
            // The server may crash before it reports the step that this message reveals, so check its state now. Keep
            // the old commit index: the entries committed in that step may not be on its disk yet.
            context.checker.check(
                    context.step, Observation.heard(node, nodes, server.state()).withCommitIndex(commit));
        }
        if (inSpec != null && !TraceSink.NONE.equals(context.sink)) {
            tracer.handled(server.state(), null, null, new Ready(null, null, null, List.of(inSpec), 1, List.of()));
        }
        context.send(new OpaqueMessage(sent, node, NodeIds.number(to), kind, context.step, inSpec));
    }

    /** Unwraps a {@link Server.Carrier} for the {@link OptionChecker}. */
    private static @Nullable Object content(@Nullable Object message) {
        return message instanceof Server.Carrier carrier ? carrier.content() : message;
    }

    @Override
    public long step() {
        return context.step;
    }

    @Override
    public boolean isRunning() {
        return !hasCrashed;
    }

    @Override
    public void answered(long asked, long index) {
        if (!hasCrashed) {
            context.readAnswered(node, asked, index);
        }
    }

    @Override
    public void read(TraceAction action, String name) {
        if (!hasCrashed && !TraceSink.NONE.equals(context.sink)) {
            tracer.read(action, name);
        }
    }

    @Override
    public void restarted() {
        if (!hasCrashed) {
            if (optionChecker != null) {
                optionChecker.checkStepDown(server.state());
                optionChecker.steppedDown();
            }
            notifyRestart();
        }
    }

    @Override
    public void transfers(String to) {
        if (optionChecker != null) {
            optionChecker.transferBegins(to, server.state());
        }
    }

    @Override
    public void reached(Milestone milestone) {
        context.reached.add(milestone);
    }
}
