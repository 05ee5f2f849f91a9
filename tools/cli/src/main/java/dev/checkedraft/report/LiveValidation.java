package dev.checkedraft.report;

import dev.checkedraft.concurrent.Daemons;
import dev.checkedraft.explain.Judge;
import dev.checkedraft.text.PrintableText;
import dev.checkedraft.trace.PartFinder;
import dev.checkedraft.trace.TraceRotation;
import dev.checkedraft.trace.TraceSource;
import dev.checkedraft.validate.VariantValidator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Validates runs while their traces are being written. Each run is an ordinary {@link RunValidation} in its own thread.
 * A validation ends at the first event that decides its verdict, or when its sources end: at the end of a pipe, or
 * after {@link #stop}.
 */
public final class LiveValidation {
    /** The interval between checks for new data. */
    static final long POLL_NANOS = 50_000_000;

    /** The maximum memory for reading a trace, in bytes: a line and its event. */
    private static final long BYTES_PER_TRACE = 8L << 20;

    private final List<TraceSource> sources;
    private final List<List<TraceSource>> runs;
    private final Judge judge;

    /** The notes that have been printed. */
    private final Set<String> notes = new HashSet<>();

    /** Creates a validation of these sources: as one run if {@code merge} is set, or else as one run each. */
    public LiveValidation(List<TraceSource> sources, boolean merge, Judge judge) {
        long maxTraces = judge.options().bytes() / BYTES_PER_TRACE;
        if (sources.size() > maxTraces) {
            throw new LimitReached("the heap can hold " + maxTraces + " concurrent traces, not " + sources.size()
                    + ": increase the heap, as in RAFT_JAVA_OPTS=-Xmx4g");
        }
        this.sources = sources;
        runs = merge ? List.of(sources) : sources.stream().map(List::of).toList();
        this.judge = new Judge(judge.options().sharedBy(runs.size()), judge.acceptance(), false);
    }

    /**
     * Creates a validation of files and pipes.
     *
     * @param names file names, or - for standard input
     * @param follow whether files may grow; otherwise they are complete
     */
    public static LiveValidation of(List<String> names, boolean merge, boolean follow, Judge judge) {
        int kept = VariantValidator.bytesToKeep(judge.options().spec()) / names.size();
        PartFinder parts = new PartFinder();
        return new LiveValidation(
                names.stream().map(name -> source(name, follow, parts, kept)).toList(), merge, judge);
    }

    private static TraceSource source(String name, boolean follow, PartFinder parts, int kept) {
        if (name.equals("-")) {
            return new LivePipe(name, () -> System.in, false, kept);
        }
        Path path = Path.of(name);
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            return new LivePipe(name, () -> Files.newInputStream(path), follow, kept);
        }
        return follow
                ? new FollowedTrace(path, () -> LockSupport.parkNanos(POLL_NANOS))
                : TraceSource.of(path, parts, kept);
    }

    /**
     * Validates until all runs are over.
     *
     * @param decided receives the report on each run as soon as the run is over, in the calling thread
     * @throws IllegalStateException if a validation failed unexpectedly, with the exception as the cause
     */
    public void run(Consumer<TraceReport> decided) throws InterruptedException {
        CompletionService<TraceReport> reports =
                new ExecutorCompletionService<>(task -> Daemons.start("validates a run", task));
        poll();
        for (List<TraceSource> run : runs) {
            var _ = reports.submit(() -> validate(run));
        }
        for (int left = runs.size(); left > 0; ) {
            Future<TraceReport> report = reports.poll(POLL_NANOS, TimeUnit.NANOSECONDS);
            poll();
            if (report != null) {
                try {
                    decided.accept(report.get());
                } catch (ExecutionException e) {
                    throw new IllegalStateException(e.getCause());
                }
                left--;
            }
        }
    }

    private TraceReport validate(List<TraceSource> run) throws IOException {
        RunValidation validation = new RunValidation(run, judge, Set.of());
        try {
            return validation.reportLive();
        } catch (OutOfMemoryError e) {
            return validation.outOfMemory();
        } finally {
            for (TraceSource source : run) {
                if (source instanceof FollowedTrace files) {
                    files.close();
                }
            }
        }
    }

    /** Lets followed files notice a rotation while their readers are busy, and tells the user at once if lines are missed. */
    private void poll() {
        for (TraceSource source : sources) {
            if (source instanceof FollowedTrace files) {
                files.poll();
                Path neighbor = files.unreadNeighbor();
                if (neighbor != null
                        && sources.stream().noneMatch(other -> other.name().equals(neighbor.toString()))) {
                    note(PartFinder.notAPart(neighbor, source.name()));
                }
            }
            TraceSource.Loss gap = source.gap();
            if (gap != null) {
                note(gap.where().file() + ": " + gap.reason());
            }
            if (TraceRotation.hasEnded(Path.of(source.name()))) {
                note(source.name() + CompleteTraces.NODE_HAS_STOPPED);
            }
        }
    }

    private void note(String text) {
        if (notes.add(text)) {
            System.err.println("raft: " + PrintableText.of(text));
        }
    }

    /** Ends each trace after the data written so far, so that {@link #run} returns. Any thread may call this. */
    public void stop() {
        sources.forEach(TraceSource::stop);
    }
}
