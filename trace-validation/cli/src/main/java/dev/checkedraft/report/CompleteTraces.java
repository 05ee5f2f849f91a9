package dev.checkedraft.report;

import dev.checkedraft.explain.Judge;
import dev.checkedraft.explain.Judgement;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.safety.recorded.MessageLogRules;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.trace.MessageLogReader;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.TraceInput;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.trace.TraceRotation;
import dev.checkedraft.validate.VariantValidator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Validates complete trace files or logs of messages, either together as one run or each as a separate run. */
public final class CompleteTraces {
    /** The memory for each validating thread, in bytes: a line, its event and the attempts to explain it. */
    private static final long BYTES_PER_THREAD = 64 << 20;

    private final Judge judge;
    private final Set<String> ignored;
    private final ProgressLine progress = new ProgressLine();
    private final long start = System.nanoTime();

    /** The verdict on the last run that could be read; null if there is none. */
    private @Nullable Verdict decided;

    /** @param ignored the servers to ignore in each trace */
    public CompleteTraces(Judge judge, Set<String> ignored) {
        this.judge = judge;
        this.ignored = ignored;
    }

    /** Validates one run, given as one trace or as a trace of each server. */
    public TraceReport run(List<String> traces) {
        return reportOrOutOfMemory(traces, judge, true);
    }

    /** The verdict on the last run; null if it could not be read or ran out of memory. */
    public @Nullable Verdict decided() {
        return decided;
    }

    /** Validates each trace separately, using all processors. */
    public List<TraceReport> each(List<String> traces) throws InterruptedException {
        long threadsInHeap = Math.max(1, Runtime.getRuntime().maxMemory() / BYTES_PER_THREAD);
        int threads = (int) Math.min(threadsInHeap, Runtime.getRuntime().availableProcessors());
        Judge share = new Judge(judge.options().sharedBy(threads), judge.acceptance(), judge.goesOn());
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

    private TraceReport reportOrOutOfMemory(List<String> files, Judge share, boolean isOnlyRun) {
        long began = System.nanoTime();
        try {
            return report(files, share, isOnlyRun);
        } catch (OutOfMemoryError e) {
            return TraceReport.outOfMemory(String.join(" + ", files), secondsSince(began));
        }
    }

    /** Validates the files of a run. The only run may read ahead in a second thread, and shows its progress. */
    private TraceReport report(List<String> files, Judge share, boolean isOnlyRun) {
        String name = String.join(" + ", files);
        long began = System.nanoTime();
        List<TraceInput> inputs = new ArrayList<>();
        try {
            try {
                for (String file : files) {
                    inputs.add(TraceInput.open(
                            Path.of(file),
                            VariantValidator.bytesToKeep(share.options().spec())));
                    if (TraceRotation.hasEnded(Path.of(file))) {
                        LiveFiles.noteEnded(file);
                    }
                }
                return ignored.isEmpty() && inputs.stream().allMatch(TraceInput::isMessageLog)
                        ? checkMessages(name, inputs, share, began)
                        : validate(files, inputs, share, isOnlyRun, began);
            } finally {
                for (TraceInput input : inputs) {
                    input.close();
                }
            }
        } catch (NotEvaluated e) {
            return TraceReport.undecided(name, e.reason(), secondsSince(began));
        } catch (IOException | IllegalArgumentException e) {
            return TraceReport.unreadable(name, ErrorText.ofTrace(e), secondsSince(began));
        }
    }

    private TraceReport checkMessages(String name, List<TraceInput> inputs, Judge share, long began)
            throws IOException {
        List<MessageLogReader> readers = new ArrayList<>();
        for (TraceInput input : inputs) {
            readers.add(input.messages());
        }
        MessageLogRules rules =
                new MessageLogRules(readers.get(0).header(), share.options().bytes());
        for (MessageLogReader reader : readers) {
            if (!reader.header().equals(readers.get(0).header())) {
                throw new IOException(reader.where() + ": expected the same header as in the other logs of this run");
            }
            for (ReportedMessage next = reader.next(); next != null && !rules.isFull(); next = reader.next()) {
                rules.add(next, reader.where(), reader.time());
            }
        }
        return TraceReport.ofMessages(
                name, rules.messages(), share.ofMessages(rules.verdict(true)), share.goesOn(), secondsSince(began));
    }

    private TraceReader withoutIgnored(TraceReader reader) {
        try {
            reader.leaveOut(ignored);
            return reader;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(reader.name() + ":1:1: " + e.getMessage(), e);
        }
    }

    private TraceReport validate(
            List<String> files, List<TraceInput> inputs, Judge share, boolean isOnlyRun, long began)
            throws IOException {
        LongConsumer shown = isOnlyRun ? this::showProgress : null;
        boolean isPlain = files.size() == 1 && ignored.isEmpty() && !share.goesOn();
        Judgement judgement;
        try {
            judgement = isPlain
                    ? share.ofTrace(files.get(0), inputs.get(0), shown)
                    : share.ofFiles(readers(inputs), ignored, shown);
        } catch (IOException | RuntimeException e) {
            if (!isPlain) {
                VariantValidator.refuseAfter(e, share.options().spec(), "--merge, --go-on or --without");
            }
            throw e;
        } finally {
            if (isOnlyRun) {
                progress.clear();
            }
        }
        if (isOnlyRun) {
            decided = judgement.verdict();
        }
        return TraceReport.of(String.join(" + ", files), judgement, share.goesOn(), secondsSince(began));
    }

    private List<TraceReader> readers(List<TraceInput> inputs) throws IOException {
        List<TraceReader> readers = new ArrayList<>();
        for (TraceInput input : inputs) {
            readers.add(withoutIgnored(input.trace()));
        }
        return readers;
    }

    private void showProgress(long events) {
        progress.show("%,d events, %,.0f per second", events, events / secondsSince(start));
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
