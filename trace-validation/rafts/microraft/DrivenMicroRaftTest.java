package microraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.conform.ScheduleCoverage;
import dev.checkedraft.conform.ScheduleGenerator;
import dev.checkedraft.drive.Level;
import dev.checkedraft.examples.ClientAnswersCheck;
import dev.checkedraft.examples.ExampleSchedules;
import dev.checkedraft.examples.ReportedFieldsCheck;
import dev.checkedraft.examples.RestoreSchedule;
import dev.checkedraft.port.Extra;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** MicroRaft 0.9 under the schedules of {@code raft conform}. FOUND.md lists its bugs. */
class DrivenMicroRaftTest {
    /** With membership changes, the runs find that a removed server votes for itself. */
    private static final ConformOptions FIXED_MEMBERS =
            ConformOptions.DEFAULT.withNodes(3).withExtras(Set.of(Extra.TRANSFER, Extra.READS, Extra.SNAPSHOTS));

    /** With a server down, the runs find the stalls of no-leader.schedule and two-snapshots.schedule. */
    private static final ConformOptions KNOWN_STALLS = FIXED_MEMBERS.withKnown(Set.of("stuck"));

    static List<Path> schedules() throws IOException {
        return ExampleSchedules.in("microraft");
    }

    @ParameterizedTest
    @MethodSource("schedules")
    @Tag("saved")
    void scheduleHasExpectedVerdict(Path file) throws IOException {
        ExampleSchedules.assertVerdict(file, DrivenMicroRaft::new);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("saved")
    void snapshotsRestoreStateMachine(RestoreSchedule schedule) {
        schedule.check(DrivenMicroRaft::new);
    }

    @Test
    @Tag("saved")
    void repliesAreChecked() {
        ClientAnswersCheck.checkReplies(DrivenMicroRaft::new);
    }

    @Test
    @Tag("saved")
    void readResultsAreChecked() {
        ClientAnswersCheck.checkReadResults(DrivenMicroRaft::new, ConformOptions.DEFAULT);
    }

    @Test
    @Tag("saved")
    void rejectedPreVotesAreNotBlamedOnTheTimer() throws IOException {
        Schedule stall = Schedule.load(ExampleSchedules.RAFTS.resolve("microraft/no-leader.schedule"));
        ConformReport report = Conformance.redrive(DrivenMicroRaft::new, ConformOptions.DEFAULT, stall);
        assertEquals(Grade.STALLS, report.grade());
        assertTrue(report.details().stream().noneMatch(line -> line.contains("no node started")), report::toString);
    }

    @Test
    void wrongFieldDivergesAtItsEvent() {
        ReportedFieldsCheck.check(DrivenMicroRaft::new);
    }

    @Test
    @Tag("rafts") // random runs
    void randomRunsOfThreeFixedServersConformUnlessOneStaysDown() {
        ConformReport report = Conformance.drive(DrivenMicroRaft::new, KNOWN_STALLS.withRuns(100, 200))
                .mustConform();
        // The stall of no-leader.schedule.
        report.findings()
                .forEach(finding ->
                        assertTrue(finding.text().contains("which form a quorum: there is no leader"), finding::text));
    }

    @Test
    @Tag("rafts") // random runs
    void randomRunsWithoutCrashesDoNotStall() {
        ConformOptions options = FIXED_MEMBERS.withLevel(Level.REPLICATION);
        Conformance.drive(DrivenMicroRaft::new, options.withRuns(50, 200)).mustConform();
    }

    @Test
    @Tag("rafts") // random runs
    void generatedSchedulesReachCommitsLeaderChangesAndTruncations() {
        ScheduleCoverage.of(ScheduleGenerator.forExisting(DrivenMicroRaft::new, KNOWN_STALLS), 100)
                .assertAtLeast(90, 55, 15);
    }
}
