package microraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.ConformReport.Verdict;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.examples.ExampleSchedules;
import dev.checkedraft.examples.ReportedFieldsCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** MicroRaft 0.9 under the schedules of {@code raft conform}. README.md explains each bug. */
class DrivenMicroRaftTest {
    static List<Path> schedules() throws IOException {
        return ExampleSchedules.in("microraft");
    }

    @ParameterizedTest
    @MethodSource("schedules")
    @Tag("saved")
    void scheduleHasExpectedVerdict(Path file) throws IOException {
        ExampleSchedules.assertVerdict(file, DrivenMicroRaft::new);
    }

    @Test
    void wrongFieldDivergesAtItsEvent() {
        ReportedFieldsCheck.check(DrivenMicroRaft::new);
    }

    @Test
    @Tag("rafts") // random runs
    void randomSchedulesFindABug() {
        ConformOptions options = ConformOptions.DEFAULT
                .withNodes(3)
                .withRuns(60, 200)
                .withPatience(Duration.ofSeconds(5), Duration.ofMinutes(5));
        ConformReport report = Conformance.drive(DrivenMicroRaft::new, options);
        assertEquals(Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        assertTrue(report.schedule().size() < 30, () -> String.join("\n", report.lines()));
    }
}
