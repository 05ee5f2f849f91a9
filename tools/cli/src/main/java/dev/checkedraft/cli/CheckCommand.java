package dev.checkedraft.cli;

import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.report.ShellCommand;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.Model.Expectation;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.TlcProgress;
import dev.checkedraft.spec.run.CheckOptions;
import dev.checkedraft.spec.run.DistributedCheck;
import dev.checkedraft.spec.run.ModelChecker;
import dev.checkedraft.spec.variant.VariantCheck;
import dev.checkedraft.spec.variant.VariantVerdict;
import dev.checkedraft.spec.variant.WalkedSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft check}: model-checks the spec with TLC, or searches an edited one by random walks. */
@Command(
        name = "check",
        description = {
            "Model-check the spec with TLC.",
            "Prints the state count, or a step-by-step counterexample. After editing Raft.tla, check the model hunt,"
                    + " which then takes random walks of the spec as written, and the model bounded. See docs/VARIANTS.md and"
                    + " spec/MODELS.md."
        },
        mixinStandardHelpOptions = true)
final class CheckCommand implements Callable<Integer> {
    /** The time limit for the model {@code bounded}, after which its verdict is undecided. */
    private static final Duration BOUNDED_TIME = Duration.ofMinutes(5);

    /** The options that neither random walks nor the model {@code bounded} can use. */
    private static final String[] TLC_OPTIONS = {
        "--tla2tools", "--recover", "--metadir", "--heap", "--distributed", "--workers"
    };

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
            description = "keep TLC's states in DIR, with a checkpoint every 30 minutes for --recover")
    private @Nullable Path metadir;

    @Option(
            names = "--recover",
            paramLabel = "DIR",
            description = "resume from the model's last checkpoint in DIR, the --metadir of a stopped check")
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

    @Option(
            names = "--trace",
            paramLabel = "FILE",
            description =
                    "write the counterexample to FILE as a trace, if it has only actions of the original Raft.tla")
    private @Nullable Path trace;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "render the counterexample as an HTML page, with the same restriction")
    private @Nullable Path html;

    @Option(
            names = "--save",
            paramLabel = "FILE",
            description = "write the counterexample to FILE as a schedule, with the same restriction")
    private @Nullable Path save;

    @Option(
            names = "--steps",
            paramLabel = "N",
            description =
                    "with hunt or hunt-members: take up to N random steps: 1.5 N if a lemma fails, and 3 N if a restart loses state; default: 200000")
    private @Nullable Integer steps;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "with hunt or hunt-members: seed of the random walks; default: 1")
    private @Nullable Long seed;

    @Option(names = "--force", description = "run a model that no longer describes the edited spec, and exit with 3")
    private boolean force;

    @Mixin
    private GivenOptions given = new GivenOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        SpecFiles files = SpecFolder.of(folder);
        if (list) {
            given.noteUnusedBy("--list", "--spec");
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
        if (host != null && !distributed) {
            throw new WrongUsage("--host needs --distributed");
        }
        if (host == null) {
            given.noteIgnored("without --host", "--port");
        } else if (port < 1 || port > 65_535) {
            throw new WrongUsage("--port must be from 1 to 65535, not " + port);
        }
        if (steps != null && steps < 1) {
            throw new WrongUsage("--steps must be at least 1");
        }
        boolean wantsWalks = steps != null || seed != null;
        if (wantsWalks && (force || Stream.of(WalkedSpec.values()).noneMatch(spec -> spec.model.equals(model)))) {
            throw new WrongUsage("--steps and --seed need the model hunt or hunt-members, without --force");
        }
        AtomicFile.check(trace);
        AtomicFile.check(html);
        AtomicFile.check(save);
        GuardedCheck check = new GuardedCheck(files, new Tools(files, options), report());
        Optional<Model> listed = files.models().find(model);
        if (listed.isEmpty() && model.equals(WalkedSpec.MEMBERSHIP.model)) {
            if (distributed) {
                throw new WrongUsage(model + " takes random walks: run it without --distributed");
            }
            return check.walk(WalkedSpec.MEMBERSHIP);
        }
        if (listed.isEmpty() && model.equals(VariantCheck.BOUNDED)) {
            return checkBounded(files);
        }
        Model chosen = listed.orElseThrow(() -> new WrongUsage("unknown model " + model + ": --list shows all"));
        if (distributed) {
            DistributedCheck.requireSupported(chosen);
        }
        return check.run(chosen, force, wantsWalks);
    }

    private int checkBounded(SpecFiles files) throws IOException, InterruptedException {
        String when = "with bounded: it runs the bundled TLC with one worker";
        given.noteIgnored(when, TLC_OPTIONS);
        given.noteIgnored(when, "--force");
        ProgressLine line = new ProgressLine();
        VariantVerdict verdict;
        try {
            verdict = VariantCheck.bounded(files, BOUNDED_TIME, soFar -> line.show("%s: %,d states", model, soFar));
        } finally {
            line.clear();
        }
        return report().ofSearch(model, WalkedSpec.RAFT, verdict);
    }

    private CheckReport report() {
        return new CheckReport(folder, trace, html, save);
    }

    /** Lists the models by kind. Headings go to stderr, so that scripts get exactly one line per model. */
    private static void printModels(List<Model> models) {
        for (Model.Kind kind : Model.Kind.values()) {
            List<Model> group =
                    models.stream().filter(each -> each.kind() == kind).toList();
            if (!group.isEmpty()) {
                System.err.printf("%n%s:%n", heading(kind));
                group.forEach(each -> printModel(each.name(), each.about()));
                if (kind == Model.Kind.SAFETY) {
                    printModel(WalkedSpec.MEMBERSHIP.model, "Random walks of RaftMembership.tla as written.");
                    printModel(VariantCheck.BOUNDED, "All runs of Raft.tla as written, within small bounds.");
                }
                System.out.flush();
            }
        }
    }

    private static void printModel(String name, String about) {
        System.out.printf(Locale.ROOT, "%-26s %s%n", name, about);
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

    private final class Tools implements GuardedCheck.Tools {
        private final SpecFiles files;
        private CheckOptions options;

        Tools(SpecFiles files, CheckOptions options) {
            this.files = files;
            this.options = options;
        }

        @Override
        public VariantVerdict walk(WalkedSpec spec) throws IOException {
            given.noteIgnored("on random walks: they use one thread of this JVM, and the bundled TLC", TLC_OPTIONS);
            ProgressLine line = new ProgressLine();
            int limit = Objects.requireNonNullElse(steps, VariantCheck.STEPS);
            try {
                return VariantCheck.run(
                        files,
                        spec,
                        Objects.requireNonNullElse(seed, 1L),
                        limit,
                        soFar -> line.show("%s: %,d random steps", spec.model, soFar));
            } finally {
                line.clear();
            }
        }

        @Override
        public Expectation expectation(Model chosen) {
            boolean breadthFirst = workers == 1 && !distributed && recover == null;
            return breadthFirst ? chosen.expect() : chosen.expect().withoutDepth();
        }

        @Override
        public CheckResult check(Model chosen) throws IOException, InterruptedException {
            noteIgnoredBy(chosen, options);
            if (options.recover() == null && metadir != null) {
                AtomicFile.prepareDirectory(metadir);
            }
            ProgressLine line = new ProgressLine();
            Consumer<TlcProgress> progress = soFar -> line.show(
                    "%s: %,d states, %,d distinct, %,d in the queue, depth %d, %,.0f s",
                    chosen.name(), soFar.generated(), soFar.distinct(), soFar.queue(), soFar.depth(), soFar.seconds());
            CheckResult result;
            if (distributed) {
                result = distributedCheck(files, options).check(chosen, progress);
            } else {
                ModelChecker checker = new ModelChecker(files, options);
                result = checker.narrate(chosen, checker.check(chosen, progress), progress);
            }
            line.clear();
            options = options.withRecover(null); // the checkpoint is of the first model
            return result;
        }
    }

    private void noteIgnoredBy(Model chosen, CheckOptions options) {
        if (options.recover() != null && !distributed) {
            given.noteIgnored("with --recover: TLC resumes with as many workers as wrote the checkpoint", "--workers");
        } else if (workers > 1 && chosen.arguments().contains("-workers")) {
            given.noteIgnored("on " + chosen.name() + ", which sets its own number", "--workers");
        } else if (workers > 1 && chosen.mode() == Model.Mode.LIVENESS && tla2tools == null) {
            given.noteIgnored("on liveness: with several workers, the bundled TLC can miss a violation", "--workers");
        }
        if (options.recover() != null && !Objects.equals(metadir, recover)) {
            given.noteIgnored("with --recover: new checkpoints replace the one that is resumed", "--metadir");
        } else if (chosen.mode() == Model.Mode.SIMULATE) {
            given.noteIgnored("on a simulation, which has no checkpoints", "--metadir");
        }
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

    /** Describes a result in one line. */
    static String describe(Model model, CheckResult result) {
        // Simulations have no distinct states and no depth.
        String distinct = result.distinct() < 0
                ? ""
                : String.format(Locale.ROOT, ", %,d distinct, depth %d", result.distinct(), result.depth());
        String counts = String.format(
                Locale.ROOT, "%,d states generated%s, %.1f s", result.generated(), distinct, result.seconds());
        String outcome;
        switch (result.outcome()) {
            case CheckOutcome.Ok _ -> outcome = "every property holds";
            case CheckOutcome.Violation violation -> {
                outcome = violation.kind() + " " + violation.property() + " is violated";
                outcome += model.kind() == Model.Kind.WITNESS ? ", as expected: the situation is reachable" : "";
            }
            case CheckOutcome.Undecided undecided -> {
                outcome = undecided.reason();
                outcome +=
                        undecided.equals(CheckOutcome.Undecided.OUT_OF_MEMORY) ? ": increase --heap of raft check" : "";
            }
            case CheckOutcome.Failure failure -> {
                return model.name() + ": " + failure.message();
            }
        }
        return model.name() + ": " + outcome + " (" + counts + ")";
    }
}
