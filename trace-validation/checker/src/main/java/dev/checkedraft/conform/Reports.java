package dev.checkedraft.conform;

import dev.checkedraft.conform.ConformReport.Finding;
import dev.checkedraft.conform.ConformReport.Verdict;
import dev.checkedraft.conform.FailureLog.FailedRun;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.port.AdapterNotes;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.text.Plurals;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Puts the findings of a test into words: first what is lost, then which rule is broken, then where to look. */
record Reports(ConformOptions options, RunTotals totals, AdapterNotes notes) {
    /** A finding is shown with at most this many deviations of its run. */
    private static final int MOST_CAUSES = 3;

    /**
     * The report of a test.
     *
     * @param findings the worst first
     * @param passed the report if none of them fails the test
     */
    ConformReport of(List<FailedRun> findings, Supplier<ConformReport> passed) {
        List<Finding> described = findings.stream()
                .filter(failed -> failed.failure().grade() != null)
                .map(this::describe)
                .toList();
        return findings.stream()
                .filter(failed -> options.failsAt(failed.failure().grade()))
                .findFirst()
                .map(this::failed)
                .orElseGet(passed)
                .withFindings(described)
                .withDetails(notes.on(AdapterNotes.Occasion.ALWAYS));
    }

    /** The report of a test that could not be carried out. */
    ConformReport undecided(String why) {
        return new ConformReport(
                Verdict.UNDECIDED,
                0,
                "undecided: " + why,
                notes.on(AdapterNotes.Occasion.ALWAYS),
                List.of(),
                List.of(),
                null,
                totals.totals());
    }

    private ConformReport failed(FailedRun failed) {
        Failure failure = failed.failure();
        RunResult result = failed.result();
        Verdict verdict = switch (failure.kind()) {
            case UNDECIDED, SLOW -> Verdict.UNDECIDED;
            case NOT_STARTED -> Verdict.NOT_STARTED;
            default -> Verdict.DOES_NOT_CONFORM;
        };
        String prefix = switch (verdict) {
            case UNDECIDED -> "undecided: ";
            case NOT_STARTED -> "the port did not start: ";
            default -> "does not conform: ";
        };
        return new ConformReport(
                verdict,
                failed.run(),
                prefix + headline(failed),
                Stream.concat(details(failed).stream(), totals.unchecked().stream())
                        .toList(),
                result.stepTexts(),
                result.checker().events(),
                schedule(result),
                result.conversations(),
                result.checker().activeNode(),
                totals.totals(),
                header(result),
                failure.kind());
    }

    /** The report of a replay in which nothing fails the test. */
    ConformReport replayed(Schedule schedule, RunResult result, List<String> remarks) {
        return new ConformReport(
                Verdict.CONFORMS,
                0,
                "conforms in this schedule of " + result.steps().size() + " steps",
                Stream.of(remarks, result.counts().checked.lines(), totals.unchecked())
                        .flatMap(List::stream)
                        .toList(),
                result.stepTexts(),
                result.checker().events(),
                schedule,
                result.conversations(),
                result.checker().activeNode(),
                totals.totals(),
                header(result));
    }

    private Finding describe(FailedRun failed) {
        Grade grade = failed.failure().grade();
        return new Finding(
                grade == null ? Grade.DEVIATES : grade,
                failed.failure().name(),
                failed.run(),
                headline(failed),
                details(failed),
                failed.result().stepTexts(),
                schedule(failed.result()));
    }

    private String headline(FailedRun failed) {
        Failure failure = failed.failure();
        Grade grade = failure.grade();
        String nodes = Plurals.of(failed.result().setup().nodes(), "nodes");
        String run =
                failed.run() == 0 ? "" : "seed " + options.seed() + ", run " + failed.run() + ", with " + nodes + ", ";
        return (grade == null ? "" : grade.label() + ": ") + run + at(failure) + ": " + failure.text();
    }

    private static String at(Failure failure) {
        return failure.step() == 0 ? "before the first step" : "step " + failure.step();
    }

    private static List<String> details(FailedRun failed) {
        Failure failure = failed.failure();
        List<String> details = new ArrayList<>(failure.details());
        if (failure.grade() != Grade.DEVIATES) {
            details.addAll(causes(failure, failed.result()));
        }
        details.addAll(failed.notes());
        if (failure.kind() == Failure.Kind.SLOW) {
            details.add("The machine may be busy; use --deadline to give each answer more time.");
        }
        details.addAll(names(failed.result().setup()));
        return details;
    }

    /** The lesser findings that come before one in its run: a broken rule, and the first deviations. */
    private static List<String> causes(Failure failure, RunResult result) {
        List<String> lines = new ArrayList<>();
        int deviations = 0;
        for (Failure cause :
                result.findings().all().stream().sorted(Failure.WORST_FIRST).toList()) {
            boolean isBefore = cause.step() <= failure.step() && !cause.isSameFinding(failure);
            String title;
            if (isBefore && cause.grade() == Grade.UNSAFE) {
                title = "unsafe";
            } else if (isBefore && cause.grade() == Grade.DEVIATES && deviations < MOST_CAUSES) {
                title = deviations++ == 0 ? "first deviation" : "later deviation";
            } else {
                continue;
            }
            lines.add(title + ", " + at(cause) + ": " + cause.text());
            // The states of the servers follow from the schedule.
            cause.details().stream()
                    .filter(line -> !line.startsWith("before, "))
                    .forEach(line -> lines.add("  " + line));
        }
        return lines;
    }

    private static @Nullable Schedule schedule(RunResult result) {
        return result.steps().isEmpty() ? null : result.schedule().schedule();
    }

    /** The header for a trace of a run; null for a port, where the setup determines it. */
    private static @Nullable TraceHeader header(RunResult result) {
        return result.counts().protocol == PortCapabilities.PROTOCOL
                ? result.checker().header()
                : null;
    }

    /** Lists the nodes' names where they are not n1, n2 and so on. */
    private static List<String> names(Setup setup) {
        List<String> ours = NodeIds.names(setup.nodes());
        return setup.names().equals(ours)
                ? List.of()
                : List.of("In this run, the nodes " + String.join(", ", ours) + " had the names "
                        + String.join(", ", setup.names()) + ".");
    }
}
