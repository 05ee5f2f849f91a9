package dev.checkedraft.report;

import dev.checkedraft.explain.WholeTrace;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.Merger;
import dev.checkedraft.validate.TraceValidator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Validates complete trace files, either together as one run or each as a separate run. */
public final class CompleteTraces {
    /** The memory for each validating thread, in bytes: a line, its event and the attempts to explain it. */
    private static final long BYTES_PER_THREAD = 64 << 20;

    private final ValidatorOptions options;
    private final @Nullable Set<String> known;
    private final Set<String> ignored;
    private final ProgressLine progress = new ProgressLine();
    private final long start = System.nanoTime();

    /** The verdict on the last run that could be read; null if there is none. */
    private @Nullable Verdict decided;

    /**
     * Prepares a validation.
     *
     * @param known null to validate each trace up to its first divergence. Otherwise each is validated to its end, and
     *     divergences with these names do not count as failures
     * @param ignored the servers to ignore in each trace
     * @throws IllegalArgumentException if no divergence can have one of the known names
     */
    public CompleteTraces(ValidatorOptions options, @Nullable Set<String> known, Set<String> ignored) {
        if (known != null) {
            known.forEach(WholeTrace::checkName);
        }
        this.options = options;
        this.known = known;
        this.ignored = ignored;
    }

    /** Validates one run, given as one trace or as a trace of each server. */
    public TraceReport run(List<String> traces) {
        return reportOrOutOfMemory(traces, options, true);
    }

    /** The verdict on the last run; null if it could not be read or ran out of memory. */
    public @Nullable Verdict decided() {
        return decided;
    }

    /** Validates each trace separately, using all processors. */
    public List<TraceReport> each(List<String> traces) throws InterruptedException {
        long threadsInHeap = Math.max(1, Runtime.getRuntime().maxMemory() / BYTES_PER_THREAD);
        int threads = (int) Math.min(threadsInHeap, Runtime.getRuntime().availableProcessors());
        ValidatorOptions share = options.sharedBy(threads);
        Map<Integer, TraceReport> done = new ConcurrentHashMap<>();
        try {
            Workers.forEach(threads, traces.size(), k -> {
                try {
                    done.put(k, report(List.of(traces.get(k)), share, false));
                } catch (OutOfMemoryError e) {
                    return; // tried again below: other traces may have used the memory
                }
                progress.show("traces: %,d of %,d", done.size(), traces.size());
            });
        } finally {
            progress.clear();
        }
        List<TraceReport> reports = new ArrayList<>();
        for (int k = 0; k < traces.size(); k++) {
            TraceReport report = done.get(k);
            reports.add(report != null ? report : reportOrOutOfMemory(List.of(traces.get(k)), share, false));
        }
        return reports;
    }

    private TraceReport reportOrOutOfMemory(List<String> files, ValidatorOptions share, boolean isOnlyRun) {
        long began = System.nanoTime();
        try {
            return report(files, share, isOnlyRun);
        } catch (OutOfMemoryError e) {
            return TraceReport.outOfMemory(String.join(" + ", files), secondsSince(began));
        }
    }

    /** Validates the files of a run. The only run may read ahead in a second thread, and shows its progress. */
    private TraceReport report(List<String> files, ValidatorOptions share, boolean isOnlyRun) {
        String name = String.join(" + ", files);
        long began = System.nanoTime();
        try {
            WholeTrace.Result result = validate(files, share, isOnlyRun);
            if (isOnlyRun) {
                decided = result.verdict();
            }
            TraceReport report = known == null
                    ? TraceReport.of(name, result.verdict(), secondsSince(began))
                    : TraceReport.of(name, result, secondsSince(began));
            // Events of merged traces that are tried in several orders are not checked, whatever the traces report.
            return options.strict() && files.size() == 1 ? report.requiringSafety() : report;
        } catch (IOException | IllegalArgumentException e) {
            return TraceReport.unreadable(name, ErrorText.ofTrace(e), secondsSince(began));
        }
    }

    private WholeTrace.Result validate(List<String> files, ValidatorOptions share, boolean isOnlyRun)
            throws IOException {
        List<TraceReader> readers = new ArrayList<>();
        try {
            for (String file : files) {
                TraceReader reader = TraceReader.open(Path.of(file));
                readers.add(reader);
                try {
                    reader.leaveOut(ignored);
                } catch (IllegalArgumentException e) {
                    throw new IllegalArgumentException(file + ":1:1: " + e.getMessage(), e);
                }
            }
            if (known == null) {
                return new WholeTrace.Result(firstVerdict(readers, share, isOnlyRun), List.of(), null);
            }
            return readers.size() == 1
                    ? WholeTrace.validate(readers.get(0), share, known)
                    : WholeTrace.merge(readers, share, known);
        } finally {
            for (TraceReader reader : readers) {
                reader.close();
            }
        }
    }

    /** Validates a run up to the first event that decides the verdict. */
    private Verdict firstVerdict(List<TraceReader> readers, ValidatorOptions share, boolean isOnlyRun)
            throws IOException {
        if (readers.size() != 1) {
            return Merger.validate(readers, share);
        }
        if (!isOnlyRun) {
            return TraceValidator.validate(readers.get(0), share);
        }
        try {
            return TraceValidator.validateReadingAhead(readers.get(0), share, this::showProgress);
        } finally {
            progress.clear();
        }
    }

    private void showProgress(long events) {
        progress.show("%,d events, %,.0f a second", events, events / secondsSince(start));
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
