package dev.checkedraft.cli;

import dev.checkedraft.core.Action;
import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.safety.SkippedChecks;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.ScheduleFile;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.RunChecksum;
import dev.checkedraft.sim.RunOutcome;
import dev.checkedraft.sim.Transcript;
import dev.checkedraft.sim.search.FaultProfile;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.trace.Fork;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceSink;
import dev.checkedraft.trace.TraceWriter;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.zip.GZIPOutputStream;
import org.checkerframework.checker.nullness.qual.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raft simulate}: simulates a cluster and writes its trace. */
@Command(
        name = "simulate",
        description = {
            "Run a deterministic simulation and write its trace.",
            "The same arguments always produce the same trace."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  ${sys:raft.launcher:-./raft} simulate --drop 0.05 --crash 0.001 -o trace.ndjson"})
final class SimulateCommand implements Callable<Integer> {
    @Option(names = "--nodes", paramLabel = "N", description = "number of servers, 1 to 9; default: ${DEFAULT-VALUE}")
    private int nodes = 3;

    @Option(names = "--seed", paramLabel = "S", description = "random seed; default: ${DEFAULT-VALUE}")
    private long seed = 1;

    @Option(names = "--steps", paramLabel = "N", description = "run length in decisions; default: ${DEFAULT-VALUE}")
    private int steps = 1000;

    @Option(names = "--drop", paramLabel = "P", description = "probability of dropping a message; default: 0")
    private double drop;

    @Option(names = "--duplicate", paramLabel = "P", description = "probability of duplicating a message; default: 0")
    private double duplicate;

    @Option(names = "--crash", paramLabel = "P", description = "probability of a server crash at each step; default: 0")
    private double crash;

    @Option(
            names = "--partition",
            paramLabel = "P",
            description = "probability of a network partition at each step; default: 0")
    private double partition;

    @Option(
            names = "--members",
            description = "include membership changes, starting with a subset of the servers as voters")
    private boolean members;

    @Option(
            names = "--schedule",
            paramLabel = "FILE",
            description = "run this schedule (docs/SCHEDULES.md) and print its steps to stderr; ignores all other"
                    + " options except -o")
    private @Nullable Path schedule;

    @Option(
            names = {"-o", "--output"},
            required = true,
            paramLabel = "FILE",
            description = "output file, compressed if it ends in .gz, or - for stdout")
    private String output = "-";

    @Mixin
    private GivenOptions given = new GivenOptions();

    @Override
    public Integer call() throws IOException {
        if (steps < 0) {
            throw new IllegalArgumentException("--steps must be 0 or more, not " + steps);
        }
        if (schedule != null) {
            ScheduleFile file = ScheduleFile.load(schedule);
            given.noteUnusedBy("--schedule", "--output");
            Schedule saved = file.schedule();
            System.err.print(Transcript.of(saved));
            int exit = run(
                    sink -> RunOutcome.of(saved, sink),
                    saved.setup().traceHeader(Map.of("generator", "raft simulate")));
            String doubt = RunChecksum.doubt(file);
            if (doubt == null) {
                return exit;
            }
            System.err.println(doubt);
            return ExitCode.worse(exit, ExitCode.UNDECIDED);
        }
        Setup setup = Setup.of(nodes, seed);
        setup = members ? setup.voting(nodes / 2 + 1) : setup;
        Plan plan = new Plan(setup, FaultProfile.steady(drop, duplicate, crash, partition), seed, steps);
        Map<String, String> about =
                Map.of("generator", "raft simulate", "seed", Long.toString(seed), "steps", Integer.toString(steps));
        return run(plan::run, setup.traceHeader(about));
    }

    private int run(Function<TraceSink, RunOutcome> simulation, TraceHeader header) throws IOException {
        if (output.equals("-")) {
            try {
                return run(simulation, new TraceWriter(new BufferedOutputStream(new StandardOutput()), header));
            } catch (UncheckedIOException e) {
                return ExitCode.OK; // Main tells a closed pipe from a full disk
            }
        }
        int[] exit = {ExitCode.FAULT};
        AtomicFile.write(Path.of(output), out -> {
            try (OutputStream into = output.endsWith(".gz") ? new GZIPOutputStream(out) : out) {
                exit[0] = run(simulation, new TraceWriter(into, header));
            }
        });
        return exit[0];
    }

    private static int run(Function<TraceSink, RunOutcome> simulation, TraceWriter writer) {
        RunOutcome outcome;
        Set<String> untaken =
                new LinkedHashSet<>(Fork.NEW_ACTIONS.stream().map(Action::label).toList());
        try {
            outcome = simulation.apply(event -> {
                untaken.remove(event.action().label());
                writer.accept(event);
            });
        } finally {
            writer.flush(); // closing it would close standard output
        }
        Throwable failure = outcome.failure();
        if (failure != null) {
            System.err.println("raft: " + failure.getMessage());
            return ExitCode.FAILED;
        }
        System.err.println(outcome.reached().table());
        if (!untaken.isEmpty()) {
            System.err.println("never taken: " + String.join(", ", untaken));
        }
        SkippedChecks.note().ifPresent(System.err::println);
        return ExitCode.OK;
    }

    /** Standard output that throws on a write error, to end the simulation. System.out only sets a flag. */
    private static final class StandardOutput extends FilterOutputStream {
        StandardOutput() {
            super(System.out);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            System.out.write(bytes, from, length);
            if (System.out.checkError()) {
                throw new IOException("standard output cannot be written");
            }
        }
    }
}
