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

    private TraceReader open(String file) throws IOException {
        TraceReader reader = TraceReader.open(Path.of(file));
        try {
            reader.leaveOut(ignored);
            return reader;
        } catch (IllegalArgumentException e) {
            reader.close();
            throw new IllegalArgumentException(file + ":1:1: " + e.getMessage(), e);
        }
    }

    private interface Validation {
        WholeTrace.Result run() throws IOException;
    }

    /** Validates one run, given as one trace or as a trace of each server. */
    public TraceReport run(List<String> traces) {
        TraceReport report = reportOrOutOfMemory(String.join(" + ", traces), () -> {
            WholeTrace.Result result =
                    traces.size() == 1 ? validateReadingAhead(traces.get(0)) : validateMerged(traces);
            decided = result.verdict();
            return result;
        });
        // Events of merged traces that are tried in several orders are not checked, whatever the traces report.
        return traces.size() == 1 ? ifStrictRequiringSafety(report) : report;
    }

    private TraceReport ifStrictRequiringSafety(TraceReport report) {
        return options.strict() ? report.requiringSafety() : report;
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
                    done.put(k, report(traces.get(k), () -> validate(traces.get(k), share)));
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
            String trace = traces.get(k);
            TraceReport report = done.get(k);
            reports.add(ifStrictRequiringSafety(
                    report != null ? report : reportOrOutOfMemory(trace, () -> validate(trace, share))));
        }
        return reports;
    }

    /** The result of a validation that stopped at its verdict. */
    private static WholeTrace.Result resultOf(Verdict verdict) {
        return new WholeTrace.Result(verdict, List.of(), null);
    }

    private WholeTrace.Result validate(String file, ValidatorOptions share) throws IOException {
        try (TraceReader reader = open(file)) {
            return known == null
                    ? resultOf(TraceValidator.validate(reader, share))
                    : WholeTrace.validate(reader, share, known);
        }
    }

    private WholeTrace.Result validateReadingAhead(String file) throws IOException {
        if (known != null) {
            return validate(file, options);
        }
        try (TraceReader reader = open(file)) {
            return resultOf(TraceValidator.validateReadingAhead(reader, options, this::showProgress));
        } finally {
            progress.clear();
        }
    }

    private void showProgress(long events) {
        double seconds = (System.nanoTime() - start) / 1e9;
        progress.show("%,d events, %,.0f a second", events, events / seconds);
    }

    private WholeTrace.Result validateMerged(List<String> traces) throws IOException {
        List<TraceReader> readers = new ArrayList<>();
        try {
            for (String trace : traces) {
                readers.add(open(trace));
            }
            return known == null
                    ? resultOf(Merger.validate(readers, options))
                    : WholeTrace.merge(readers, options, known);
        } finally {
            for (TraceReader reader : readers) {
                reader.close();
            }
        }
    }

    private TraceReport reportOrOutOfMemory(String name, Validation validation) {
        long began = System.nanoTime();
        try {
            return report(name, validation);
        } catch (OutOfMemoryError e) {
            return TraceReport.outOfMemory(name, (System.nanoTime() - began) / 1e9);
        }
    }

    private TraceReport report(String name, Validation validation) {
        long began = System.nanoTime();
        try {
            WholeTrace.Result result = validation.run();
            double seconds = (System.nanoTime() - began) / 1e9;
            return known == null
                    ? TraceReport.of(name, result.verdict(), seconds)
                    : TraceReport.of(name, result, seconds);
        } catch (IOException | IllegalArgumentException e) {
            return TraceReport.unreadable(name, ErrorText.ofTrace(e), (System.nanoTime() - began) / 1e9);
        }
    }
}
