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
    private final AtomicBoolean isComplete = new AtomicBoolean();
    private final CompletableFuture<TraceReport> verdict = new CompletableFuture<>();

    /** Starts to validate the traces of these nodes. */
    public OnlineValidation(List<Path> directories) {
        List<String> names = directories.stream().map(Path::toString).toList();
        LiveValidation.Source files = (directory, isStopped) -> new TraceParts(Path.of(directory), isComplete::get);
        LiveValidation validation =
                LiveValidation.of(names, true, files, ValidatorOptions.DEFAULT.raftOnly(), verdict::complete);
        Thread thread = new Thread(() -> run(validation, verdict), "online validation");
        thread.setDaemon(true);
        thread.start();
    }

    private static void run(LiveValidation validation, CompletableFuture<TraceReport> verdict) {
        try {
            validation.run();
        } catch (InterruptedException | IllegalStateException e) { // reported by finish()
            verdict.completeExceptionally(e);
        }
    }

    /** Whether there is already a verdict: a divergence, or a limit was reached. */
    public boolean isOver() {
        return verdict.isDone();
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
