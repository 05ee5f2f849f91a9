package dev.checkedraft.plantedbugs;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code raft verify} also finds bugs written after its checks. With {@code -Draft.rewrite=true}, the
 * results go to {@code planted-bugs.txt}.
 */
@Tag("planted") // each bug is planted and searched for
class InventedBugsTest {
    private static final int RUNS = 300;
    private static final double MOST_SECONDS = 300;

    /**
     * The maximum number of processes whose events are compared. The iteration order of sets is random in each process,
     * and may be the same by chance.
     */
    private static final int PROCESSES = 10;

    @Test
    void verifyFindsEveryInventedBug() throws Exception {
        checkAllFound("invented", Bug.invented(), InventedBugsTest::verify);
    }

    @Test
    void verifyFindsBugsThatNeedRareSituations() throws Exception {
        checkAllFound("situations", Bug.situations(), InventedBugsTest::verify);
    }

    @Test
    void findsEveryMembershipBug() throws Exception {
        checkAllFound("members", Bug.members(), (core, known, foundBy) -> members(core, known));
    }

    @Test
    void findsEveryBugInSnapshotsAndOptions() throws Exception {
        checkAllFound("options", Bug.options(), (core, known, foundBy) -> options(core, known));
    }

    /** Searches a core for its bug, beginning with the run and the check that found it before; 0 and "" if none did. */
    @FunctionalInterface
    private interface BugSearch {
        Detection find(Path core, int known, String foundBy);
    }

    private static void checkAllFound(String section, List<Bug> bugs, BugSearch search) throws Exception {
        assertTrue(bugs.size() >= 10);
        ExecutorService pool = Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
        Map<Bug, Future<Detection>> results = new LinkedHashMap<>();
        try {
            for (Bug bug : bugs) {
                Path core = PlantedCore.compile(bug);
                int known = KnownRun.of(section, bug.id(), "at run");
                String foundBy = KnownRun.cell(section, bug.id(), "found by");
                results.put(bug, pool.submit(() -> search.find(core, known, foundBy)));
            }
            StringBuilder table = new StringBuilder("""
                | bug | what | breaks | found by | at run | after |
                | --- | --- | --- | --- | --- | --- |
                """);
            List<String> missed = new ArrayList<>();
            for (Map.Entry<Bug, Future<Detection>> result : results.entrySet()) {
                Bug bug = result.getKey();
                Detection detection = result.getValue().get();
                table.append(String.format(
                        Locale.ROOT,
                        "| %s | %s | %s | %s | %d | %.1f s |%n",
                        bug.id(),
                        bug.what(),
                        bug.breaks(),
                        detection.found() ? detection.how() : "nothing",
                        detection.runs(),
                        detection.seconds()));
                if (!detection.found() || detection.seconds() > MOST_SECONDS) {
                    missed.add(bug.id());
                }
            }
            System.out.println(table);
            if (Boolean.getBoolean("raft.rewrite")) {
                GeneratedSections.write(KnownRun.TABLES, section, table.toString());
            }
            assertTrue(missed.isEmpty(), () -> "not found: " + missed);
        } finally {
            pool.shutdownNow();
        }
    }

    private static Detection verify(Path core, int known, String foundBy) {
        ClassLoader loader = PlantedCore.loader(core);
        String classPath = core.toAbsolutePath() + File.pathSeparator + System.getProperty("java.class.path");
        // No run in this process finds a bug that shows only in another, and all of them take a minute.
        int runs = foundBy.endsWith("in another process") ? 0 : RUNS;
        Detection detection = DetectorRun.run(loader, "verify", runs, runs == 0 ? 0 : known);
        for (int k = 0; k < PROCESSES && !detection.found(); k++) {
            detection = DetectorRun.run(loader, "processes", classPath);
        }
        return detection;
    }

    /**
     * Finds a bug with membership changes. The correct core must pass the same run, so that the failure is due to the
     * bug.
     */
    private static Detection members(Path core, int known) {
        Detection detection = DetectorRun.run(PlantedCore.loader(core), "members", RUNS, known);
        Detection control = DetectorRun.run(PlantedCore.loader(), "members", 0, (int) detection.runs());
        assertFalse(control.found(), () -> "the correct core fails in run " + detection.runs() + ": " + control.how());
        return detection;
    }

    private static Detection options(Path core, int known) {
        return DetectorRun.run(PlantedCore.loader(core), "options", RUNS, known);
    }
}
