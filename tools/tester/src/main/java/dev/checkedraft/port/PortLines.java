package dev.checkedraft.port;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Voters;
import dev.checkedraft.options.PreVoting;
import dev.checkedraft.options.Transfer.TimeoutNow;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Serves the JSON line protocol for a Java port: parses each input, calls the port and formats its answer. */
public final class PortLines {
    private static final List<String> START_FIELDS = List.of(
            "id",
            "servers",
            "seed",
            "minElectionTimeout",
            "maxElectionTimeout",
            "heartbeatInterval",
            "maxEntries",
            "durable",
            "voters",
            "with");

    private final Supplier<? extends Port> factory;
    private @Nullable Port node;

    /** Creates a server that gets a new node from {@code factory} for each {@code start}. */
    public PortLines(Supplier<? extends Port> factory) {
        this.factory = factory;
    }

    /** Answers every line of {@code in} on {@code out}, until the end of {@code in}. */
    public void run(BufferedReader in, PrintStream out) throws IOException {
        String line;
        while ((line = in.readLine()) != null) {
            out.print(answer(line) + "\n");
            out.flush();
        }
    }

    public String answer(String line) {
        try {
            return PortJson.write(answerValue(PortJson.read(line)));
        } catch (ProtocolException e) {
            return PortJson.write(Map.of("error", String.valueOf(e.getMessage())));
        }
    }

    private Object answerValue(@Nullable Object value) {
        Map<String, @Nullable Object> answer = new LinkedHashMap<>();
        try {
            JsonFields input = JsonFields.of(value, "");
            if (input.has("number")) {
                answer.put("number", input.integer("number"));
            }
            answer.putAll(answer(input).fields());
        } catch (ProtocolException e) {
            answer.put("error", String.valueOf(e.getMessage()));
        }
        return answer;
    }

    private Answer answer(JsonFields input) throws ProtocolException {
        List<String> kinds = new ArrayList<>(input.names());
        kinds.remove("number");
        String kind = kinds.size() == 1 ? kinds.get(0) : "";
        if (kind.equals("start")) {
            Port started = factory.get();
            node = started;
            Set<Extra> extras = started instanceof FullPort full ? full.extras() : Set.of();
            return start(started, input.object("start").only(START_FIELDS)).withHandshake(extras);
        }
        Port started = node;
        if (started == null) {
            throw new ProtocolException("the first input must be start");
        }
        return switch (kind) {
            case "tick" -> started.tick();
            case "electionTimeout" -> started.electionTimeout();
            case "heartbeat" -> started.heartbeat();
            case "message" -> deliverMessage(started, input.object("message"));
            case "propose" -> started.propose(input.object("propose").string("value"));
            default -> handleOptionalInput(started, kind, input);
        };
    }

    private static Answer deliverMessage(Port node, JsonFields fields) throws ProtocolException {
        Object message = Messages.toRecord(fields);
        if (message instanceof Message m) {
            return node.receive(m);
        }
        if (!(node instanceof FullPort full)) {
            throw new ProtocolException("this port does not support " + fields.string("type") + " messages");
        }
        if (message instanceof InstallSnapshot m) {
            return full.receive(m);
        } else if (message instanceof PreVoting.Message m) {
            return full.receive(m);
        }
        return message instanceof TimeoutNow m ? full.receive(m) : full.receive((Confirm) message);
    }

    private static Answer handleOptionalInput(Port node, String kind, JsonFields input) throws ProtocolException {
        String expected = "an input has one field: start, tick, electionTimeout, heartbeat, message or propose";
        if (!(node instanceof FullPort full)) {
            throw new ProtocolException(expected);
        }
        return switch (kind) {
            case "changeVoters" -> full.changeVoters(RaftFields.voters(input.object(kind), "voters"));
            case "transfer" -> full.transfer(input.object(kind).string("to"));
            case "read" -> full.read(input.object(kind).number("id", 0));
            case "compact" -> full.compact(input.object(kind).number("index", 1));
            default -> throw new ProtocolException(expected);
        };
    }

    private static Answer start(Port node, JsonFields start) throws ProtocolException {
        JsonFields durable = start.object("durable");
        Config config;
        DurableState state;
        Set<Extra> with;
        try {
            with = start.has("with") ? Extra.named(start.strings("with")) : Set.of();
            config = new Config(
                    start.string("id"),
                    start.strings("servers"),
                    start.count("minElectionTimeout"),
                    start.count("maxElectionTimeout"),
                    start.count("heartbeatInterval"),
                    start.count("maxEntries"),
                    start.integer("seed"),
                    start.has("voters") ? RaftFields.voters(start, "voters") : Voters.of(start.strings("servers")));
            state = new DurableState(
                    new HardState(durable.number("currentTerm", 0), durable.stringOrNull("votedFor")),
                    durable.has("snapshot") ? RaftFields.snapshot(durable, "snapshot") : null,
                    RaftFields.entries(durable, "log"));
        } catch (IllegalArgumentException e) {
            throw new ProtocolException(String.valueOf(e.getMessage()));
        }
        return node instanceof FullPort full ? full.start(config, state, with) : node.start(config, state);
    }

    /** Returns a launcher of nodes that run in this JVM and speak the line protocol. */
    public static Pipe.Launcher pipes(Supplier<? extends Port> factory) {
        return () -> new InProcess(new PortLines(factory));
    }

    /** A pipe that calls the port directly. Whatever the port throws counts as its crash. */
    public static final class InProcess implements Pipe {
        private final PortLines portLines;

        InProcess(PortLines portLines) {
            this.portLines = portLines;
        }

        @Override
        public String ask(String input, Duration patience) throws PortException {
            try {
                return PortJson.write(exchange(PortJson.read(input)));
            } catch (ProtocolException e) {
                return portLines.answer(input);
            }
        }

        /** Like {@link #ask}, but with parsed {@link PortJson} values. Text would take a third of a test's time. */
        public @Nullable Object exchange(@Nullable Object input) throws PortException {
            try {
                return PortJson.copy(Watchdog.call(() -> portLines.answerValue(input)));
            } catch (OutOfMemoryError e) {
                throw e; // anything in this JVM may have used the memory
            } catch (Throwable e) {
                Thread.interrupted(); // an interrupt that comes with a throwable is part of the crash
                PortException crash = new PortException(
                        Failure.Kind.DIED,
                        "threw " + ShortText.of(e.toString(), 200) + " instead of responding to "
                                + ShortText.of(PortJson.write(input)));
                crash.initCause(e);
                throw crash;
            }
        }

        @Override
        public void checkQuiet() {}

        @Override
        public @Nullable String end(Duration patience) {
            return null;
        }

        @Override
        public List<String> lastWords() {
            return List.of();
        }

        @Override
        public void kill() {}

        @Override
        public void close() {}
    }
}
