package dev.checkedraft.plantedbugs;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Plants every bug of the catalogue in the Java core, and runs detectors until enough of them have found it. With
 * {@code -Draft.rewrite=true} all detectors run, and the table goes to {@code planted-bugs.txt}.
 */
@Tag("planted") // each bug is searched for until enough checks have found it
class KillMatrixTest {
    private static final boolean WRITES = Boolean.getBoolean("raft.rewrite");

    /** Few runs suffice to show a detector that reports every core: {@code raft verify} does all the others. */
    @Test
    void noDetectorFailsForCorrectCore() {
        DetectionRow row = new DetectionRow("none", PlantedCore.loader(), false, 20).runUntilFoundBy(Integer.MAX_VALUE);
        for (Detector detector : Detector.values()) {
            Detection detection = row.get(detector);
            assertFalse(
                    detection != null && detection.found(),
                    () -> detector + " finds " + detection.how() + " in the correct core");
        }
    }

    @Test
    void enoughDetectorsFindEveryBug() throws Exception {
        long start = System.nanoTime();
        List<Bug> bugs = Bug.catalogue();
        assertFalse(bugs.isEmpty(), "the catalogue is empty");
        Map<String, DetectionRow> matrix = detect(bugs);
        double seconds = (System.nanoTime() - start) / 1e9;

        List<Integer> lengths = new ArrayList<>();
        List<String> missed = new ArrayList<>();
        for (Bug bug : bugs) {
            DetectionRow row = matrix.get(bug.id());
            if (row.found() < requiredDetectors(bug)) {
                missed.add(bug.id() + ": found by " + row.found() + " detectors");
            } else if (!row.get(Detector.VERIFY).found()) {
                missed.add(bug.id() + ": not found by verify");
            }
            shortest(row).ifPresent(lengths::add);
        }
        lengths.sort(null);
        int median = lengths.isEmpty() ? 0 : lengths.get(lengths.size() / 2);
        String table = table(bugs, matrix, seconds, median);
        System.out.println(table);
        if (WRITES) {
            GeneratedSections.write(KnownRun.TABLES, "matrix", table);
        }
        assertTrue(missed.isEmpty(), () -> String.join("\n", missed));
        assertTrue(!WRITES || median <= 25, "the median minimised schedule has " + median + " decisions");
    }

    /** The number of detectors that must find a bug. */
    private static int requiredDetectors(Bug bug) {
        return bug.isUnsafe() ? 3 : 2;
    }

    private static Map<String, DetectionRow> detect(List<Bug> bugs) throws Exception {
        Map<String, Path> cores = new LinkedHashMap<>();
        for (Bug bug : bugs) {
            cores.put(bug.id(), PlantedCore.compile(bug));
        }
        ExecutorService pool = Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
        ExecutorService other = Executors.newFixedThreadPool(2);
        try {
            Path suite = PlantedCore.compileTests();
            List<Path> folders = new ArrayList<>(cores.values());
            folders.add(PlantedCore.correct());
            int half = folders.size() / 2;
            Future<Map<String, Detection>> first =
                    other.submit(() -> DetectorRun.tests(suite, folders.subList(0, half)));
            Future<Map<String, Detection>> second =
                    other.submit(() -> DetectorRun.tests(suite, folders.subList(half, folders.size())));
            Map<String, SpecMutant> mutants = SpecMutant.all();
            Map<String, Future<DetectionRow>> rows = new LinkedHashMap<>();
            for (Bug bug : bugs) {
                DetectionRow row = new DetectionRow(
                        bug.id(), PlantedCore.loader(cores.get(bug.id())), bug.isUnsafe(), DetectionRow.RUNS);
                row.put(Detector.SPEC, spec(mutants.get(bug.id())));
                // The core's tests, which run at the same time, are one more.
                int others = WRITES ? Integer.MAX_VALUE : requiredDetectors(bug) - 1;
                rows.put(bug.id(), pool.submit(() -> row.runUntilFoundBy(others)));
            }
            Map<String, Detection> tests = new HashMap<>(first.get());
            tests.putAll(second.get());
            assertFalse(
                    tests.get("correct").found(),
                    () -> "the correct core fails " + tests.get("correct").how());
            Map<String, DetectionRow> matrix = new LinkedHashMap<>();
            for (Bug bug : bugs) {
                DetectionRow row = rows.get(bug.id()).get();
                row.put(Detector.TESTS, tests.get(bug.id()));
                matrix.put(bug.id(), row.runUntilFoundBy(requiredDetectors(bug)));
            }
            return matrix;
        } finally {
            pool.shutdownNow();
            other.shutdownNow();
        }
    }

    /** The result of the model checker, according to the mutants of the spec, which have their own test. */
    private static Detection spec(SpecMutant mutant) {
        return new Detection(mutant != null, 0, 0, 0, mutant == null ? "" : mutant.property());
    }

    /** The length of the first minimized schedule; empty if there is none. */
    private static Optional<Integer> shortest(DetectionRow row) {
        return Stream.of(Detector.PROPERTIES, Detector.REPLAY)
                .map(row::get)
                .filter(found -> found != null && found.decisions() > 0)
                .map(Detection::decisions)
                .findFirst();
    }

    private static String table(List<Bug> bugs, Map<String, DetectionRow> matrix, double seconds, int median) {
        StringBuilder text = new StringBuilder("| bug | breaks |");
        for (Detector detector : Detector.values()) {
            text.append(' ').append(detector.label()).append(" |");
        }
        text.append("\n| --- | --- |")
                .append(" --- |".repeat(Detector.values().length))
                .append('\n');
        for (Bug bug : bugs) {
            text.append("| ")
                    .append(bug.id())
                    .append(" | ")
                    .append(bug.breaks())
                    .append(" |");
            for (Detector detector : Detector.values()) {
                Detection found = matrix.get(bug.id()).get(detector);
                text.append(' ').append(found == null ? "" : found.cell()).append(" |");
            }
            text.append('\n');
        }
        text.append("| found, of ").append(bugs.size()).append(" | |");
        for (Detector detector : Detector.values()) {
            text.append(' ')
                    .append(matrix.values().stream()
                            .filter(row -> row.get(detector) != null
                                    && row.get(detector).found())
                            .count())
                    .append(" |");
        }
        text.append(String.format(
                Locale.ROOT,
                "%n%n%sMade in %.0f s on %d processors.%n",
                WRITES ? "Median length of the minimised schedules: " + median + " decisions. " : "",
                seconds,
                Runtime.getRuntime().availableProcessors()));
        return text.toString();
    }
}
