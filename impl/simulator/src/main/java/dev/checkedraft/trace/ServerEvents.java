package dev.checkedraft.trace;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Guard;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.server.StepObserver;
import java.util.List;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Converts the steps of a server, from one start to the next, into events of {@code Raft.tla}, and passes each to {@link #write}
 * at once. Each subclass has its own way to keep steps that a crash undoes out of the trace.
 */
abstract class ServerEvents implements StepObserver {
    private record Traced(TracedState state, Tracer tracer) {}

    private final List<String> servers;
    private final Function<byte[], String> text;
    private @Nullable Traced traced = null;

    ServerEvents(List<String> servers, Function<byte[], String> text) {
        this.servers = List.copyOf(servers);
        this.text = text;
    }

    abstract void write(TraceEvent event);

    /** Whether this start of the server is traced as a Restart event. Not asked if it rejoins after disk loss. */
    abstract boolean isRestart(Start start);

    @Override
    public void started(RaftNode node, Start start) {
        checkUnused();
        List<String> peers =
                servers.stream().filter(server -> !server.equals(node.id())).toList();
        TraceSink sink = new CommandText(text, this::write);
        traced = new Traced(new TracedState(node), Tracer.goOn(node.id(), peers, sink));
        String rejoin = start.rejoinId();
        if (rejoin != null) {
            tracer().lostDisk(state(), startName(node.id(), rejoin));
        } else if (isRestart(start)) {
            tracer().restarted(state());
        }
    }

    @Override
    public void barrierNoted(String server, String rejoinId) {
        tracer().handledRejoin(startName(server, rejoinId));
    }

    /** Qualifies a rejoin ID with the server's name, because two servers may use the same ID. */
    private static String startName(String server, String start) {
        return server + "." + start;
    }

    void checkUnused() {
        if (traced != null) {
            throw new IllegalArgumentException(
                    "this tracer was already used: create a new one each time the server starts");
        }
    }

    private Traced traced() {
        if (traced == null) {
            throw new IllegalStateException("no server has started with this tracer");
        }
        return traced;
    }

    private Tracer tracer() {
        return traced().tracer();
    }

    private TracedState state() {
        return traced().state();
    }

    RaftNode node() {
        return state().node();
    }

    @Override
    public void stepped(@Nullable Message handled, Ready ready) {
        LogChange log = ready.log();
        String value = ready.action() == Action.PROPOSE && log != null
                ? log.entries().get(0).value()
                : null;
        List<Message> sent = ready.messages().stream()
                .filter(message -> !(message instanceof AppendEntries))
                .toList();
        tracer().handled(state(), handled, value, new Ready(ready.action(), null, log, sent, 1, List.of()));
    }

    @Override
    public void sends(AppendEntries message) {
        tracer().handled(state(), null, null, new Ready(null, null, null, List.of(message), 1, List.of()));
    }

    @Override
    public void installed(InstallSnapshot handled, Ready ready) {
        tracer().installed(state(), handled, ready);
    }

    @Override
    public void sends(InstallSnapshot message) {
        tracer().sends(message);
    }

    @Override
    public void steppedDown() {
        tracer().restarted(state());
    }

    @Override
    public void roundBegun(Guard.Round round) {
        read(TraceAction.START_READ, node().id(), round.term(), round.number());
    }

    @Override
    public void confirmed(Guard.Confirm question) {
        if (question.round() > 0) {
            read(TraceAction.CONFIRM_READ, question.from(), question.term(), question.round());
        }
    }

    @Override
    public void roundConfirmed(Guard.Round round) {
        read(TraceAction.ANSWER_READ, node().id(), round.term(), round.number());
    }

    @Override
    public void leaseRead() {
        read(TraceAction.LEASE_READ, node().id(), node().currentTerm(), 0);
    }

    private void read(TraceAction action, String leader, long term, long round) {
        tracer().read(action, Tracer.roundName(leader, term, round));
    }
}
