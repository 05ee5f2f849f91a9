package dev.checkedraft.conform;

import static dev.checkedraft.conform.PortingKit.Language.PYTHON;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.checkedraft.conform.PortingKit.Bug;
import dev.checkedraft.plantedbugs.SavedSchedules;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Injects each bug into the Python port, and replays its saved schedule. */
@Tag("saved")
class SavedPortBugsTest {
    /** These bugs have no schedule: they show by chance, in the statistics of all runs, or before the first step. */
    static final Set<String> WITHOUT_SCHEDULE = Set.of("unseeded", "same-in-every-term", "name-numbered");

    /** The time for shrinking a schedule before it is saved. */
    private static final Duration SHORTENING = Duration.ofSeconds(2);

    private static final int SEEDS = 5;

    @TempDir
    Path folder;

    @TestFactory
    Stream<DynamicTest> commonMistakes() throws IOException, ProtocolException {
        return replays("broken-python", PortingKit.bugs(PYTHON));
    }

    @TestFactory
    Stream<DynamicTest> bugsOfRaftsInUse() throws IOException, ProtocolException {
        return replays("bugs-in-use", PortingKit.bugs(PortingKit.BUGS_IN_USE));
    }

    private Stream<DynamicTest> replays(String name, List<Bug> bugs) throws IOException {
        assumeTrue(PYTHON.isHere(), "no interpreter here");
        Path file = PortingKit.MODULE.resolve("../tools/tester/src/test/resources/" + name + ".schedules");
        SavedSchedules saved =
                new SavedSchedules(file, bugs.stream().map(Bug::id).toList());
        Interpreter interpreter = new Interpreter(PYTHON);
        return bugs.stream()
                .filter(bug -> !WITHOUT_SCHEDULE.contains(bug.id()))
                .map(bug -> dynamicTest(bug.id(), () -> {
                    Path broken = PortingKit.broken(PYTHON, bug, folder);
                    saved.assertShows(bug.id(), new BrokenPort(interpreter, bug, broken, bug.port(PYTHON)));
                }))
                .onClose(interpreter::close);
    }

    private record BrokenPort(Interpreter interpreter, Bug bug, Path broken, Path correct)
            implements SavedSchedules.Planted {
        @Override
        public boolean failsIn(String schedule) throws InterruptedException {
            return fails(broken, schedule);
        }

        @Override
        public boolean failsWithoutBugIn(String schedule) throws InterruptedException {
            return fails(correct, schedule);
        }

        /** A brief shrinking may find no seed with which the same optional-feature messages are lost. */
        @Override
        public String search() throws InterruptedException {
            for (int seed = 1; seed <= SEEDS; seed++) {
                Schedule found = conformance(broken, seed).check(totals -> {}).replayable();
                // Without its findings, the schedule must show the bug itself, and a pass needs no search.
                String text =
                        found == null ? null : found.withFindings(List.of()).text();
                if (text != null && failsIn(text)) {
                    return text;
                }
            }
            return fail("no schedule fails again, with " + SEEDS + " seeds");
        }

        private boolean fails(Path port, String schedule) throws InterruptedException {
            ConformReport report = conformance(port, 1).replay(Schedule.parse(schedule));
            return report.verdict() == ConformReport.Verdict.DOES_NOT_CONFORM
                    && report.kind() != Failure.Kind.NOT_STARTED;
        }

        private Conformance conformance(Path port, int seed) {
            ConformOptions options = ConformOptions.DEFAULT
                    .withSeed(seed)
                    .withWorkers(1)
                    .withPatience(PortingKit.PATIENCE, SHORTENING)
                    .withExtras(bug.with());
            return new Conformance(() -> interpreter.launch(port), options);
        }
    }
}
