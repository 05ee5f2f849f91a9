package dev.checkedraft.cluster;

import dev.checkedraft.concurrent.Daemons;
import dev.checkedraft.explain.Judge;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.report.LiveValidation;
import dev.checkedraft.report.TraceReport;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.trace.PipeSource;
import dev.checkedraft.trace.TraceSource;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Validates the nodes' traces against the spec while they are written. Uses one thread for each node, and merges the
 * traces without clocks. Validation is strict: a step that {@code Raft.tla} does not allow is a divergence, even if it
 * would be safe.
 */
public final class OnlineValidation {
    private final AtomicBoolean isComplete = new AtomicBoolean();
    private final CompletableFuture<TraceReport> verdict = new CompletableFuture<>();

    private final AtomicReference<@Nullable String> gap = new AtomicReference<>();

    /** Starts to validate the traces of these nodes. */
    public OnlineValidation(List<Path> directories) {
        Consumer<String> gaps = gaps(gap, verdict);
        List<TraceSource> sources = directories.stream()
                .<TraceSource>map(directory -> new NodeSource(directory, isComplete, gaps))
                .toList();
        Judge judge = new Judge(ValidatorOptions.DEFAULT.raftOnly(), Acceptance.NOTHING, false);
        LiveValidation validation = new LiveValidation(sources, true, judge);
        Daemons.start("online validation", () -> run(validation, verdict));
    }

    /** One node's trace, across its parts and replaced disks. It ends once the nodes or the validation have stopped. */
    private static final class NodeSource extends PipeSource {
        private final Path directory;
        private final AtomicBoolean isComplete;
        private final Consumer<String> gaps;
        private volatile boolean isUnneeded;

        NodeSource(Path directory, AtomicBoolean isComplete, Consumer<String> gaps) {
            super(directory.toString(), 0);
            this.directory = directory;
            this.isComplete = isComplete;
            this.gaps = gaps;
        }

        @Override
        protected InputStream openOnce() {
            return new TraceParts(directory, () -> isComplete.get() || isUnneeded, gaps, this::pause);
        }

        @Override
        public void stop() {
            isUnneeded = true;
        }
    }

    /** Returns a listener that records the first trace gap in {@code gap}, unless there already is a verdict. */
    private static Consumer<String> gaps(
            AtomicReference<@Nullable String> gap, CompletableFuture<TraceReport> verdict) {
        return reason -> gap.compareAndSet(null, verdict.isDone() ? null : reason);
    }

    /** Why the validation has ended without a verdict, because a trace has a gap; null if no trace has one. */
    @Nullable
    String gap() {
        return gap.get();
    }

    private static void run(LiveValidation validation, CompletableFuture<TraceReport> verdict) {
        try {
            validation.run(verdict::complete);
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
