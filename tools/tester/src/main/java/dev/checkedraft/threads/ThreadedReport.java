package dev.checkedraft.threads;

import dev.checkedraft.explain.Finding;
import dev.checkedraft.explain.Judge;
import dev.checkedraft.explain.Judgement;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.trace.NoVerdictError;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of a {@link ThreadedRun}.
 *
 * @param decisions the injected faults and leadership transfers, one per line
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
    public ThreadedReport {
        decisions = List.copyOf(decisions);
        behind = List.copyOf(behind);
        wrong = List.copyOf(wrong);
        findings = List.copyOf(findings);
        events = List.copyOf(events);
    }

    /**
     * Lists all failures, except known divergences and their possible consequences. As in
     * {@code raft validate --known}, a trace with a known divergence still fails unless it can be shown to satisfy the
     * safety rules. Violations that clients observed always count.
     *
     * @param isKnown whether a divergence or a rule with this name is known, such as
     *     {@code HandleAppendEntriesResponse: matchIndex}
     */
    public List<String> failures(Predicate<String> isKnown) {
        Set<String> known = Stream.concat(
                        findings.stream().map(Finding::name),
                        Stream.of(Rule.values()).map(Rule::label).filter(Judge::isName))
                .filter(isKnown)
                .collect(Collectors.toSet());
        return failures(judge(header, events, known));
    }

    private List<String> failures(Judgement judgement) {
        return Stream.concat(judgement.reasons().stream(), wrong.stream()).toList();
    }

    private boolean doesNotConform(Judgement judgement) {
        return judgement.outcome() == Acceptance.Outcome.FAILED || !wrong.isEmpty();
    }

    /** Judges a run's trace as {@code raft validate --go-on} does. */
    static Judgement judge(TraceHeader header, List<TraceEvent> events, Set<String> known) {
        return new Judge(ValidatorOptions.DEFAULT.anyRaft(), new Acceptance(known, Grade.DEVIATES), /* goesOn= */ true)
                .ofEvents(nameOf(header), header, events);
    }

    /** The trace's name in error locations. */
    private static String nameOf(TraceHeader header) {
        return header.about().getOrDefault("faults", "trace") + "-"
                + header.about().getOrDefault("seed", "0");
    }

    /** The full report, line by line. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        Judgement judgement = judge(header, events, Set.of());
        if (doesNotConform(judgement)) {
            lines.add("does not conform to AnyRaft.tla");
        } else if (judgement.outcome() == Acceptance.Outcome.UNDECIDED) {
            lines.add("undecided: the trace could not be fully checked");
        } else {
            lines.add(acknowledged == 0 ? "undecided: no write was acknowledged" : "conforms to AnyRaft.tla");
        }
        failures(judgement).forEach(failure -> lines.add("  " + failure));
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
        Judgement judgement = judge(header, events, Set.of());
        if (doesNotConform(judgement)) {
            throw new AssertionError(String.join("\n", lines()));
        } else if (acknowledged == 0 || !failures(judgement).isEmpty()) {
            throw new NoVerdictError(String.join("\n", lines()));
        }
        return this;
    }
}
