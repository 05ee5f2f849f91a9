package dev.checkedraft.cli;

import dev.checkedraft.core.Action;
import dev.checkedraft.safety.recorded.MessageLogs;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.FaultProfile;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.text.JsonWriter;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceSink;
import dev.checkedraft.trace.TraceWriter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Generates the inputs of the validation benchmarks, and measures their CPU time. */
final class BenchmarkTraces {
    private BenchmarkTraces() {}

    /**
     * Writes the first events of a simulated run of three servers.
     *
     * @param lacking the state fields to omit; if there are any, handled messages are omitted, too
     */
    static void write(Path file, long seed, int events, int steps, Set<String> lacking) throws IOException {
        write(file, Setup.of(3, seed), seed, events, steps, lacking);
    }

    /** Writes the first events of a simulated run of this many servers, with all fields. */
    static void writeComplete(Path file, int servers, int events) throws IOException {
        write(file, Setup.of(servers, 1), 1, events, 3 * events + 1000, Set.of());
    }

    private static void write(Path file, Setup setup, long seed, int events, int steps, Set<String> lacking)
            throws IOException {
        TraceHeader whole = setup.traceHeader(Map.of());
        Set<String> observes = new TreeSet<>(whole.observes());
        observes.removeAll(lacking);
        TraceHeader header = new TraceHeader(whole.servers(), observes, Map.of());
        try (TraceWriter writer = new TraceWriter(new BufferedOutputStream(Files.newOutputStream(file)), header)) {
            int[] written = {0};
            TraceSink sink = event -> {
                if (written[0]++ < events) {
                    writer.accept(lacking.isEmpty() ? event : without(event, lacking));
                }
            };
            new Plan(setup, FaultProfile.steady(0.05, 0.02, 0.001, 0), seed, steps).run(sink);
            if (written[0] < events) {
                throw new IllegalStateException("only " + written[0] + " events in " + steps + " steps");
            }
        }
    }

    /** Writes the first messages of a run with the same faults, as a log of messages. */
    static void writeMessages(Path file, int messages) throws IOException {
        Setup setup = Setup.of(3, 1);
        List<String> lines = new ArrayList<>();
        lines.add(MessageLogs.header(setup.traceHeader(Map.of()).servers(), Map.of("complete", "run")));
        new Plan(setup, FaultProfile.steady(0.05, 0.02, 0.001, 0), 1, 5 * messages).run(event -> {
            Map<String, Object> message = MessageLogs.sentBy(event);
            if (message != null && lines.size() <= messages) {
                lines.add(JsonWriter.text(message));
            }
        });
        if (lines.size() <= messages) {
            throw new IllegalStateException("only " + (lines.size() - 1) + " messages");
        }
        Files.write(file, lines);
    }

    private static TraceEvent without(TraceEvent event, Set<String> fields) {
        Map<String, Object> state = new LinkedHashMap<>(event.state());
        state.keySet().removeAll(fields);
        boolean isSend = event.action().is(Action.SEND_APPEND_ENTRIES);
        return new TraceEvent(
                event.action(), event.node(), isSend ? event.msg() : null, event.sent(), event.value(), state);
    }

    /** Samples the CPU time of a process and its descendants until it ends. */
    static final class Sampler extends Thread {
        private final ProcessHandle process;
        private final Map<Long, Duration> used = new HashMap<>();
        volatile Duration processors = Duration.ZERO;

        Sampler(ProcessHandle process) {
            super("sampler");
            this.process = process;
        }

        @Override
        public void run() {
            while (process.isAlive()) {
                Stream.concat(Stream.of(process), process.descendants())
                        .forEach(its -> its.info().totalCpuDuration().ifPresent(now -> used.put(its.pid(), now)));
                processors = used.values().stream().reduce(Duration.ZERO, Duration::plus);
                try {
                    Thread.sleep(50);
                } catch (InterruptedException e) {
                    return;
                }
            }
        }
    }
}
