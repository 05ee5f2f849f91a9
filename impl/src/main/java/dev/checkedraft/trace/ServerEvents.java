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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Turns the steps of a server into events, and holds them until their Output is saved. See {@link ServerTracer}. */
final class ServerEvents implements StepObserver {
    private record Traced(RaftNode node, Tracer tracer) {}

    private final List<String> servers;
    private final TraceSink sink;
    private @Nullable Traced traced = null;

    /** The events of the Outputs that are not saved yet, and those since the last Output. */
    private final Deque<List<TraceEvent>> unsaved = new ArrayDeque<>();

    private List<TraceEvent> events = new ArrayList<>();

    ServerEvents(List<String> servers, TraceSink sink) {
        this.servers = List.copyOf(servers);
        this.sink = sink;
    }

    void saved() {
        if (unsaved.isEmpty()) {
            throw new IllegalStateException("no Output is waiting: call saved once after each takeOutput");
        }
        unsaved.removeFirst().forEach(sink::accept);
    }

    @Override
    public List<String> servers() {
        return servers;
    }

    @Override
    public void started(RaftNode node, boolean isNew) {
        if (traced != null) {
            throw new IllegalArgumentException("this tracer has been used: give each start a new one");
        }
        List<String> peers =
                servers.stream().filter(server -> !server.equals(node.id())).toList();
        TraceSink buffer = event -> events.add(event);
        Tracer tracer = isNew ? new Tracer(node.id(), peers, buffer) : Tracer.goOn(node.id(), peers, buffer);
        traced = new Traced(node, tracer);
        if (!isNew) {
            tracer.restarted(node);
        }
    }

    private Traced traced() {
        if (traced == null) {
            throw new IllegalStateException("no server has started with this tracer");
        }
        return traced;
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
        trace(handled, value, new Ready(ready.action(), ready.hardState(), log, sent, 1, List.of()));
    }

    @Override
    public void sends(AppendEntries message) {
        trace(null, null, new Ready(null, null, null, List.of(message), 1, List.of()));
    }

    private void trace(@Nullable Message handled, @Nullable String value, Ready ready) {
        traced().tracer().handled(traced().node(), handled, value, ready);
    }

    @Override
    public void installed(InstallSnapshot handled, Ready ready) {
        traced().tracer().installed(traced().node(), handled, ready);
    }

    @Override
    public void sends(InstallSnapshot message) {
        traced().tracer().sends(message);
    }

    @Override
    public void steppedDown() {
        traced().tracer().restarted(traced().node());
    }

    @Override
    public void roundBegun(Guard.Round round) {
        read(TraceAction.START_READ, traced().node().id(), round.term(), round.number());
    }

    @Override
    public void confirmed(Guard.Confirm question) {
        if (question.round() > 0) {
            read(TraceAction.CONFIRM_READ, question.from(), question.term(), question.round());
        }
    }

    @Override
    public void roundConfirmed(Guard.Round round) {
        read(TraceAction.ANSWER_READ, traced().node().id(), round.term(), round.number());
    }

    /**
     * A read by lease takes effect when it arrives, and written later it could look stale. So it is written at once, or
     * left out if earlier events are waiting.
     */
    @Override
    public void leaseRead() {
        if (events.isEmpty() && unsaved.stream().allMatch(List::isEmpty)) {
            read(TraceAction.LEASE_READ, traced().node().id(), traced().node().currentTerm(), 0);
            sink.accept(events.remove(0));
        }
    }

    private void read(TraceAction action, String leader, long term, long round) {
        traced().tracer().read(action, Tracer.roundName(leader, term, round));
    }

    @Override
    public void outputTaken() {
        unsaved.addLast(events);
        events = new ArrayList<>();
    }
}
