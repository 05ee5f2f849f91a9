package dev.checkedraft.trace;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Buffers a server's events until the Output of their steps is persisted. See {@link ServerTracer#saved}. */
final class HeldEvents extends ServerEvents {
    /** The maximum command size, in bytes, that is traced in full. A longer command might not fit in a line. */
    private static final int LONGEST_WHOLE_COMMAND = 80_000;

    private final TraceSink sink;

    /** The events of each Output that is not persisted yet. {@code events} has those since the last Output. */
    private final Deque<List<TraceEvent>> unsaved = new ArrayDeque<>();

    private List<TraceEvent> events = new ArrayList<>();

    HeldEvents(List<String> servers, TraceSink sink) {
        super(servers, CommandText.upTo(LONGEST_WHOLE_COMMAND));
        this.sink = sink;
    }

    @Override
    public boolean allowsOpen() {
        return false;
    }

    @Override
    boolean isRestart(Start start) {
        return start.save() > 0;
    }

    @Override
    void write(TraceEvent event) {
        if (event.action() != TraceAction.LEASE_READ) {
            events.add(event);
        } else if (events.isEmpty() && unsaved.stream().allMatch(List::isEmpty)) {
            // A lease read takes effect on arrival, and could look stale if traced later. So trace it now if no events
            // are waiting, and otherwise omit it.
            sink.accept(event);
        }
    }

    @Override
    public void outputTaken() {
        unsaved.addLast(events);
        events = new ArrayList<>();
    }

    void saved() {
        if (unsaved.isEmpty()) {
            throw new IllegalStateException("no Output is waiting: call saved once after each takeOutput");
        }
        unsaved.removeFirst().forEach(sink::accept);
    }
}
