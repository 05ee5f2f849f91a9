package dev.checkedraft.trace;

import dev.checkedraft.server.Output;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.ServerBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Traces, as steps of {@code Raft.tla}, a server with asynchronous log writes whose caller sends nothing until it is
 * durable. Internal: programs use {@link ServerTracer}.
 *
 * <p>Each event goes to the sink as its step happens. In each iteration of its event loop, or <em>turn</em>, the caller
 * must:
 *
 * <ol>
 *   <li>give the server any inputs;
 *   <li>take Outputs, persisting and reporting their Saves, until an Output has no Save;
 *   <li>write the turn's events;
 *   <li>send the {@link #packets} of those Outputs, and answer clients.
 * </ol>
 *
 * <p>After a crash, the trace must have the events up to the last Output whose Save is durable, and no later event that
 * changed the term, the vote or the log.
 */
public final class TurnTracer extends ServerEvents {
    private final boolean isFirstStart;
    private final TraceSink sink;
    private final List<Packet> lowered = new ArrayList<>();

    private TurnTracer(List<String> servers, boolean isFirstStart, Function<byte[], String> text, TraceSink sink) {
        super(servers, text);
        this.isFirstStart = isFirstStart;
        this.sink = sink;
    }

    /**
     * Traces the server that this builder starts next. Its first event has the whole state except the log.
     *
     * @param servers the servers in the trace's header
     * @param isFirstStart whether the server has no earlier events. Otherwise its first event is a Restart. A server that rejoins
     *     always begins with a LoseDisk
     * @param text a command's value in the trace: not empty, and of at most 80,000 characters
     */
    public static TurnTracer attach(
            ServerBuilder builder,
            List<String> servers,
            boolean isFirstStart,
            Function<byte[], String> text,
            TraceSink sink) {
        TurnTracer tracer = new TurnTracer(servers, isFirstStart, text, sink);
        builder.observer(tracer);
        return tracer;
    }

    /**
     * Returns the packets of an Output that may be sent. Call this once for each Output.
     *
     * <p>A partial acknowledgement, which covers only the entries already on disk, is omitted because {@code Raft.tla} has no
     * such message. The full acknowledgement follows in the same turn.
     */
    @SuppressWarnings("ReferenceEquality") // an equal, earlier acknowledgement may be traced and must be sent
    public List<Packet> packets(Output output) {
        List<Packet> packets = new ArrayList<>();
        for (Packet packet : output.packets()) {
            if (!lowered.removeIf(acknowledgement -> acknowledgement == packet)) {
                packets.add(packet);
            }
        }
        return packets;
    }

    @Override
    boolean isRestart(Start start) {
        return !isFirstStart;
    }

    @Override
    public void sendsLowered(Packet acknowledgement) {
        lowered.add(acknowledgement);
    }

    @Override
    void write(TraceEvent event) {
        sink.accept(event);
    }
}
