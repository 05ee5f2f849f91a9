package dev.checkedraft.conform;

import dev.checkedraft.conform.AdapterCheck.Doubt;
import dev.checkedraft.conform.ConformReport.Finding;
import dev.checkedraft.conform.ConformReport.Place;
import dev.checkedraft.conform.ConformReport.Verdict;
import dev.checkedraft.conform.FailureLog.FailedRun;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.port.AdapterNotes;
import dev.checkedraft.port.AdapterNotes.Occasion;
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

/** Puts the findings of a test into words: what is lost, which step has caused that, and which rule is broken. */
record Reports(ConformOptions options, RunTotals totals, AdapterNotes notes) {

    /**
     * The report of a test.
     *
     * @param found the worst first
     * @param check null if the adapter was not checked with a run of its own
     * @param passed the report if none of them fails the test
     */
    ConformReport of(List<FailedRun> found, @Nullable AdapterCheck check, Supplier<ConformReport> passed) {
        List<FailedRun> findings = fails(found) ? found : withLimitedGrades(found);
        FailedRun first = failing(findings);
        if (first != null) {
            return described(findings, check == null ? AdapterCheck.inRun(first) : check.about(first), passed);
        }
        // A test that accepts a stall must still say that it may have checked nothing.
        Doubt doubt = check == null ? null : check.doubt();
        return described(findings, null, passed).withDetails(doubt == null ? List.of() : List.of(doubt.line()));
    }

    /** Adds an undecided run for each finding that is accepted only because its grade is limited. */
    private List<FailedRun> withLimitedGrades(List<FailedRun> accepted) {
        List<FailedRun> all = new ArrayList<>(accepted);
        for (FailedRun failed : accepted) {
            Failure failure = failed.failure();
            if (options.acceptance().failsAt(failure.unlimitedGrade())) {
                String advice = "This run includes a synthesized message that your leader may never send. To"
                        + " accept that, add --known " + failure.name() + ".";
                Failure open = new Failure(Failure.Kind.UNDECIDED, failure.step(), failure.text(), List.of(advice));
                all.add(new FailedRun(failed.run(), open, failed.result()));
            }
        }
        return all;
    }

    boolean fails(List<FailedRun> findings) {
        return failing(findings) != null;
    }

    private @Nullable FailedRun failing(List<FailedRun> findings) {
        return findings.stream()
                .filter(failed -> options.acceptance().fails(failed.failure()))
                .findFirst()
                .orElse(null);
    }

    private ConformReport described(List<FailedRun> findings, @Nullable Doubt doubt, Supplier<ConformReport> passed) {
        FailedRun first = failing(findings);
        Account account = first == null ? null : new Account(first);
        List<Finding> described = new ArrayList<>();
        for (FailedRun failed : findings) {
            Grade grade = failed.failure().grade();
            if (grade != null) {
                Place place = account == null ? Place.APART : account.placeOf(failed);
                described.add(describe(
                        account != null && place == Place.FIRST ? account : new Account(failed), grade, place));
            }
        }
        if (!described.isEmpty()) {
            totals.hasFindings();
        }
        if (!notes.on(Occasion.ALWAYS).isEmpty()) {
            totals.omitAdvice();
        }
        ConformReport report = account == null ? passed.get() : failed(account, doubt);
        List<String> details = new ArrayList<>(report.details());
        details.addAll(notes.on(Occasion.ALWAYS));
        return report.with(details, described, report.listing(), report.eventSteps());
    }

    /** The report of a test that could not be carried out. */
    ConformReport undecided(String why) {
        return new ConformReport(
                Verdict.UNDECIDED,
                0,
                "undecided: " + why,
                notes.on(Occasion.ALWAYS),
                List.of(),
                List.of(),
                null,
                totals.totals());
    }

    private ConformReport failed(Account account, @Nullable Doubt doubt) {
        FailedRun failed = account.failed;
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
        String headline = headline(failed);
        List<String> details = new ArrayList<>();
        List<String> ownAdvice = notes.on(Occasion.BASICS);
        boolean isLossFirst = account.explainsLoss() && doubt != null && !doubt.isOfDisk();
        if (doubt != null && failure.grade() == null) {
            headline = (ownAdvice.isEmpty() ? Doubt.TITLE : "") + headline;
            details.addAll(
                    doubt.advice().isEmpty() ? List.of() : List.of("likely: " + doubt.fact() + ". " + doubt.advice()));
        } else if (doubt != null && ownAdvice.isEmpty() && !isLossFirst) {
            details.add(doubt.advice());
            details.add("If the adapter is right, this is a finding: " + headline);
            headline = Doubt.TITLE + doubt.fact();
        }
        details.addAll(details(account));
        if (doubt != null && failure.grade() != null) {
            ownAdvice.forEach(advice -> details.add("basics: " + doubt.fact() + ". " + advice));
            details.addAll(ownAdvice.isEmpty() && isLossFirst ? List.of(doubt.line()) : List.of());
        } else if (failure.grade() == Grade.UNSAFE && ownAdvice.isEmpty() && header(result) != null) {
            details.add("This grade relies on the adapter's descriptions of messages and writes.");
        }
        if (failure.grade() != null && header(result) != null) {
            details.addAll(result.counts().checked.lines());
        }
        details.addAll(totals.unchecked());
        return withSteps(
                new ConformReport(
                        verdict,
                        failed.run(),
                        prefix + headline,
                        details,
                        result.stepTexts(),
                        result.checker().events(),
                        schedule(result),
                        result.conversations(),
                        result.checker().activeNode(),
                        totals.totals(),
                        header(result),
                        failure.kind()),
                result);
    }

    private static ConformReport withSteps(ConformReport report, RunResult result) {
        return report.with(
                report.details(),
                report.findings(),
                result.lines(),
                result.checker().eventSteps());
    }

    /** The report of a replay in which nothing fails the test. */
    ConformReport replayed(Schedule schedule, RunResult result, List<String> remarks) {
        ConformReport report = new ConformReport(
                Verdict.CONFORMS,
                0,
                totals.conforms() + " in this schedule of " + result.steps().size() + " steps",
                Stream.of(remarks, result.counts().checked.lines(), totals.uncheckedSteps(), totals.unchecked())
                        .flatMap(List::stream)
                        .toList(),
                result.stepTexts(),
                result.checker().events(),
                schedule,
                result.conversations(),
                result.checker().activeNode(),
                totals.totals(),
                header(result));
        return withSteps(report, result);
    }

    private Finding describe(Account account, Grade grade, Place place) {
        FailedRun failed = account.failed;
        return new Finding(
                grade,
                failed.failure().name(),
                failed.run(),
                headline(failed),
                details(account),
                failed.result().stepTexts(),
                schedule(failed.result()),
                failed.result().lines(),
                place);
    }

    String headline(FailedRun failed) {
        Failure failure = failed.failure();
        Grade grade = failure.grade();
        String nodes = Plurals.of(failed.result().setup().nodes(), "nodes");
        String run =
                failed.run() == 0 ? "" : "seed " + options.seed() + ", run " + failed.run() + ", with " + nodes + ", ";
        return (grade == null ? "" : grade.label() + ": ") + run + Account.at(failure.step()) + ": " + failure.text();
    }

    private List<String> details(Account account) {
        FailedRun failed = account.failed;
        Failure failure = failed.failure();
        List<String> details = new ArrayList<>(account.lines());
        if (failure.grade() != null) {
            details.addAll(UnusualFaults.of(failed.result(), failure.step(), notes));
        }
        details.addAll(failed.notes());
        if (failure.kind() == Failure.Kind.SLOW) {
            details.add("The machine may be busy; use --deadline to increase the response timeout.");
        }
        details.addAll(names(failed.result().setup()));
        return details;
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
                : List.of("In this run, the nodes " + String.join(", ", ours) + " were named "
                        + String.join(", ", setup.names()) + ".");
    }
}
