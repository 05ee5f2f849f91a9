package org.apache.kafka.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.examples.ClientAnswersCheck;
import dev.checkedraft.examples.ExampleSchedules;
import dev.checkedraft.examples.ReportedFieldsCheck;
import dev.checkedraft.examples.RestoreSchedule;
import dev.checkedraft.port.Extra;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kafka's KRaft under the schedules of {@code raft conform}. Its followers fetch entries; the leader does not send
 * them.
 *
 * <p>Few random runs hit a known bug, so pass {@code -Draft.kraft-runs=300} to see one. The results can vary, because
 * the order in which the library sends to its peers differs between JVMs.
 */
class KraftTest {
    private static final int RUNS = Integer.getInteger("raft.kraft-runs", 20);

    /** The verdict of a run without a failure that did not use a requested feature. Few runs install a snapshot. */
    private static final String UNUSED_FEATURE = "undecided: no failure in ";

    /** Regular expressions for the reports. */
    private static final List<String> BUGS_WITH_FIXED_VOTERS =
            List.of("Restart: role: spec Follower, trace Candidate", "Full log truncation expected");

    private static final List<String> BUGS_WITH_CHANGES = List.of(
            "Unexpected acknowledgement from non-voter",
            "Expected to be Follower",
            "Unknown leader endpoints",
            "(?s)there is no leader.* voters \\{n\\d}");

    @Test
    @Tag("rafts") // random runs
    void fixedVotersShowOnlyKnownBugs() {
        assertOnly(BUGS_WITH_FIXED_VOTERS, Set.of(Extra.TRANSFER, Extra.SNAPSHOTS));
    }

    @Test
    @Tag("rafts") // random runs
    void changesOfVotersShowOnlyKnownBugs() {
        assertOnly(
                Stream.concat(BUGS_WITH_FIXED_VOTERS.stream(), BUGS_WITH_CHANGES.stream())
                        .toList(),
                Set.of(Extra.TRANSFER, Extra.SNAPSHOTS, Extra.MEMBERS));
    }

    /** Runs each seed separately, so that the test continues after a run that finds a known bug. */
    private static void assertOnly(List<String> bugs, Set<Extra> extras) {
        ConformOptions options = ConformOptions.DEFAULT
                .withRuns(1, 200)
                .withExtras(extras)
                .withPatience(ConformOptions.DEFAULT.patience(), Duration.ZERO);
        Map<Long, String> found = new TreeMap<>();
        boolean hasUsedAllFeatures = false;
        for (long seed = 1; seed <= RUNS; seed++) {
            ConformReport report = Conformance.drive(KraftServer::new, options.withSeed(seed));
            if (report.verdict() == ConformReport.Verdict.CONFORMS) {
                hasUsedAllFeatures = true;
            } else if (!report.text().startsWith(UNUSED_FEATURE)) {
                String text = String.join("\n", report.lines());
                found.put(
                        seed,
                        bugs.stream()
                                .filter(bug ->
                                        Pattern.compile(bug).matcher(text).find())
                                .findFirst()
                                .orElseGet(() -> fail(text)));
            }
        }
        assertTrue(hasUsedAllFeatures, "no run used all requested features");
        assertTrue(found.size() <= RUNS / 10, () -> "seeds that show a known bug: " + found);
        if (RUNS > 20) {
            System.out.println("seeds that show a known bug, of " + RUNS + ": " + found);
        }
    }

    static List<Path> schedules() throws IOException {
        return ExampleSchedules.in("kafka");
    }

    /** FOUND.md lists the bugs. */
    @ParameterizedTest
    @MethodSource("schedules")
    @Tag("saved")
    void scheduleHasExpectedVerdict(Path file) throws IOException {
        ExampleSchedules.assertVerdict(file, KraftServer::new);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("saved")
    void snapshotsRestoreStateMachine(RestoreSchedule schedule) {
        schedule.check(KraftServer::new);
    }

    @Test
    @Tag("saved")
    void repliesAreChecked() {
        ClientAnswersCheck.checkReplies(KraftServer::new);
    }

    @Test
    void wrongFieldDivergesAtItsEvent() {
        ReportedFieldsCheck.check(KraftServer::new);
    }
}
