package dev.checkedraft.spec.run;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome.Undecided;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.result.TlcProgress;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** One run of TLC from start to end, in the thread that requests the result. Closing it deletes its files. */
final class TlcRun implements AutoCloseable {
    private static final int MAX_ERROR_LINES = 100;
    private static final long TICK_MILLIS = 100;

    private final SpecFiles files;
    private final String module;
    private final ModelConfig config;
    private final CheckOptions options;
    private final ResultReader reader;
    private Closeable lock = () -> {};

    /** Where TLC writes everything, except its states if the options name a directory for them. */
    final Path temporary;

    TlcRun(SpecFiles files, String module, ModelConfig config, CheckOptions options) throws IOException {
        this.files = files;
        this.module = module;
        this.config = config;
        this.options = options;
        this.reader = new ResultReader(config, new SourceText(files.folders()));
        this.temporary = Cleanup.temporaryDirectory("tlc");
    }

    /** Watches the workers of a run, such as the local ones of a distributed run. */
    interface Workers {
        Workers NONE = serverIsReady -> null;

        /** Called several times a second. Returns a reason to stop TLC, or null. */
        @Nullable
        String supervise(boolean serverIsReady) throws IOException, InterruptedException;
    }

    /**
     * Writes the TLC configuration file and, if the run resumes a checkpoint, locks the checkpoint until {@link #close}.
     * Returns the command that starts TLC, with {@code arguments} last.
     */
    TlcProcess.Command prepare(String mainClass, List<String> jvmArguments, List<String> arguments) throws IOException {
        List<String> jvm = new ArrayList<>();
        if (options.heap() != null) {
            jvm.add("-Xmx" + options.heap());
        }
        if (options.brief()) {
            jvm.add("-XX:TieredStopAtLevel=1");
        }
        jvm.addAll(jvmArguments);
        Path file = Files.writeString(temporary.resolve(config.name()), config.text());
        Path states = Objects.requireNonNullElse(options.metadir(), temporary).toAbsolutePath();
        List<String> all = new ArrayList<>(List.of("-tool", "-config", file.toString(), "-metadir", states.toString()));
        Path recover = options.recover();
        if (recover != null) {
            lock = Checkpoint.lock(recover);
            all.addAll(List.of("-recover", recover.toAbsolutePath().toString()));
        }
        if (options.keepsCheckpoints()) {
            all.addAll(Checkpoint.ARGUMENTS);
        }
        all.addAll(arguments);
        return new TlcProcess.Command(
                Tla2Tools.find(options.tla2tools()), mainClass, files.root(), files.folders(), temporary, jvm, all);
    }

    /**
     * Reads TLC's output to its end, and closes it.
     *
     * @throws InterruptedException if the thread was interrupted; TLC has been stopped
     */
    CheckResult result(TlcOutput started, Workers workers, Consumer<TlcProgress> progress)
            throws IOException, InterruptedException {
        ToolReader messages = new ToolReader(reader::message);
        List<String> errors = new ArrayList<>();
        long start = System.nanoTime();
        Undecided stopped = null;
        try (TlcOutput tlc = started) {
            // Only a new run that keeps its states needs a label. A resumed checkpoint has one, and is already locked.
            CheckpointLabel label = options.metadir() == null || options.recover() != null
                    ? null
                    : CheckpointLabel.of(files, module, config);
            boolean isLabeled = false;
            while (!tlc.hasEnded()) {
                TlcProcess.Line line = tlc.next(TICK_MILLIS);
                double seconds = secondsSince(start);
                if (line != null && line.kind() == TlcProcess.Kind.OUTPUT) {
                    messages.line(line.text());
                    Path checkpoint = reader.checkpointDirectory();
                    if (label != null && !isLabeled && checkpoint != null) {
                        Checkpoint.label(checkpoint, label);
                        lock = Checkpoint.lock(checkpoint);
                        isLabeled = true;
                    }
                } else if (line != null) {
                    readErrorLine(line.text(), seconds, progress, errors);
                }
                if (stopped == null) {
                    stopped = reasonToStop(seconds, workers);
                    if (stopped != null) {
                        tlc.end();
                    }
                }
            }
            messages.end();
            CheckResult result = reader.result(tlc.exitCode(), errors, stopped, secondsSince(start));
            return options.keepsCheckpoints() ? result : result.withoutCheckpoint();
        }
    }

    /** Handles a line of TLC's standard error, which is either a progress report or error text. */
    private void readErrorLine(String text, double seconds, Consumer<TlcProgress> progress, List<String> errors) {
        if (text.startsWith(TlcMain.PROGRESS)) {
            reader.counted(text.substring(TlcMain.PROGRESS.length()));
            progress.accept(reader.progress(seconds));
        } else if (errors.size() < MAX_ERROR_LINES) {
            errors.add(text);
        }
    }

    /** Checks the timeout, then supervises the workers. Returns a reason to stop TLC, or null. */
    private @Nullable Undecided reasonToStop(double seconds, Workers workers) throws IOException, InterruptedException {
        Duration timeout = options.timeout();
        if (timeout != null && seconds > timeout.toMillis() / 1e3) {
            return new Undecided(String.format("no verdict in %,d s", timeout.toSeconds()), true);
        }
        String reason = workers.supervise(reader.isServerReady());
        return reason == null ? null : new Undecided(reason);
    }

    boolean checksLiveness() {
        return reader.checksLiveness();
    }

    /** Whether the server of a distributed run reported its first error only after the search had ended. */
    boolean failedInShutdown() {
        return reader.failedInShutdown();
    }

    private static double secondsSince(long start) {
        return (System.nanoTime() - start) / 1e9;
    }

    @Override
    public void close() throws IOException {
        Cleanup.delete(temporary);
        lock.close();
    }
}
