package dev.checkedraft.trace;

import dev.checkedraft.core.Voters;
import dev.checkedraft.server.ServerBuilder;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Writes the trace of a {@link dev.checkedraft.server.RaftServer}, from one start to the next. {@link #attach} it before
 * the start, and call {@link #saved} for each Output. Events wait until then, so that the trace has no step that a crash
 * undoes. Use it on the server's thread.
 */
public final class ServerTracer {
    private final HeldEvents events;

    private ServerTracer(HeldEvents events) {
        this.events = events;
    }

    /**
     * The header of such traces.
     *
     * @param servers all servers that will ever take part
     */
    public static TraceHeader header(List<String> servers, List<String> firstVoters) {
        return new TraceHeader(
                TraceHeader.MEMBERS,
                servers,
                Set.copyOf(TraceEvent.STATE_FIELDS),
                Map.of(),
                Set.of(),
                null,
                Map.of(),
                new Membership(Voters.of(firstVoters), true));
    }

    /** Traces the server that this builder starts next. Attach a new tracer before each start. */
    public static ServerTracer attach(ServerBuilder builder, TraceHeader header, TraceSink sink) {
        HeldEvents events = new HeldEvents(header.servers(), sink);
        builder.observer(events);
        return new ServerTracer(events);
    }

    /**
     * Writes the events of the oldest Output. Call it once for each Output, also for one without a record: after its
     * record is durable, and before its packets are sent.
     */
    public void saved() {
        events.saved();
    }
}
