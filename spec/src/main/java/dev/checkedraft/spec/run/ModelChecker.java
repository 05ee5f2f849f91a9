package dev.checkedraft.spec.run;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.TlcProgress;
import dev.checkedraft.spec.value.SourceText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Runs TLC on a model in a separate JVM, and parses the result. Thread-safe. */
public final class ModelChecker {
    private static final String TLC = "tlc2.TLC";
    /**
     * The codes of TLC's messages that it starts computing states, and that it has written a checkpoint
     * (tlc2.output.EC).
     */
    private static final int STARTING = 2185;

    private static final int CHECKPOINT_WRITTEN = 2196;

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

    /** Checks a model, discarding what the spec prints. */
    public CheckResult check(Model model, Consumer<TlcProgress> progress) throws IOException, InterruptedException {
        return check(model, progress, line -> {});
    }

    /**
     * Checks a model. If one of several temporal properties is violated, TLC does not say which, so they are then
     * checked one by one. If the model expects one of them to be violated, the others are not checked at all.
     *
     * @param progress receives TLC's progress about twice a second, in the calling thread
     * @param printed receives the lines that the spec prints, in the calling thread
     * @return the result, whatever it is; an invalid model gives an {@link CheckOutcome.Failure}, not an exception
     * @throws IOException if the model's files or TLC are missing, or the JVM cannot be started
     * @throws InterruptedException if the thread was interrupted; TLC has been stopped
     */
    public CheckResult check(Model model, Consumer<TlcProgress> progress, Consumer<String> printed)
            throws IOException, InterruptedException {
        ModelConfig config = ModelConfig.of(model, files);
        String expected = model.expect().property();
        if (config.properties().contains(expected)) {
            return run(model, config.with("PROPERTY " + expected), options, progress, printed);
        }
        CheckResult result = run(model, config, options, progress, printed);
        if (result.outcome() instanceof CheckOutcome.Violation violation
                && violation.candidates().size() > 1) {
            for (String candidate : violation.candidates()) {
                CheckResult alone =
                        run(model, config.with("PROPERTY " + candidate), options.fromTheStart(), progress, printed);
                if (alone.outcome() instanceof CheckOutcome.Violation) {
                    return alone;
                }
            }
        }
        return result;
    }

    /**
     * Repeats the search for a violation with every step recorded, if the model can record steps but its configuration
     * disables that. Uses one worker, so that the counterexample is the shortest.
     *
     * @param result the result of {@link #check} for the model
     * @return the same result, with a better counterexample if one was found
     */
    public CheckResult narrate(Model model, CheckResult result, Consumer<TlcProgress> progress)
            throws IOException, InterruptedException {
        ModelConfig config = ModelConfig.of(model, files);
        if (!(result.outcome() instanceof CheckOutcome.Violation violation) || !config.canNarrate()) {
            return result;
        }
        ModelConfig narrated = config.with("Narrate = TRUE");
        if (violation.kind() == CheckOutcome.Kind.TEMPORAL_PROPERTY) {
            narrated = narrated.with("PROPERTY " + violation.property());
        }
        CheckResult again = run(model, narrated, options.fromTheStart().withWorkers(1), progress, line -> {});
        return again.outcome().equals(violation) ? result.with(again.counterexample()) : result;
    }

    private CheckResult run(
            Model model, ModelConfig config, CheckOptions how, Consumer<TlcProgress> progress, Consumer<String> printed)
            throws IOException, InterruptedException {
        Path temporary = Cleanup.temporaryDirectory("tlc");
        try {
            Path configFile = temporary.resolve(config.name());
            Files.writeString(configFile, config.text());
            Path metadir = how.metadir();
            TlcProcess.Command command =
                    command(model, how, configFile, temporary, metadir == null ? temporary : metadir);
            ResultReader reader = new ResultReader(config, new SourceText(files.folders()));
            CheckResult result = new TlcRun(launcher, command, reader, how.timeout(), progress)
                    .with(new Watcher(printed, how.endAtCheckpoint()))
                    .result();
            return metadir == null ? result.withoutCheckpoint() : result;
        } finally {
            Cleanup.delete(temporary);
        }
    }

    /** Forwards what the spec prints, and stops the run at a checkpoint if requested. */
    private static final class Watcher implements TlcRun.Companion {
        private final Consumer<String> printed;
        private final boolean endAtCheckpoint;
        private boolean started;
        private boolean checkpointWritten;

        Watcher(Consumer<String> printed, boolean endAtCheckpoint) {
            this.printed = printed;
            this.endAtCheckpoint = endAtCheckpoint;
        }

        @Override
        public void said(ToolReader.Message message) {
            started |= message.code() == STARTING;
            checkpointWritten |= message.code() == CHECKPOINT_WRITTEN;
            // Before that, lines outside messages come from the parser.
            if (started && message.code() == ToolReader.PLAIN) {
                printed.accept(message.text());
            }
        }

        @Override
        public @Nullable String reasonToStop() {
            return endAtCheckpoint && checkpointWritten ? "ended at a checkpoint" : null;
        }
    }

    /** The command that runs TLC, which writes only to {@code temporary} and {@code metadir}. */
    TlcProcess.Command command(Model model, CheckOptions how, Path config, Path temporary, Path metadir)
            throws IOException {
        List<String> arguments = new ArrayList<>(how.tlcArguments(config, metadir));
        arguments.addAll(List.of("-workers", Integer.toString(how.workers())));
        if (model.mode() != Model.Mode.SIMULATE && !model.arguments().contains("-lncheck")) {
            // Check temporal properties once at the end, not repeatedly during the run.
            arguments.addAll(List.of("-lncheck", "final"));
        }
        if (model.mode() == Model.Mode.SIMULATE && !model.arguments().contains("-simulate")) {
            arguments.add("-simulate");
        }
        arguments.addAll(model.arguments());
        arguments.add(model.module());
        return new TlcProcess.Command(
                Tla2Tools.find(how.tla2tools()),
                TLC,
                files.root(),
                files.folders(),
                temporary,
                how.jvmArguments(),
                arguments);
    }
}
