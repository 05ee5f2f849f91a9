package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.conform.generate.RandomRun;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.PortJson;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.safety.rules.Grade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures how many safety bugs injected into the Python port get the correct grade. */
@Tag("planted") // a search for each bug
class PlantedGradesTest {
    private static final PortingKit.Language PYTHON = PortingKit.Language.PYTHON;
    /** What a test with default options spends on a search. */
    private static final int INPUTS = 300_000;

    @TempDir
    Path folder;

    @Test
    void mostBugsThatBreakSafetyAreGradedSo() throws IOException, InterruptedException, ProtocolException {
        assumeTrue(PYTHON.isHere(), "no interpreter here");
        Set<String> unsafe = breakingSafety();
        List<Grade> grades = new ArrayList<>();
        try (Interpreter interpreter = new Interpreter(PYTHON)) {
            for (PortingKit.Bug bug : PortingKit.bugs(PYTHON)) {
                if (unsafe.contains(bug.id()) && bug.id().matches(System.getProperty("raft.bugs", ".*"))) {
                    Path port = PortingKit.broken(PYTHON, bug, folder);
                    try (TestCluster cluster = PortingKit.cluster(() -> interpreter.launch(port), bug.with())) {
                        grades.add(grade(cluster, bug));
                    }
                }
            }
        }
        long atLeastUnsafe =
                grades.stream().filter(grade -> grade.isAtLeast(Grade.UNSAFE)).count();
        long losses = grades.stream().filter(Grade.LOSES_DATA::equals).count();
        String shares = "of " + grades.size() + " bugs, " + atLeastUnsafe + " are unsafe or worse, and " + losses
                + " lose data";
        System.out.println(shares);
        assertTrue(atLeastUnsafe >= 0.9 * grades.size() && losses >= 0.75 * grades.size(), shares);
    }

    /** The bugs that break Election Safety, Leader Completeness, Log Matching or State Machine Safety. */
    static Set<String> breakingSafety() throws IOException, ProtocolException {
        Set<String> ids = new HashSet<>();
        for (Object each : (List<?>) PortJson.read(Files.readString(PYTHON.folder.resolve("broken.json")))) {
            JsonFields bug = JsonFields.of(each, "bug");
            if (bug.string("breaks").matches("(ES|LC|LM|SMS)\\b.*")) {
                ids.add(bug.string("id"));
            }
        }
        return ids;
    }

    /** Runs a test without shrinking or follow-up scenarios. */
    private static Grade grade(TestCluster cluster, PortingKit.Bug bug) throws InterruptedException {
        ConformOptions options = ConformOptions.DEFAULT.withExtras(bug.with());
        for (int run = 1; run <= options.runs(); run++) {
            RunResult result = new RunPlanner(cluster).run(new RandomRun(options.forGenerators(), run));
            Failure failure = result.failure();
            if (failure != null && failure.grade() != null) {
                ViolationSearch search = new ViolationSearch(cluster, line -> {});
                result.findings().all().forEach(finding -> search.addPrefix(result, finding));
                RunResult worse = search.search(failure.grade(), Grade.LOSES_DATA, INPUTS);
                Failure worst = worse == null ? failure : worse.failure();
                System.out.printf(
                        "%s: found in run %d; after a search of %d runs, %s%n",
                        bug, run, search.runs(), worst.grade().label());
                return worst.grade();
            }
        }
        throw new AssertionError(bug + " was not found");
    }
}
