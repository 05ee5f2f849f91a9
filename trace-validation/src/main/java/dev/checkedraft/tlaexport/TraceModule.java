package dev.checkedraft.tlaexport;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.run.CheckOptions;
import dev.checkedraft.spec.run.ModelChecker;
import dev.checkedraft.tlc.SpecEvaluator;
import dev.checkedraft.tlc.TlcValues;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import tlc2.value.impl.Value;

/**
 * A trace as a TLA+ module. The module's behaviors are those of RaftTrace.tla whose steps match the trace's events.
 *
 * @param lines the line of each event in its file
 */
public record TraceModule(TraceHeader header, List<TraceEvent> events, List<Long> lines) {
    /** The maximum number of events, which TLC parses as a single expression. */
    public static final int MAX_EVENTS = 2_000;

    /** The name of the module and of its configuration. */
    public static final String NAME = "TraceByTheBook";

    public TraceModule {
        events = List.copyOf(events);
        lines = List.copyOf(lines);
    }

    /**
     * Reads a trace.
     *
     * @param last the number of the last event to include, starting at 1
     * @throws IOException if the trace cannot be read
     * @throws IllegalArgumentException if it is too long, or not a trace of Raft.tla
     */
    public static TraceModule read(Path trace, int last) throws IOException {
        List<TraceEvent> events = new ArrayList<>();
        List<Long> lines = new ArrayList<>();
        try (TraceReader reader = TraceReader.open(trace)) {
            if (reader.header().version() != TraceHeader.VERSION) {
                throw new IllegalArgumentException(
                        trace + ": expected version " + TraceHeader.VERSION + " of the format, the one for Raft.tla");
            }
            TraceEvent event = last == 0 ? null : reader.next();
            while (event != null) {
                if (events.size() == MAX_EVENTS) {
                    throw new IllegalArgumentException(trace + ": expected at most " + MAX_EVENTS
                            + " events, since TLC reads the trace as one expression");
                }
                events.add(event);
                lines.add(reader.line());
                event = events.size() == last ? null : reader.next();
            }
            return new TraceModule(reader.header(), events, lines);
        }
    }

    /**
     * Runs TLC in a separate JVM to search for a behavior that reaches the end of the trace, which violates
     * IsUnfinished.
     */
    CheckResult check() throws IOException, InterruptedException {
        Path folder = Cleanup.temporaryDirectory("by-the-book");
        try {
            writeTo(folder);
            Model model = Model.of(NAME, NAME + ".cfg", List.of(), Model.Expectation.ok());
            return new ModelChecker(
                            SpecFiles.in(folder),
                            CheckOptions.defaults().withWorkers(1).forBriefRun())
                    .check(model);
        } finally {
            Cleanup.delete(folder);
        }
    }

    /** Writes everything that TLC needs to a directory: the module, its configuration and the modules it extends. */
    public void writeTo(Path folder) throws IOException {
        String text = text();
        Files.createDirectories(folder);
        Files.writeString(folder.resolve(NAME + ".tla"), text);
        Files.writeString(
                folder.resolve(NAME + ".cfg"),
                SpecEvaluator.writeModules(folder, header.servers())
                                .replace("TraceInit", "ExportInit")
                                .replace("TraceNext", "ExportNext")
                        + "INVARIANT IsUnfinished\n");
    }

    private String text() {
        TlcValues cluster = new TlcValues(header.servers());
        Value observes = cluster.observes(header.observes());
        String trace = events.stream()
                .map(event -> "    " + TlaText.of(cluster.event(event, observes, true)))
                .collect(Collectors.joining(",\n"));
        return """
            ---- MODULE %s ----
            \\* Checks whether a trace is a behavior of Raft.tla. If it is, TLC reports that IsUnfinished is violated,
            \\* and prints the states. If some event is not a step of the spec, TLC finds no error. To run it:
            \\*     java -cp tla2tools.jar tlc2.TLC -config %s.cfg %s
            EXTENDS RaftTrace

            \\* The number of events explained.
            VARIABLE explained

            Trace == <<
            %s
            >>

            ExportInit == Init /\\ stored = log /\\ explained = 0 /\\ event = IF Trace = <<>> THEN "none" ELSE Trace[1]

            ExportNext ==
                /\\ explained < Len(Trace)
                /\\ EventStep
                /\\ Observed
                /\\ stored' = stored
                /\\ explained' = explained + 1
                /\\ event' = IF explained' < Len(Trace) THEN Trace[explained' + 1] ELSE "none"

            \\* Violated when TLC reaches the end of the trace.
            IsUnfinished == explained < Len(Trace)
            ====
            """.formatted(NAME, NAME, NAME, trace);
    }
}
