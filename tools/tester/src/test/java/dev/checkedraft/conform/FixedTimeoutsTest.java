package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformReport.Finding;
import dev.checkedraft.conform.ConformReport.Verdict;
import dev.checkedraft.drive.Level;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.Pipe;
import dev.checkedraft.port.PortException;
import dev.checkedraft.safety.rules.Grade;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Checks that the options treat non-random election timeouts like any other finding. */
class FixedTimeoutsTest {
    private static final String NAME = "FixedTimeouts";
    private static final int RUNS = 4;
    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT
            .withLevel(Level.ELECTION)
            .withNodes(5)
            .withRuns(RUNS, 60)
            .withWorkers(1);

    private static ConformReport check(ConformOptions options) throws InterruptedException {
        return check(options, input -> false);
    }

    /**
     * Tests the core with an election timeout that is always the minimum.
     *
     * @param isUndecided whether an input leaves its run undecided
     */
    private static ConformReport check(ConformOptions options, Predicate<String> isUndecided)
            throws InterruptedException {
        Pipe.Launcher launcher = () -> new ChangedPipe(new RecordingPipe(), answer -> answer) {
            @Override
            public String ask(String input, Duration patience) throws PortException, InterruptedException {
                if (isUndecided.test(input)) {
                    throw new PortException(Failure.Kind.UNDECIDED, "cannot be checked");
                }
                return super.ask(input.replace("\"maxElectionTimeout\":20", "\"maxElectionTimeout\":10"), patience);
            }
        };
        return new Conformance(launcher, options).check(totals -> {});
    }

    private static void assertReport(ConformReport report, Verdict verdict, long runs, String... findings) {
        List<String> names = report.findings().stream().map(Finding::name).toList();
        assertEquals(
                List.of(verdict, runs, List.of(findings)),
                List.of(report.verdict(), report.totals().runs(), names),
                report.text());
    }

    @Test
    void endsTheTestByDefault() throws InterruptedException {
        ConformReport report = check(OPTIONS);
        assertReport(report, Verdict.DOES_NOT_CONFORM, 2, NAME);
        assertEquals(List.of(), report.otherFindings());
    }

    @Test
    void isReportedIfItsGradeIsAccepted() throws InterruptedException {
        assertReport(check(OPTIONS.withFailOn(Grade.UNSAFE)), Verdict.CONFORMS, RUNS, NAME);
    }

    @Test
    void doesNotEndATestThatContinuesAfterFindings() throws InterruptedException {
        assertReport(check(OPTIONS.withKnown(Set.of())), Verdict.DOES_NOT_CONFORM, RUNS, NAME);
    }

    @Test
    void canBeAcceptedByName() throws InterruptedException {
        ConformReport report = check(OPTIONS.withKnown(Set.of(NAME)));
        assertReport(report, Verdict.CONFORMS, RUNS);
        assertTrue(report.details().stream().anyMatch(line -> line.contains(NAME)), report.details()::toString);
    }

    @Test
    void doesNotHideAnUndecidedRun() throws InterruptedException {
        AtomicInteger inputs = new AtomicInteger();
        ConformReport report = check(OPTIONS, input -> inputs.incrementAndGet() == 50);
        assertEquals(Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        assertEquals(NAME, report.findings().get(0).name());
        assertTrue(report.details().stream().anyMatch(line -> line.contains("cannot be checked")), report::text);
    }
}
