package dev.checkedraft.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.ScheduleFile;
import dev.checkedraft.sim.Milestone;
import dev.checkedraft.sim.RunChecksum;
import dev.checkedraft.sim.RunOutcome;
import dev.checkedraft.trace.NoVerdictError;
import dev.checkedraft.trace.TraceSink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A {@code with} line runs the server with asynchronous log writes, which changes the runs of some saved schedules. */
class SimulatedServerTest {
    /** This commit saved them for a server with synchronous log writes. Never replace them with current output. */
    private static final Path SAVED = Path.of("src/test/resources/schedules-of-5b505621");

    @TempDir
    Path folder;

    /** These are the clusters with servers in {@code ClustersTest}. */
    @ParameterizedTest
    @ValueSource(strings = {"nodes 3\nwith snapshots", "nodes 5\nvoters 3\nwith snapshots"})
    void generatedSchedulesReachTheMessagesThatAServerIgnores(String start) {
        List<RunOutcome> runs = Schedules.forCore(Schedule.parse(start), 300).generator(100).stream(new Random(1))
                .limit(50)
                .map(sample -> RunOutcome.of(sample.value(), TraceSink.NONE))
                .toList();
        for (Milestone ignored : List.of(Milestone.VOTE_REQUEST_IGNORED, Milestone.APPEND_RESPONSE_IGNORED)) {
            long count = runs.stream()
                    .filter(run -> run.reached().count(ignored) > 0)
                    .count();
            assertTrue(count >= 10, ignored + " in " + count + " of 50 runs");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"ignored-vote-request", "ignored-append-response", "withheld-commit", "changed-after-checksum"})
    void savedScheduleWithAnotherRunIsUndecided(String name) throws IOException {
        String advice = "change its checksum to";
        ScheduleFile file = ScheduleFile.load(SAVED.resolve(name + ".schedule"));
        NoVerdictError error = assertThrows(NoVerdictError.class, () -> SimulatedCore.run(file.schedule()));
        assertTrue(error.getMessage().contains(advice), error::getMessage);
        assertTrue(String.valueOf(RunChecksum.doubt(file)).contains(advice));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ignored-vote-request", "ignored-append-response", "withheld-commit"})
    void fileWithAnotherRunNeedsANewChecksum(String name) throws IOException {
        Schedule saved = Schedule.load(SAVED.resolve(name + ".schedule"));
        String script = saved.withRequired(-1).text().replace("seed 0\n", "");
        for (String text : List.of(script, saved.withRequired(1).text())) {
            String doubt = doubt(text);
            assertNotNull(doubt, text);
            String checksum = doubt.replaceAll(".*add the line \"(.*)\"", "$1\n");
            assertNull(doubt(checksum + text));
            assertEquals(
                    List.of(),
                    SimulatedCore.run(Schedule.load(folder.resolve("a.schedule")))
                            .skipped());
        }
    }

    @Test
    void savedScheduleThatIsPastedIntoATestKeepsItsChecksum() throws IOException {
        Schedule pasted = Schedule.parse(Files.readString(SAVED.resolve("withheld-commit.schedule")));
        NoVerdictError error = assertThrows(NoVerdictError.class, () -> SimulatedCore.run(pasted));
        assertTrue(error.getMessage().contains("this is not the run that was saved"), error::getMessage);
    }

    /** A failure that was not shrunk completely can have such a delivery among its required decisions. */
    @ParameterizedTest
    @ValueSource(ints = {9, 10})
    void newChecksumAllowsAnIgnoredDelivery(int required) throws IOException {
        Schedule schedule =
                Schedule.load(SAVED.resolve("ignored-vote-request.schedule")).withRequired(required);
        assertNull(doubt("# " + RunChecksum.comment(schedule) + "\n" + schedule.text()));
    }

    @ParameterizedTest
    @CsvSource({
        "ignored-vote-request, 'decision 9, \"deliver n3 n1 RequestVote 1\", is required but the server ignores'",
        "ignored-append-response, 'change its line to \"require 6\"'"
    })
    void requiredDeliveryThatIsIgnoredIsUndecidedWithoutAChecksum(String name, String advice) throws IOException {
        Schedule pasted =
                Schedule.parse(Schedule.load(SAVED.resolve(name + ".schedule")).text());
        NoVerdictError error = assertThrows(NoVerdictError.class, () -> SimulatedCore.run(pasted));
        assertTrue(error.getMessage().contains(advice), error::getMessage);
    }

    @Test
    void savedScheduleWithTheSameRunPasses() throws IOException {
        assertNull(RunChecksum.doubt(ScheduleFile.load(SAVED.resolve("same-run.schedule"))));
    }

    @Test
    void messagesThatAreIgnoredWithinTheFinalRecoveryNeedNoChecksum() throws IOException {
        Schedule saved = Schedule.load(SAVED.resolve("ignored-append-response.schedule"));
        String text = saved.text().replaceAll("deliver n2 n1\n$", "recover 400\n");
        RunOutcome run = RunOutcome.of(Schedule.parse(text), TraceSink.NONE);
        assertTrue(run.reached().count(Milestone.APPEND_RESPONSE_IGNORED) > 0);
        assertNull(doubt(text));
    }

    private String doubt(String text) throws IOException {
        return RunChecksum.doubt(ScheduleFile.load(Files.writeString(folder.resolve("a.schedule"), text)));
    }
}
