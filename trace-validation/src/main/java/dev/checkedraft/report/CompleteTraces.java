package dev.checkedraft.report;

import dev.checkedraft.explain.Finding;
import dev.checkedraft.explain.WholeTrace;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.safety.recorded.MessageLogRules;
import dev.checkedraft.safety.recorded.RuleVerdict;
import dev.checkedraft.safety.recorded.StatedFacts;
import dev.checkedraft.safety.recorded.TraceRules;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.trace.MessageLogReader;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceInput;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.Merger;
import dev.checkedraft.validate.TraceValidator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Validates complete trace files or logs of messages, either together as one run or each as a separate run. */
public final class CompleteTraces {
    /** The memory for each validating thread, in bytes: a line, its event and the attempts to explain it. */
    private static final long BYTES_PER_THREAD = 64 << 20;

    /** The names of the divergences that may themselves be a second vote. */
    private static final String VOTE_DIVERGENCE = "HandleRequestVote: .*|Handle.*votedFor.*";

    private final ValidatorOptions options;
    private final @Nullable Set<String> known;
    private final Set<String> ignored;
    private final boolean failsOnlyIfUnsafe;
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
     * @param failsOnlyIfUnsafe whether a divergence fails only if the trace also breaks one of the five rules
     * @throws IllegalArgumentException if no divergence can have one of the known names
     */
    public CompleteTraces(
            ValidatorOptions options, @Nullable Set<String> known, Set<String> ignored, boolean failsOnlyIfUnsafe) {
        if (known != null) {
            known.stream()
                    .filter(name -> Stream.of(Rule.values()).map(Rule::label).noneMatch(name::equals))
                    .forEach(WholeTrace::checkName);
        }
        this.options = options;
        this.known = known;
        this.ignored = ignored;
        this.failsOnlyIfUnsafe = failsOnlyIfUnsafe;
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
        List<TraceInput> inputs = new ArrayList<>();
        try {
            try {
                for (String file : files) {
                    inputs.add(TraceInput.open(Path.of(file)));
                }
                return ignored.isEmpty() && inputs.stream().allMatch(TraceInput::isMessageLog)
                        ? checkMessages(name, inputs, share, began)
                        : validate(files, inputs, share, isOnlyRun, began);
            } finally {
                for (TraceInput input : inputs) {
                    input.close();
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            return TraceReport.unreadable(name, ErrorText.ofTrace(e), secondsSince(began));
        }
    }

    private TraceReport checkMessages(String name, List<TraceInput> inputs, ValidatorOptions share, long began)
            throws IOException {
        List<MessageLogReader> readers = new ArrayList<>();
        for (TraceInput input : inputs) {
            readers.add(input.messages());
        }
        MessageLogRules rules = new MessageLogRules(readers.get(0).header(), share.bytes());
        for (MessageLogReader reader : readers) {
            if (!reader.header().equals(readers.get(0).header())) {
                throw new IOException(reader.where() + ": expected the same header as in the other logs of this run");
            }
            for (ReportedMessage next = reader.next(); next != null && !rules.isFull(); next = reader.next()) {
                rules.add(next, reader.where(), reader.time());
            }
        }
        return TraceReport.ofMessages(
                name, rules.messages(), new Grading(rules.verdict(true), known), secondsSince(began));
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
            List<String> files, List<TraceInput> inputs, ValidatorOptions share, boolean isOnlyRun, long began)
            throws IOException {
        List<TraceReader> readers = new ArrayList<>();
        for (TraceInput input : inputs) {
            readers.add(withoutIgnored(input.trace()));
        }
        StatedFacts facts =
                StatedFacts.ofConforming(readers.get(0).header(), readers.get(0).name());
        if (facts != null) {
            inputs.forEach(input -> input.onEvent(facts::addConforming));
        }
        String name = String.join(" + ", files);
        Set<String> accepted = known;
        WholeTrace.Result result = accepted == null
                ? new WholeTrace.Result(firstVerdict(readers, share, isOnlyRun), List.of(), null)
                : readers.size() == 1
                        ? WholeTrace.validate(readers.get(0), share, accepted)
                        : WholeTrace.merge(readers, share, accepted);
        if (isOnlyRun) {
            decided = result.verdict();
        }
        TraceReport report = TraceReport.of(name, result.verdict(), secondsSince(began));
        // Events of merged traces that are tried in several orders are not checked, whatever the traces report.
        report = options.strict() && files.size() == 1 ? report.requiringSafety() : report;
        TraceLocation first = firstDivergence(result);
        TraceLocation end = first == null && result.verdict() instanceof Verdict.Unsafe unsafe ? unsafe.where() : first;
        if (end != null) {
            TraceRules rules = new TraceRules(readers.get(0).header(), !ignored.isEmpty());
            // The replay of merged traces does not check whether answers to reads are current.
            rules.divergesAt(files.size() == 1 ? end : new TraceLocation("", 0));
            RuleVerdict verdict = checkRules(files, rules);
            boolean hasGap = rules.hasGap() || (first == null && rules.lacksBeginning());
            report = report.graded(
                    new Grading(verdict, knownRules(verdict, result.findings())), hasGap, failsOnlyIfUnsafe);
        } else {
            report = report.comparedWith(facts, known);
        }
        return accepted == null ? report : report.withFindings(result);
    }

    /**
     * The known names. A vote that is itself a known divergence is accepted with it, but nothing that follows from it,
     * such as a second leader or a lost entry, and no further vote beyond their number. Only one vote of a term is listed,
     * so none is accepted if another divergence may have freed a vote.
     */
    private @Nullable Set<String> knownRules(RuleVerdict verdict, List<Finding> findings) {
        if (known == null || failsOnlyIfUnsafe) {
            return known;
        }
        List<Finding> accepted = findings.stream()
                .filter(finding -> finding.isKnown() && finding.name().matches(VOTE_DIVERGENCE))
                .toList();
        List<String> votes = verdict.violations().stream()
                .filter(violation -> violation.rule() == Rule.VOTE)
                .map(violation -> violation.at().where().toString())
                .toList();
        List<String> causes = accepted.stream()
                .filter(finding -> votes.contains(finding.first()))
                .map(Finding::name)
                .toList();
        Set<String> names = new HashSet<>(known);
        if (!causes.isEmpty()
                && findings.stream()
                        .map(Finding::name)
                        .filter(name -> name.matches(".*(votedFor|currentTerm).*"))
                        .allMatch(causes::contains)
                && votes.size() <= accepted.stream().mapToLong(Finding::count).sum()) {
            names.add(Rule.VOTE.label());
        }
        return names;
    }

    private static @Nullable TraceLocation firstDivergence(WholeTrace.Result result) {
        if (!result.findings().isEmpty()) {
            return TraceLocation.parse(result.findings().get(0).first());
        }
        return result.verdict() instanceof Verdict.Diverged diverged
                ? diverged.divergence().where()
                : null;
    }

    /** Reads the files of a diverged run again, for the five rules. */
    private RuleVerdict checkRules(List<String> files, TraceRules rules) {
        for (String file : files) {
            if (!Files.isRegularFile(Path.of(file))) {
                return RuleVerdict.notChecked("the rules, because " + file + " can be read only once: use a file");
            }
        }
        try {
            for (String file : files) {
                try (TraceReader reader = withoutIgnored(TraceReader.open(Path.of(file)))) {
                    for (TraceEvent event = reader.next(); event != null; event = reader.next()) {
                        rules.add(event, new TraceLocation(reader.name(), reader.line()));
                    }
                }
            }
            return rules.verdict();
        } catch (IOException e) {
            String rest = "the rest, which cannot be read: " + ErrorText.message(e);
            return files.size() == 1 ? rules.verdict().without(rest) : RuleVerdict.notChecked(rest);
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
