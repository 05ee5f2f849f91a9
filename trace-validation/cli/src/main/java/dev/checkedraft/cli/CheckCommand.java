package dev.checkedraft.cli;

import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.report.CounterexampleTrace;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.report.ShellCommand;
import dev.checkedraft.report.picture.FoundRun;
import dev.checkedraft.spec.invariant.ReducedNetworks;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.Model.Expectation;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.result.TlcProgress;
import dev.checkedraft.spec.run.CheckOptions;
import dev.checkedraft.spec.run.DistributedCheck;
import dev.checkedraft.spec.run.ModelChecker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft check}: model-checks one model of the spec with TLC. */
@Command(
        name = "check",
        description = {
            "Model-check the spec with TLC.",
            "Prints the state count, or a step-by-step counterexample. See spec/MODELS.md."
        },
        mixinStandardHelpOptions = true)
final class CheckCommand implements Callable<Integer> {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "MODEL",
            description = "a model shown by --list; default: small")
    private String model = "small";

    @Option(names = "--list", description = "list the models and exit")
    private boolean list;

    @Option(
            names = "--spec",
            paramLabel = "DIR",
            description = "use the models in DIR, an edited copy of the spec directory")
    private @Nullable Path folder;

    @Option(names = "--workers", paramLabel = "N", description = "number of TLC worker threads; default: one per CPU")
    private int workers = Runtime.getRuntime().availableProcessors();

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            description = "TLC heap size, such as 8g; default: a quarter of physical memory")
    private @Nullable String heap;

    @Option(
            names = "--metadir",
            paramLabel = "DIR",
            description = "keep TLC's states and checkpoints in DIR, for --recover")
    private @Nullable Path metadir;

    @Option(names = "--recover", paramLabel = "DIR", description = "resume from the checkpoint in DIR")
    private @Nullable Path recover;

    @Option(
            names = "--tla2tools",
            paramLabel = "JAR",
            description = "use this tla2tools.jar instead of the bundled one")
    private @Nullable Path tla2tools;

    @Option(
            names = "--distributed",
            description = "run TLC in distributed mode. Without --host, starts a server and two local workers on"
                    + " loopback. Does not support liveness, simulation, the hunt model or TLC 1.8.0")
    private boolean distributed;

    @Option(
            names = "--host",
            paramLabel = "HOST",
            description = "with --distributed: the address that remote workers connect to. Starts one local worker"
                    + " and prints the command for the others. Anyone who can reach the port can join")
    private @Nullable String host;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "with --host: the server port; default: ${DEFAULT-VALUE}")
    private int port = DistributedCheck.Cluster.DEFAULT_PORT;

    @Option(names = "--trace", paramLabel = "FILE", description = "write the counterexample to FILE as a trace")
    private @Nullable Path trace;

    @Option(names = "--html", paramLabel = "FILE", description = "render the counterexample as an HTML page")
    private @Nullable Path html;

    /** Whether several models are checked in turn, to find the error in a changed spec. */
    private boolean checksSeveral;

    /** The first model whose properties hold but whose number of states has changed, and how; null if there is none. */
    private @Nullable String changedStates;

    @Override
    public Integer call() throws IOException, InterruptedException {
        SpecFiles files = SpecFolder.of(folder);
        if (list) {
            printModels(files.models().all());
            return ExitCode.OK;
        }
        CheckOptions options;
        try {
            options = CheckOptions.defaults()
                    .withWorkers(workers)
                    .withHeap(heap)
                    .withMetadir(metadir)
                    .withRecover(recover)
                    .withTla2tools(tla2tools);
        } catch (IllegalArgumentException e) {
            throw new WrongUsage(e);
        }
        Model chosen = files.models()
                .find(model)
                .orElseThrow(() -> new WrongUsage("unknown model " + model + ": --list shows all"));
        if (host != null && !distributed) {
            throw new WrongUsage("--host needs --distributed");
        }
        if (distributed) {
            DistributedCheck.requireSupported(chosen);
        }
        AtomicFile.check(trace);
        AtomicFile.check(html);
        Optional<Model> next = files.models().after(chosen);
        checksSeveral = next.isPresent();
        int code = check(files, options, chosen);
        options = options.withRecover(null); // the checkpoint is of the first model
        while (code == ExitCode.OK && next.isPresent()) {
            code = check(files, options, next.get());
            next = files.models().after(next.get());
        }
        return code == ExitCode.OK && changedStates != null ? reportChangedRuns(files, options, changedStates) : code;
    }

    /**
     * Reports a spec that violates no property but allows other runs than before, such as one that forbids a required
     * run.
     */
    private int reportChangedRuns(SpecFiles files, CheckOptions options, String difference)
            throws IOException, InterruptedException {
        for (Model witness : files.models().all()) {
            if (witness.kind() == Model.Kind.WITNESS && witness.module().equals("MCReachability")) {
                CheckResult result = new ModelChecker(files, options).check(witness);
                if (!(result.outcome() instanceof CheckOutcome.Violation)) {
                    System.out.println(
                            describe(witness, result) + "\nthe spec no longer allows this run: " + witness.about());
                    return ExitCode.FAILED;
                }
            }
        }
        System.out.println("no property is violated, but the spec's set of behaviors has changed: " + difference);
        return ExitCode.FAILED;
    }

    /** Lists the models by kind. Headings go to stderr, so that scripts get exactly one line per model. */
    private static void printModels(List<Model> models) {
        for (Model.Kind kind : Model.Kind.values()) {
            List<Model> group =
                    models.stream().filter(each -> each.kind() == kind).toList();
            if (!group.isEmpty()) {
                System.err.printf("%n%s:%n", heading(kind));
                group.forEach(each -> System.out.printf(Locale.ROOT, "%-26s %s%n", each.name(), each.about()));
                System.out.flush();
            }
        }
    }

    private static String heading(Model.Kind kind) {
        return switch (kind) {
            case SAFETY -> "Safety";
            case LIVENESS -> "Liveness";
            case WITNESS -> "Witnesses, which show that a situation is reachable";
            case SOUNDNESS -> "Soundness of the state-space reductions";
            case COMPARISON -> "Comparisons with and without state-space reductions";
        };
    }

    private int check(SpecFiles files, CheckOptions options, Model chosen) throws IOException, InterruptedException {
        ReducedNetworks.check(files, chosen);
        ProgressLine line = new ProgressLine();
        Consumer<TlcProgress> progress = far -> line.show(
                "%s: %,d states, %,d distinct, %,d in the queue, depth %d, %,.0f s",
                chosen.name(), far.generated(), far.distinct(), far.queue(), far.depth(), far.seconds());
        CheckResult result;
        if (distributed) {
            result = distributedCheck(files, options).check(chosen, progress);
        } else {
            ModelChecker checker = new ModelChecker(files, options);
            result = checker.narrate(chosen, checker.check(chosen, progress), progress);
        }
        line.clear();
        return report(chosen, result);
    }

    private DistributedCheck distributedCheck(SpecFiles files, CheckOptions options) throws IOException {
        if (host == null) {
            int threads = Math.max(1, workers / 2);
            return new DistributedCheck(files, options.withWorkers(threads), DistributedCheck.Cluster.local(2));
        }
        DistributedCheck check =
                new DistributedCheck(files, options, new DistributedCheck.Cluster(host, port, 1, true));
        System.err.println("to start workers on another host, copy the two jars in this command to it, and run:\n"
                + ShellCommand.quoted(check.workerCommand()));
        return check;
    }

    private int report(Model chosen, CheckResult result) throws IOException {
        Counterexample run = result.counterexample();
        if (run != null) {
            System.out.print(run.format());
            if (trace != null) {
                AtomicFile.write(trace, CounterexampleTrace.of(run, chosen.name()));
                System.out.println("written to " + trace);
            }
            Path page = html;
            if (page != null) {
                List<String> findings = List.of(describe(chosen, result), chosen.about());
                new FoundRun(chosen.name(), findings, CounterexampleTrace.of(run, chosen.name())).draw(page);
                System.out.println("rendered to " + page);
            }
        }
        System.out.println(describe(chosen, result));
        if (result.outcome() instanceof CheckOutcome.Failure failure && failure.isOfReading()) {
            return ExitCode.USAGE;
        }
        if (result.checkpoint() != null) {
            System.out.println("to continue from the last checkpoint: --recover "
                    + ShellCommand.quoted(String.valueOf(result.checkpoint())));
        }
        boolean breadthFirst = workers == 1 && !distributed;
        Expectation expected = breadthFirst ? chosen.expect() : chosen.expect().withoutDepth();
        Optional<String> difference = expected.differenceFrom(result);
        if (difference.isEmpty()) {
            return ExitCode.OK;
        }
        if (checksSeveral && result.outcome() instanceof CheckOutcome.Ok) {
            changedStates = changedStates == null ? chosen.name() + ", " + difference.get() : changedStates;
            return ExitCode.OK;
        }
        System.out.println("not as expected: " + difference.get());
        return result.outcome() instanceof CheckOutcome.Undecided ? ExitCode.UNDECIDED : ExitCode.FAILED;
    }

    /** Describes a result in one line. */
    static String describe(Model model, CheckResult result) {
        // Simulations have no distinct states and no depth.
        String distinct = result.distinct() < 0
                ? ""
                : String.format(Locale.ROOT, ", %,d distinct, depth %d", result.distinct(), result.depth());
        String counts = String.format(
                Locale.ROOT, "%,d states generated%s, %.1f s", result.generated(), distinct, result.seconds());
        String outcome;
        if (result.outcome() instanceof CheckOutcome.Ok) {
            outcome = "every property holds";
        } else if (result.outcome() instanceof CheckOutcome.Violation violation) {
            outcome = violation.kind() + " " + violation.property() + " is violated";
            outcome += model.kind() == Model.Kind.WITNESS ? ", as expected: the situation is reachable" : "";
        } else if (result.outcome() instanceof CheckOutcome.Undecided undecided) {
            outcome = undecided.reason();
        } else {
            return model.name() + ": " + ((CheckOutcome.Failure) result.outcome()).message();
        }
        return model.name() + ": " + outcome + " (" + counts + ")";
    }
}
