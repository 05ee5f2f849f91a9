package dev.checkedraft.threads;

import dev.checkedraft.explain.Finding;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The result of a {@link ThreadedRun}.
 *
 * @param decisions the faults and transfers, described one per line
 * @param acknowledged the number of acknowledged writes
 * @param reads the number of answered reads
 * @param behind the servers that did not catch up in time at the end, which is not a failure
 * @param wrong the violations that clients and state machines observed
 * @param verdict the verdict of AnyRaft.tla on the trace
 * @param findings the divergences of the trace, grouped by name
 * @param header the header of the trace
 * @param events the events of the trace
 */
public record ThreadedReport(
        List<String> decisions,
        int acknowledged,
        int reads,
        List<String> behind,
        List<String> wrong,
        Verdict verdict,
        List<Finding> findings,
        TraceHeader header,
        List<TraceEvent> events) {

    /**
     * Lists all failures, except for known divergences and the divergences that may follow from them. What clients
     * and state machines observed always counts.
     *
     * @param isKnown whether a divergence with this name is known, such as {@code HandleAppendEntriesResponse:
     *     matchIndex}
     */
    public List<String> failures(Predicate<String> isKnown) {
        List<String> failures = new ArrayList<>();
        for (Finding finding : findings) {
            if (!isKnown.test(finding.name()) && finding.after() == null) {
                failures.add(finding.headline());
            }
        }
        if (findings.isEmpty() && !(verdict instanceof Verdict.Accepted)) {
            failures.add(verdict.toString());
        }
        failures.addAll(wrong);
        return failures;
    }

    /** The full report, line by line. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        List<String> failures = failures(name -> false);
        lines.add(
                !failures.isEmpty()
                        ? "does not conform to AnyRaft.tla"
                        : acknowledged == 0 ? "undecided: no write was acknowledged" : "conforms to AnyRaft.tla");
        failures.forEach(failure -> lines.add("  " + failure));
        lines.add("  " + events.size() + " events, " + acknowledged + " writes acknowledged, " + reads
                + " reads answered");
        if (!behind.isEmpty()) {
            lines.add("  did not catch up in time: " + String.join(", ", behind));
        }
        lines.add("");
        lines.add("Faults and transfers:");
        decisions.forEach(decision -> lines.add("  " + decision));
        return lines;
    }

    /**
     * Asserts that there are no failures, for use in tests. The error contains the full report.
     *
     * @throws AssertionError if there is a failure, or if no write was acknowledged
     */
    public ThreadedReport mustConform() {
        if (acknowledged == 0 || !failures(name -> false).isEmpty()) {
            throw new AssertionError(String.join("\n", lines()));
        }
        return this;
    }
}
