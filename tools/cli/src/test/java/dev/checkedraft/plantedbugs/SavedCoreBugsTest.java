package dev.checkedraft.plantedbugs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Plants each bug in the core, and replays the schedule that was saved for it. */
@Tag("saved")
class SavedCoreBugsTest {
    private static final Path REGRESSIONS = Path.of("../impl/simulator/src/test/resources/schedules");

    /** These show only as a difference between two processes, which no schedule can force. */
    private static final Set<String> WITHOUT_SCHEDULE =
            Set.of("requests-in-hash-order", "timeout-by-identity-hash", "timeout-by-hash-seed");

    @TestFactory
    Stream<DynamicTest> catalogue() throws IOException {
        return replays("bugs", Bug.catalogue(), "verify");
    }

    @TestFactory
    Stream<DynamicTest> invented() throws IOException {
        return replays("bugs-invented", Bug.invented(), "verify");
    }

    @TestFactory
    Stream<DynamicTest> situations() throws IOException {
        return replays("bugs-situations", Bug.situations(), "verify");
    }

    @TestFactory
    Stream<DynamicTest> members() throws IOException {
        return replays("bugs-members", Bug.members(), "members");
    }

    @TestFactory
    Stream<DynamicTest> options() throws IOException {
        return replays("bugs-options", Bug.options(), "options");
    }

    @TestFactory
    Stream<DynamicTest> late() throws IOException {
        return replays("bugs-late", Bug.late(), "late");
    }

    /** Every build replays these files with the correct core. Each is named after a bug that it must detect. */
    @TestFactory
    List<DynamicTest> regressionSchedules() throws IOException {
        List<DynamicTest> tests = new ArrayList<>();
        for (Bug bug : Bug.catalogue()) {
            Path file = REGRESSIONS.resolve(bug.id() + ".schedule");
            if (Files.exists(file)) {
                tests.add(dynamicTest(
                        bug.id(), () -> assertTrue(coreWith(bug, "verify").failsIn(Files.readString(file)), bug.id())));
            }
        }
        try (Stream<Path> files = Files.list(REGRESSIONS)) {
            assertEquals(files.count(), tests.size(), "each schedule needs a bug of its name in bugs.json");
        }
        return tests;
    }

    private static Core coreWith(Bug bug, String runs) throws IOException, ClassNotFoundException {
        return new Core(PlantedCore.loader(PlantedCore.compile(bug)).loadClass(CoreSchedules.class.getName()), runs);
    }

    private static Stream<DynamicTest> replays(String name, List<Bug> bugs, String runs) throws IOException {
        Path file = Path.of("../tools/cli/src/test/resources", name + ".schedules");
        SavedSchedules saved =
                new SavedSchedules(file, bugs.stream().map(Bug::id).toList());
        return bugs.stream()
                .filter(bug -> !WITHOUT_SCHEDULE.contains(bug.id()))
                .map(bug -> dynamicTest(bug.id(), () -> saved.assertShows(bug.id(), coreWith(bug, runs))));
    }

    /** @param planted {@link CoreSchedules}, loaded together with the planted core */
    private record Core(Class<?> planted, String runs) implements SavedSchedules.Planted {
        @Override
        public boolean failsIn(String schedule) throws ReflectiveOperationException {
            return (Boolean) planted.getMethod("fails", String.class).invoke(null, schedule);
        }

        @Override
        public boolean failsWithoutBugIn(String schedule) {
            return CoreSchedules.fails(schedule);
        }

        @Override
        public String search() throws ReflectiveOperationException {
            return (String) planted.getMethod("search", String.class).invoke(null, runs);
        }
    }
}
