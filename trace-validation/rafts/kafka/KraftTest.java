package org.apache.kafka.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.examples.ExampleSchedules;
import dev.checkedraft.examples.ReportedFieldsCheck;
import dev.checkedraft.port.Extra;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kafka's KRaft under the schedules of {@code raft conform}. Its followers fetch entries; the leader does not send
 * them.
 */
class KraftTest {
    private static final int RUNS = Integer.getInteger("raft.kraft-runs", 20);

    private static final ConformOptions OPTIONS =
            ConformOptions.DEFAULT.withRuns(1, 200).withExtras(Set.of(Extra.TRANSFER));

    /** Runs each seed separately, so that the test continues after a run that finds the known bug. */
    @Test
    @Tag("rafts") // random runs
    void onlyTheKnownBugIsFound() {
        List<Long> found = new ArrayList<>();
        for (long seed = 1; seed <= RUNS; seed++) {
            ConformReport report = Conformance.drive(
                    KraftServer::new, OPTIONS.withSeed(seed).withPatience(OPTIONS.patience(), Duration.ZERO));
            if (report.verdict() == ConformReport.Verdict.DOES_NOT_CONFORM) {
                assertTrue(report.text().endsWith("Restart: role: spec Follower, trace Candidate"), report::text);
                found.add(seed);
            }
        }
        assertTrue(found.size() <= RUNS / 10, () -> "seeds that show it: " + found);
        if (RUNS > 20) {
            System.out.println("seeds that show the known bug, of " + RUNS + ": " + found);
        }
    }

    static List<Path> schedules() throws IOException {
        return ExampleSchedules.in("kafka");
    }

    /** README.md explains the bug. */
    @ParameterizedTest
    @MethodSource("schedules")
    @Tag("saved")
    void scheduleHasExpectedVerdict(Path file) throws IOException {
        ExampleSchedules.assertVerdict(file, KraftServer::new);
    }

    @Test
    void wrongFieldDivergesAtItsEvent() {
        ReportedFieldsCheck.check(KraftServer::new);
    }
}
