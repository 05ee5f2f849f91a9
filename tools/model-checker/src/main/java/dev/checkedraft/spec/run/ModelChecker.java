package dev.checkedraft.spec.run;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.result.TlcProgress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Runs TLC on a model in a separate JVM, and parses the result. Thread-safe. */
public final class ModelChecker {
    private final SpecFiles files;
    private final CheckOptions options;
    private final TlcOutput.Launcher launcher;

    /** Creates a model checker for a spec. */
    public ModelChecker(SpecFiles files, CheckOptions options) {
        this(files, options, TlcProcess::start);
    }

    ModelChecker(SpecFiles files, CheckOptions options, TlcOutput.Launcher launcher) {
        this.launcher = launcher;
        this.files = files;
        this.options = options;
    }

    /** Checks a model without reporting progress. */
    public CheckResult check(Model model) throws IOException, InterruptedException {
        return check(model, progress -> {});
    }

    /**
     * Checks a model. If one of several temporal properties is violated, TLC does not say which, so they are then
     * checked one by one. If the model expects one of them to be violated, the others are not checked at all.
     *
     * @param progress receives TLC's progress about twice a second, in the calling thread
     * @return the result, whatever it is; an invalid model gives an {@link CheckOutcome.Failure}, not an exception
     * @throws IOException if the model's files or TLC are missing, or the JVM cannot be started
     * @throws InterruptedException if the thread was interrupted; TLC has been stopped
     */
    public CheckResult check(Model model, Consumer<TlcProgress> progress) throws IOException, InterruptedException {
        ModelConfig config = ModelConfig.of(model, files);
        String expected = model.expect().property();
        if (config.properties().contains(expected)) {
            return run(model, config.with("PROPERTY " + expected), options, progress);
        }
        CheckResult result = run(model, config, options, progress);
        if (result.outcome() instanceof CheckOutcome.Violation violation
                && violation.candidates().size() > 1) {
            for (String candidate : violation.candidates()) {
                ModelConfig one = config.with("PROPERTY " + candidate);
                CheckResult alone = options.recover() == null
                        ? run(model, one, options.fromTheStart(), progress)
                        : recheck(model, one, result);
                if (alone.outcome() instanceof CheckOutcome.Violation) {
                    return alone;
                }
            }
        }
        return result;
    }

    /**
     * Repeats the search for a violation with every step recorded, if the model can record steps but its configuration
     * disables that. Uses one worker, so that the counterexample is the shortest. If the run was resumed from a
     * checkpoint, only its counterexample is replayed.
     *
     * @param result the result of {@link #check} for the model
     * @return the same result, with a better counterexample if one was found
     */
    public CheckResult narrate(Model model, CheckResult result, Consumer<TlcProgress> progress)
            throws IOException, InterruptedException {
        if (!(result.outcome() instanceof CheckOutcome.Violation violation)) {
            return result;
        }
        ModelConfig config = ModelConfig.of(model, files);
        if (!config.canNarrate()) {
            return result;
        }
        ModelConfig narrated = config.with("Narrate = TRUE");
        if (violation.kind() == CheckOutcome.Kind.TEMPORAL_PROPERTY) {
            narrated = narrated.with("PROPERTY " + violation.property());
        }
        CheckResult again = options.recover() == null
                ? run(model, narrated, options.fromTheStart().withWorkers(1), progress)
                : recheck(model, narrated, result);
        return again.outcome().equals(violation) ? result.with(violation, again.counterexample()) : result;
    }

    /**
     * Replays an earlier result's counterexample in TLC, without a full search. If the result has none, checks only the
     * initial states.
     *
     * @return the new outcome and counterexample, with the earlier counts
     */
    CheckResult recheck(Model model, ModelConfig config, CheckResult earlier) throws IOException, InterruptedException {
        Counterexample behavior = earlier.counterexample();
        SpecFiles copy = files.copy();
        try {
            ModelConfig constrained = RunConstraint.write(
                    copy.root(), model.module(), config, behavior == null ? List.of() : behavior.steps());
            try (TlcRun run = new TlcRun(
                    copy,
                    RunConstraint.MODULE,
                    constrained,
                    options.fromTheStart().forBriefRun())) {
                CheckResult again =
                        run.result(start(run, List.of(RunConstraint.MODULE)), TlcRun.Workers.NONE, progress -> {});
                return earlier.with(again.outcome(), again.counterexample());
            }
        } finally {
            Cleanup.delete(copy.root());
        }
    }

    /**
     * Runs TLC. With several workers, the bundled TLC can miss a liveness violation (tlaplus/tlaplus#971). So liveness
     * models get one worker, and any other run restarts with one worker if TLC reports that it checks liveness.
     */
    CheckResult run(Model model, ModelConfig config, CheckOptions how, Consumer<TlcProgress> progress)
            throws IOException, InterruptedException {
        List<String> arguments = arguments(model, how);
        int count = arguments.lastIndexOf("-workers") + 1;
        Path recover = how.recover();
        if (recover != null) {
            Checkpoint checkpoint =
                    Checkpoint.find(recover, model.module(), CheckpointLabel.of(files, model.module(), config), false);
            arguments.set(count, Integer.toString(checkpoint.workers()));
            try (TlcRun run = new TlcRun(files, model.module(), config, how.withRecover(checkpoint.directory()))) {
                boolean mayMiss = Tla2Tools.isBundled(how.tla2tools()) && checkpoint.workers() > 1;
                String advice =
                        "resume with the --tla2tools that wrote the checkpoint: the bundled TLC checks liveness with one worker";
                return run.result(
                        start(run, arguments), ready -> mayMiss && run.checksLiveness() ? advice : null, progress);
            }
        }
        boolean mayRace =
                Tla2Tools.isBundled(how.tla2tools()) && !arguments.get(count).equals("1");
        if (!mayRace || model.mode() != Model.Mode.LIVENESS) {
            try (TlcRun run = new TlcRun(files, model.module(), config, how)) {
                CheckResult result = run.result(
                        start(run, arguments), ready -> mayRace && run.checksLiveness() ? "restarted" : null, progress);
                if (!mayRace || !run.checksLiveness()) {
                    return result;
                }
            }
        }
        arguments.set(count, "1");
        try (TlcRun run = new TlcRun(files, model.module(), config, how)) {
            return run.result(start(run, arguments), TlcRun.Workers.NONE, progress);
        }
    }

    private TlcOutput start(TlcRun run, List<String> arguments) throws IOException {
        return launcher.start(run.prepare("tlc2.TLC", List.of(), arguments));
    }

    private static List<String> arguments(Model model, CheckOptions how) {
        List<String> arguments = new ArrayList<>(List.of("-workers", Integer.toString(how.workers())));
        // Temporal properties are checked once at the end, not repeatedly during the run.
        List<String> mode = model.mode() == Model.Mode.SIMULATE ? List.of("-simulate") : List.of("-lncheck", "final");
        if (!model.arguments().contains(mode.get(0))) {
            arguments.addAll(mode);
        }
        arguments.addAll(model.arguments());
        arguments.add(model.module());
        return arguments;
    }
}
