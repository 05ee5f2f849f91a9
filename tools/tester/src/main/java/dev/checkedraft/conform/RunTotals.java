package dev.checkedraft.conform;

import dev.checkedraft.core.Action;
import dev.checkedraft.drive.Count;
import dev.checkedraft.drive.RunCounts;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.replay.Evidence;
import dev.checkedraft.trace.TraceAction;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** Accumulates the step, fault and coverage counts of all runs of a test. Thread-safe. */
final class RunTotals {
    private final ConformOptions options;
    private final long startNanos = System.nanoTime();
    private final RunCounts counts = new RunCounts();
    /** For each optional feature in the runs' setups, the number of runs that enabled it. */
    private final Map<String, Integer> optionRuns = new TreeMap<>();

    private long runs = 0;
    private long steps = 0;
    private long repeatedRuns = 0;
    private long electionTimeouts = 0;
    private Evidence evidence = Evidence.NONE;

    RunTotals(ConformOptions options) {
        this.options = options;
    }

    /** Adds a run, and returns the new totals. {@code wasRepeated} says whether it had a determinism check. */
    synchronized ConformReport.Totals count(RunResult result, boolean wasRepeated) {
        runs++;
        steps += result.steps().size();
        counts.add(result.counts());
        repeatedRuns += wasRepeated && !counts.isExisting() ? 1 : 0;
        electionTimeouts += result.counts().timeouts().size();
        evidence = evidence.plus(result.checker().evidence());
        result.setup().options().forEach(option -> optionRuns.merge(option, 1, Integer::sum));
        if (result.setup().voters() > 0) {
            optionRuns.merge(PortCapabilities.MEMBERS, 1, Integer::sum);
        }
        return totals();
    }

    synchronized ConformReport.Totals totals() {
        Map<Action, Long> events = new EnumMap<>(Action.class);
        for (Action action : Action.values()) {
            long count = evidence.byAction().getOrDefault(TraceAction.of(action), 0L);
            if (count > 0 || Action.OF_RAFT.contains(action)) {
                events.put(action, count);
            }
        }
        Map<String, Long> checked = new LinkedHashMap<>(evidence.checked());
        if (counts.has(Count.REPORTED_CONTENTS)) {
            checked.put("contents", counts.get(Count.COMPARED_RESTORES));
        }
        Map<String, Long> named = new LinkedHashMap<>();
        for (Count count : Count.values()) {
            if (!count.key().isEmpty()) {
                named.put(count.key(), counts.get(count));
            }
        }
        return new ConformReport.Totals(
                runs,
                steps,
                repeatedRuns,
                counts.get(Count.CRASHES),
                counts.get(Count.KILLS),
                counts.get(Count.APPLIED_ENTRIES),
                events,
                checked,
                named,
                seconds());
    }

    double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** A consistent snapshot for a report. See {@link RunSummary} for the parameters. */
    synchronized RunSummary summary(boolean hasFindings, boolean showsAdvice) {
        RunCounts copy = new RunCounts();
        copy.add(counts);
        return new RunSummary(
                options,
                totals(),
                copy,
                evidence,
                new TreeMap<>(optionRuns),
                electionTimeouts,
                hasFindings,
                showsAdvice);
    }
}
