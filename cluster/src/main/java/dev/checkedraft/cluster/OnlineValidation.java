package dev.checkedraft.cluster;

import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.report.LiveValidation;
import dev.checkedraft.report.TraceReport;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Validates the nodes' traces against the spec while they are written. Uses one thread for each node, and merges the
 * traces without clocks. Validation is strict: a step that {@code Raft.tla} does not allow is a divergence, even if it
 * would be safe.
 */
public final class OnlineValidation {
    private static final ValidatorOptions STRICT = new ValidatorOptions(
            ValidatorOptions.DEFAULT.frontier(),
            ValidatorOptions.DEFAULT.messages(),
            ValidatorOptions.DEFAULT.bytes(),
            true);

    private final LiveValidation validation;
    private final AtomicBoolean isComplete;
    private final CompletableFuture<TraceReport> verdict;

    private OnlineValidation(
            LiveValidation validation, AtomicBoolean isComplete, CompletableFuture<TraceReport> verdict) {
        this.validation = validation;
        this.isComplete = isComplete;
        this.verdict = verdict;
    }

    /** Starts to validate the traces of these nodes. */
    public static OnlineValidation start(List<Path> directories) {
        List<String> names = directories.stream().map(Path::toString).toList();
        AtomicBoolean isComplete = new AtomicBoolean();
        CompletableFuture<TraceReport> verdict = new CompletableFuture<>();
        LiveValidation validation = LiveValidation.of(
                names,
                true,
                (directory, isStopped) -> new TraceParts(Path.of(directory), isComplete::get),
                STRICT,
                verdict::complete);
        Thread thread = new Thread(
                () -> {
                    try {
                        validation.run();
                    } catch (InterruptedException | IllegalStateException e) { // reported by finish()
                        verdict.completeExceptionally(e);
                    }
                },
                "online validation");
        thread.setDaemon(true);
        thread.start();
        return new OnlineValidation(validation, isComplete, verdict);
    }

    /** Whether there is already a verdict: a divergence, or a limit was reached. */
    public boolean isOver() {
        return verdict.isDone();
    }

    /** The number of events validated so far. */
    public long events() {
        return validation.events();
    }

    /** Validates the rest of the traces, once the nodes have stopped, and returns the report. */
    public TraceReport finish() throws InterruptedException {
        isComplete.set(true);
        try {
            return verdict.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("internal error of raft", e);
        }
    }
}
