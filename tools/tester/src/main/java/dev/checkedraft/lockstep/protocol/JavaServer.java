package dev.checkedraft.lockstep.protocol;

import dev.checkedraft.server.Output;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Save;
import dev.checkedraft.server.ServerBuilder;
import dev.checkedraft.server.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Serves the lockstep protocol with the Java server. It is the reference implementation for all ports. */
public final class JavaServer {
    private final Ownership ownership;
    private @Nullable RaftServer server = null;

    /** The last Save that the server issued, until it is reported as durable. */
    private @Nullable Save pendingSave = null;

    private long clock = 0;

    /** A server under test, with all {@link Ownership} checks. */
    public JavaServer() {
        this(/* rechecksResults= */ true);
    }

    private JavaServer(boolean rechecksResults) {
        ownership = new Ownership(rechecksResults);
    }

    /** A faster server that only supplies expected answers. It does not check that results stay unmodified. */
    public static JavaServer reference() {
        return new JavaServer(/* rechecksResults= */ false);
    }

    /**
     * Handles an input. The server's two documented exceptions become answers, and all others propagate.
     *
     * @throws BadLineException if the protocol has no such input
     */
    public String answer(String input) {
        try {
            return answer(Line.of(input)).toString();
        } catch (IllegalArgumentException e) {
            return Line.INVALID + comment(e);
        } catch (IllegalStateException e) {
            server = null;
            return Line.BROKEN + comment(e);
        } finally {
            ownership.endCall();
        }
    }

    private static String comment(RuntimeException e) {
        return Line.COMMENT + String.valueOf(e.getMessage()).replaceAll("[^ -~]", "?");
    }

    /** Whether a server is running; false before the first start, after a rejected start, and once the server is broken. */
    public boolean isRunning() {
        return server != null;
    }

    /** The server's status; null unless the server is running. */
    public @Nullable Status status() {
        return server == null ? null : server.status();
    }

    public boolean leads() {
        return server != null && server.status().role() == Status.Role.LEADER;
    }

    private Reply answer(Line input) {
        return switch (input.head()) {
            case "features" -> new Reply().list("features", List.of(Feature.values()), Feature::label);
            case "packet" -> CodecCalls.packet(input.argument(0));
            case "record" -> CodecCalls.record(input.argument(0));
            case "sum" -> CodecCalls.sum(input.argument(0));
            case "toTable" -> CodecCalls.toTable(input.argument(0));
            case "fromTable" -> CodecCalls.fromTable(input.argument(0), input.argument(1));
            case "create" -> new Reply().bytes("bytes", create(input).encode());
            case "open", "rejoin" ->
                new Reply().flag("hasOutput", startServer(input).hasOutput());
            default -> {
                RaftServer running = server;
                if (running == null) {
                    throw new BadLineException("open or rejoin, since no server is running", input.toString());
                }
                yield call(running, input).flag("hasOutput", running.hasOutput());
            }
        };
    }

    private Save create(Line input) {
        ServerBuilder builder = builder(input);
        return input.tokens().size() == 2
                ? builder.create()
                : builder.create(Tokens.number(input.argument(2)), Tokens.name(input.argument(3)));
    }

    private RaftServer startServer(Line input) {
        server = null;
        pendingSave = null;
        ownership.forgetResults();
        clock = Tokens.number(input.fields().getOrDefault("clock", "0"));
        ServerBuilder builder = builder(input);
        String state = input.argument(2);
        RaftServer started = switch (input.head()) {
            case "open" -> builder.open(Save.decode(bytes(state)), Tokens.number(input.argument(3)));
            default -> builder.rejoin(uuid(state));
        };
        server = started;
        return started;
    }

    private static UUID uuid(String token) {
        if (!token.matches("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")) {
            throw new BadLineException("a UUID in lower case", token);
        }
        return UUID.fromString(token);
    }

    private ServerBuilder builder(Line input) {
        ServerBuilder builder = RaftServer.builder(Tokens.name(input.argument(0)), names(input.argument(1)));
        for (Map.Entry<String, String> setting : input.fields().entrySet()) {
            applySetting(builder, setting.getKey(), setting.getValue());
        }
        return builder;
    }

    private void applySetting(ServerBuilder builder, String key, String value) {
        switch (key) {
            case "clusterName" -> builder.clusterName(Tokens.name(value));
            case "heartbeatInterval" -> builder.heartbeatInterval(intValue(value));
            case "electionTimeout" -> {
                List<String> range = Tokens.parts(value, 2);
                builder.electionTimeout(intValue(range.get(0)), intValue(range.get(1)));
            }
            case "requestTimeout" -> builder.requestTimeout(intValue(value));
            case "seed" -> builder.seed(Tokens.number(value));
            case "maxPacketBytes" -> builder.maxPacketBytes(intValue(value));
            case "maxBytesInFlight" -> builder.maxBytesInFlight(Tokens.number(value));
            case "maxWaitingBytes" -> builder.maxWaitingBytes(intValue(value));
            case "maxKeptBytes" -> builder.maxKeptBytes(Tokens.number(value));
            case "tailBytes" -> builder.tailBytes(Tokens.number(value));
            case "leases" -> {
                List<String> times = Tokens.parts(value, 2);
                builder.leases(() -> clock, nanos(times.get(0)), nanos(times.get(1)));
            }
            case "clock" -> {} // Not a builder setting.
            default -> throw new BadLineException("a server setting", key);
        }
    }

    private static int intValue(String token) {
        long number = Tokens.number(token);
        if (number >>> 31 != 0) {
            throw new BadLineException("a number below 2^31", token);
        }
        return (int) number;
    }

    private static Duration nanos(String token) {
        return Duration.ofNanos(Tokens.number(token));
    }

    private Reply call(RaftServer running, Line input) {
        Reply reply = new Reply();
        switch (input.head()) {
            case "clock" -> clock = Tokens.number(input.argument(0));
            case "tick" -> running.tick();
            case "campaign" -> running.campaign();
            case "receive" -> running.receive(packet(input));
            case "receiveSnapshot" -> running.receiveSnapshot(packet(input), Tokens.name(input.argument(1)));
            case "reportSnapshot" -> running.reportSnapshot(packet(input));
            case "compact" -> compact(running, input);
            case "offerSnapshot" ->
                running.offerSnapshot(Tokens.number(input.argument(0)), Tokens.name(input.argument(1)));
            case "setLearners" -> running.setLearners(names(input.argument(0)));
            case "saved" -> saved(running);
            case "takeOutput" -> reply = takeOutput(running);
            case "role" -> reply.role(running.status());
            case "status" -> {
                Status status = running.status();
                reply = ownership.keep("Status", () -> new Reply().status(status));
            }
            default -> reply.field("request", request(running, input));
        }
        return reply;
    }

    /** Submits a client request and returns its ID. */
    private long request(RaftServer running, Line input) {
        return switch (input.head()) {
            case "propose" -> running.propose(bytes(input.argument(0)));
            case "readIndex" -> running.readIndex();
            case "transferLeadership" -> running.transferLeadership(Tokens.name(input.argument(0)));
            case "changeVoters" ->
                input.tokens().size() == 1
                        ? running.changeVoters(names(input.argument(0)))
                        : running.changeVoters(names(input.argument(0)), names(input.argument(1)));
            default -> throw new BadLineException("a protocol command", input.head());
        };
    }

    private byte[] bytes(String token) {
        return ownership.lend(Tokens.bytes(token));
    }

    private List<String> names(String list) {
        return ownership.lend(Tokens.names(list));
    }

    private Packet packet(Line input) {
        return Packet.decode(bytes(input.argument(0)));
    }

    private void compact(RaftServer running, Line input) {
        long index = Tokens.number(input.argument(0));
        if (input.tokens().size() > 1) {
            running.compact(index, Tokens.name(input.argument(1)));
        } else {
            running.compact(index);
        }
    }

    private Reply takeOutput(RaftServer running) {
        Output output = running.takeOutput();
        Save save = output.save();
        if (save != null) {
            pendingSave = save;
            ownership.keep("Save", () -> new Reply().bytes("save", save.encode()));
        }
        return ownership.keep("Output", () -> new Reply().output(output));
    }

    private void saved(RaftServer running) {
        Save save = pendingSave;
        if (save == null) {
            throw new IllegalArgumentException("no Save is being written");
        }
        pendingSave = null;
        ownership.release("Save");
        running.saved(save);
    }
}
