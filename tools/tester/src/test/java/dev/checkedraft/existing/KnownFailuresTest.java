package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.StateFields;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks tests that continue after a failure, with a server that sends messages before its disk is ready. */
class KnownFailuresTest {
    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT.withRuns(12, 200);

    private static ConformReport run(Set<String> known) {
        ConformOptions brief = OPTIONS.withPatience(OPTIONS.patience(), Duration.ZERO);
        return Conformance.drive(() -> new SlowServer(5, false, true), brief.withKnown(known));
    }

    private static List<String> found(ConformReport report) {
        return report.details().stream()
                .filter(line -> line.startsWith("found: "))
                .toList();
    }

    private static Set<String> names(ConformReport report) {
        return found(report).stream()
                .filter(line -> !line.contains("because of a known failure"))
                .map(line -> line.replaceAll("^found: (.*): in \\d+ run.*$", "$1"))
                .collect(Collectors.toSet());
    }

    /** Runs that continue after known failures find further ones. */
    @Test
    void listsAllFailuresAndAcceptsKnownOnes() {
        ConformReport report = run(Set.of());
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        assertEquals(OPTIONS.runs(), report.totals().runs());
        Set<String> known = names(report);
        assertTrue(known.stream().anyMatch(name -> name.startsWith("Restart: ")), known::toString);
        for (int k = 0; k < 5 && report.verdict() != ConformReport.Verdict.CONFORMS; k++) {
            report = run(known);
            known.addAll(names(report));
        }
        report.mustConform();
        assertTrue(found(report).toString().contains("(known)"), report.details()::toString);
    }

    /** A recovery within one tick fails, which no single step shows. */
    @Test
    void replayAcceptsKnownFailureThatEndsRun() {
        Schedule schedule = Schedule.parse("nodes 3\nrecover 1\n");
        ConformReport report = Conformance.redrive(() -> new SlowServer(0, true), OPTIONS, schedule);
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        assertTrue(
                report.details().contains("at the end, n3: term 0, commitIndex 0, log of 0 entries"), report::toString);
        report = Conformance.redrive(() -> new SlowServer(0, true), OPTIONS.withKnown(Set.of("stuck")), schedule);
        assertEquals(List.of("found: stuck (known)"), found(report.mustConform()));
    }

    @Test
    void reportNamesFieldsThatWereNotChecked() {
        ConformReport report = Conformance.drive(
                () -> new SlowServer(0, true) {
                    @Override
                    public StateFields state() {
                        return super.state().without("matchIndex");
                    }
                },
                OPTIONS.withRuns(3, 100));
        assertTrue(
                report.mustConform()
                        .details()
                        .contains("not checked, since the adapter does not report it: matchIndex"),
                report::toString);
    }

    @Test
    void refusesNamesThatNoFailureHas() {
        assertThrows(IllegalArgumentException.class, () -> run(Set.of("HandleAppendEntry: commitIndex")));
    }
}
