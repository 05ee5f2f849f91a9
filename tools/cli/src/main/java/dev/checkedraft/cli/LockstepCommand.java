package dev.checkedraft.cli;

import dev.checkedraft.lockstep.DifferenceText;
import dev.checkedraft.lockstep.Lockstep;
import dev.checkedraft.lockstep.MixedClusters;
import dev.checkedraft.lockstep.PortDifference;
import dev.checkedraft.lockstep.ServerPort;
import dev.checkedraft.lockstep.TestCaseFile;
import dev.checkedraft.lockstep.cluster.Violation;
import dev.checkedraft.lockstep.protocol.BadLineException;
import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.scenario.TestCase;
import dev.checkedraft.port.PortProcess;
import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ShellCommand;
import dev.checkedraft.text.Plurals;
import dev.checkedraft.text.PrintableText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft lockstep}: compares a port of the whole server with the Java server. */
@Command(
        name = "lockstep",
        description = {
            "Compare a port of RaftServer with the Java original.",
            "Sends both the same inputs and compares their outputs (differential testing). Shrinks,"
                    + " prints and saves the first difference. See docs/PORT-THE-SERVER.md.",
            "",
            "  ${sys:raft.launcher:-./raft} lockstep -- ${sys:raft.launcher:-./raft} port --server"
        },
        mixinStandardHelpOptions = true)
final class LockstepCommand implements Callable<Integer> {
    private static final Duration SHRINK_TIME = Duration.ofSeconds(15);
    private static final double DEFAULT_DEADLINE = 5;
    private static final int DEFAULT_RUNS = 50;

    @Option(
            names = "--inputs",
            paramLabel = "N",
            description = "boundary and random inputs for a port with all features; not with --mixed; default: "
                    + Lockstep.DEFAULT_INPUTS)
    private @Nullable Long inputs;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "random seed, which --mixed increments for each cluster; default: ${DEFAULT-VALUE}")
    private long seed = 1;

    @Option(names = "--replay", paramLabel = "FILE", description = "send only the inputs in FILE")
    private @Nullable Path replay;

    @Option(
            names = "--mixed",
            description =
                    "run the port in clusters with Java servers instead of comparing outputs; a much weaker" + " check")
    private boolean mixed;

    @Option(names = "--runs", paramLabel = "N", description = "number of mixed clusters; default: " + DEFAULT_RUNS)
    private @Nullable Integer runs;

    @Option(
            names = "--save",
            paramLabel = "FILE",
            description = "where to save the failing inputs; default: ${DEFAULT-VALUE}")
    private Path save = Path.of("lockstep-failure.txt");

    @Option(
            names = "--deadline",
            paramLabel = "SECONDS",
            description = "response timeout; default: 5, or 30 for a process's first response")
    private double deadline = DEFAULT_DEADLINE;

    @Parameters(paramLabel = "CMD ARG", arity = "1..*", description = "the command that starts the port")
    private List<String> command = new ArrayList<>();

    @Mixin
    private GivenOptions given = new GivenOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkUsage();
        TestCase replayed = replay == null ? null : TestCaseFile.read(replay);
        given.noteUnusedBy("--replay", "--deadline");
        if (replayed == null) {
            AtomicFile.check(save);
        }
        Duration timeout = Duration.ofMillis((long) (deadline * 1_000));
        StopSignals signals = StopSignals.exitWith(LockstepCommand::stop);
        try (ServerPort port = new ServerPort(() -> PortProcess.start(command), timeout)) {
            Set<Feature> features = port.features();
            return replayed != null
                    ? replay(port, replayed, features)
                    : mixed ? runMixed(port, features) : compare(port, features);
        } catch (ServerPort.Failed e) {
            print(e.lines());
            return exitCode(e);
        } finally {
            signals.close();
        }
    }

    /** Handles a stop signal: reports "undecided" and kills the port, since a hung port would not notice EOF. */
    private static int stop() {
        System.out.println("undecided: stopped before the end");
        System.out.close();
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        return ExitCode.UNDECIDED;
    }

    private void checkUsage() {
        if ((mixed ? inputs != null || replay != null : runs != null) || (replay != null && inputs != null)) {
            throw new WrongUsage("choose one of --inputs, --replay and --mixed; --runs needs --mixed");
        }
        if ((inputs != null && (inputs < 1 || inputs > 1e15)) || (runs != null && runs < 1)) {
            throw new WrongUsage("--inputs and --runs must be at least 1, and --inputs at most 10^15");
        }
        if (!(deadline > 0 && deadline < 1e6)) {
            throw new WrongUsage("--deadline must be more than 0");
        }
    }

    private int compare(ServerPort port, Set<Feature> features) throws IOException {
        long agreed = 0;
        for (Feature feature : features) {
            Lockstep.Result result =
                    Lockstep.check(port, feature, features, inputs == null ? Lockstep.DEFAULT_INPUTS : inputs, seed);
            PortDifference difference = result.difference();
            System.out.printf(
                    "%-12s%s%s%n",
                    feature.label(),
                    difference == null ? "agrees on " : "DIFFERS after ",
                    Plurals.of(result.inputs(), "inputs"));
            if (difference != null) {
                return report(port, difference, feature.withEarlier(features));
            }
            agreed += result.inputs();
        }
        System.out.println("The port agrees with the Java server on " + Plurals.of(agreed, "inputs") + ".");
        printUnchecked(features);
        if (inputs != null && !Lockstep.reachesAllBoundaries(inputs)) {
            System.out.println("Not checked: some boundary values for indexes and terms, which need --inputs "
                    + Lockstep.DEFAULT_INPUTS + ".");
        }
        String failure = port.longLineFailure();
        if (failure != null) {
            print(List.of("Not checked: commands of 64 KiB. On a 1 MiB packet line, the port " + failure));
        }
        System.out.println("Buffer ownership is checked only if your driver checks it: see docs/PORT-THE-SERVER.md.");
        return ExitCode.OK;
    }

    private static void printUnchecked(Set<Feature> features) {
        Set<Feature> unchecked = EnumSet.allOf(Feature.class);
        unchecked.removeAll(features);
        if (!unchecked.isEmpty()) {
            System.out.println("Not checked, since the port does not declare them: "
                    + unchecked.stream().map(Feature::label).collect(Collectors.joining(", ")) + ".");
        }
    }

    private int report(ServerPort port, PortDifference first, Set<Feature> features) throws IOException {
        long end = System.nanoTime() + SHRINK_TIME.toNanos();
        PortDifference shortest = first.shrink(port, features, () -> System.nanoTime() - end > 0);
        print(DifferenceText.of(shortest));
        print(DifferenceText.consequences(shortest, port, features));
        port.close();
        if (first.isNondeterministic(port)) {
            System.out.println(
                    "The port is nondeterministic: new processes answer the same inputs differently. Look for"
                            + " iteration over a hash map, uninitialized memory, and randomness that does not come from the seed.");
        } else if (!shortest.breaksProtocol() && PortDifference.find(port, shortest.testCase()) == null) {
            System.out.println("A fresh process handles these inputs correctly, so the port either keeps state from an"
                    + " earlier open, such as the clock, or is nondeterministic.");
        }
        AtomicFile.writeString(save, TestCaseFile.text(shortest.testCase()));
        System.out.println("To reproduce it: " + ShellCommand.raft() + " lockstep --replay "
                + ShellCommand.quoted(save.toString()) + portArguments());
        return exitCode(shortest.failure());
    }

    private static int replay(ServerPort port, TestCase testCase, Set<Feature> features) {
        PortDifference difference = PortDifference.find(port, testCase);
        if (difference == null) {
            System.out.println(
                    "The port agrees with the Java server on " + Plurals.of(testCase.size(), "inputs") + ".");
            return ExitCode.OK;
        }
        print(DifferenceText.of(difference));
        print(DifferenceText.consequences(difference, port, features));
        return exitCode(difference.failure());
    }

    private int runMixed(ServerPort port, Set<Feature> features) throws IOException {
        if (!features.contains(Feature.REPLICATION)) {
            throw new WrongUsage("--mixed needs a port that declares the replication feature");
        }
        int count = runs == null ? DEFAULT_RUNS : runs;
        try (MixedClusters clusters = new MixedClusters(port, features)) {
            for (int run = 0; run < count; run++) {
                try {
                    clusters.run(seed + run);
                } catch (Violation e) {
                    return reportMixed(clusters, seed + run, List.of("" + e.getMessage()), null);
                } catch (BadLineException e) {
                    return reportMixed(clusters, seed + run, List.of("a malformed answer: " + e.getMessage()), null);
                } catch (ServerPort.Failed e) {
                    return reportMixed(clusters, seed + run, e.lines(), e);
                }
            }
            System.out.println(
                    "The port passes in " + Plurals.of(count, "clusters") + " with Java servers, and handled "
                            + Plurals.of(clusters.portInputs(), "inputs") + ". Its outputs were not compared.");
        }
        printUnchecked(features);
        System.out.println("Mixed clusters do not check storage, handling of invalid inputs and malformed packets, or"
                + " completion of leadership transfers and membership changes.");
        return ExitCode.OK;
    }

    private int reportMixed(
            MixedClusters clusters, long runSeed, List<String> lines, ServerPort.@Nullable Failed failure)
            throws IOException {
        print(lines);
        AtomicFile.writeString(save, String.join("\n", clusters.transcript()) + "\n");
        System.out.println("The inputs and outputs of all servers are in " + save + ".");
        System.out.println("To reproduce it: " + ShellCommand.raft() + " lockstep --mixed --runs 1 --seed " + runSeed
                + portArguments());
        return exitCode(failure);
    }

    /** The last arguments of a {@code raft lockstep} command for the same port and deadline. */
    private String portArguments() {
        return (deadline == DEFAULT_DEADLINE ? "" : " --deadline " + deadline) + " -- " + ShellCommand.quoted(command);
    }

    private static int exitCode(ServerPort.@Nullable Failed failure) {
        return failure != null && failure.kind().isUndecided() ? ExitCode.UNDECIDED : ExitCode.FAILED;
    }

    private static void print(List<String> lines) {
        lines.forEach(line -> System.out.println(PrintableText.of(line)));
    }
}
