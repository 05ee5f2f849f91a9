package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.conform.generate.RandomRun;
import dev.checkedraft.plantedbugs.GeneratedSections;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.Pipe;
import dev.checkedraft.port.PortProcess;
import dev.checkedraft.port.ProtocolException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that conform with default options finds every bug that is injected into the example ports. */
class BrokenPortsTest {
    /** Most shrunk schedules have at most this many steps. Some bugs need many ticks, or a long log. */
    private static final int LONG_SCHEDULE = 25;

    private static final int MAX_SCHEDULE = 75;

    /** Its run replicates over 64 entries one at a time, and shrinking that exceeds the default budget. */
    private static final String NOT_FULLY_SHRUNK = "narrow-index";

    @TempDir
    Path folder;

    /** A row of a file's table. */
    private record Row(String bug, String about, String run, String steps, String report) {
        static Row of(String line) {
            String[] cells = line.substring(2).split(" \\| ", -1);
            return new Row(cells[0], cells[1], cells[2], cells[3].strip(), cells[4]);
        }

        /** The first run that fails; 0 if the bug only shows in all runs together. */
        int number() {
            return run.equals("all") ? 0 : Integer.parseInt(run);
        }
    }

    private static List<Row> table() throws IOException {
        return GeneratedSections.read(PortingKit.BROKEN, "all")
                .lines()
                .skip(2)
                .map(Row::of)
                .toList();
    }

    private static Conformance conformance(Pipe.Launcher nodes, Set<Extra> with, Duration shrinking) {
        return new Conformance(
                nodes,
                ConformOptions.DEFAULT
                        .withPatience(PortingKit.PATIENCE, shrinking)
                        .withExtras(with));
    }

    /** Executes a single run of a test with default options, and returns its failure; null if there is none. */
    private static Failure failureOfRun(Pipe.Launcher nodes, Set<Extra> with, int run) throws InterruptedException {
        try (TestCluster cluster = PortingKit.cluster(nodes, with)) {
            return new RunPlanner(cluster)
                    .run(new RandomRun(ConformOptions.DEFAULT.withExtras(with).forGenerators(), run))
                    .failure();
        }
    }

    private static boolean isBug(Failure failure) {
        return failure != null && !failure.kind().isUndecided() && failure.kind() != Failure.Kind.NOT_STARTED;
    }

    /** Skips the runs before the one in the table, since runs are independent. */
    @Test
    @Tag("planted") // a process for each mistake
    void findsEveryBugPlantedInPython() throws IOException, InterruptedException, ProtocolException {
        PortingKit.Language language = PortingKit.Language.PYTHON;
        assumeTrue(language.isHere(), "no interpreter here");
        List<String> passed = new ArrayList<>();
        List<PortingKit.Bug> bugs = PortingKit.bugs(language);
        List<Row> rows = table();
        try (Interpreter interpreter = new Interpreter(language)) {
            Failure right = failureOfRun(() -> interpreter.launch(language.port), Set.of(), 1);
            assertFalse(isBug(right), String.valueOf(right));
            for (int k = 0; k < bugs.size(); k++) {
                Path port = PortingKit.broken(language, bugs.get(k), folder);
                Set<Extra> with = bugs.get(k).with();
                int run = rows.get(k).number();
                assertTrue(run <= ConformOptions.DEFAULT.runs(), rows.get(k).toString());
                if (run > 0 && isBug(failureOfRun(() -> interpreter.launch(port), with, run))) {
                    continue;
                }
                // A bug that is itself random may show in another run, and some show only in all runs together.
                ConformReport report = conformance(() -> interpreter.launch(port), with, Duration.ZERO)
                        .check(totals -> {});
                if (report.verdict() != ConformReport.Verdict.DOES_NOT_CONFORM) {
                    passed.add(bugs.get(k) + ": " + report.text());
                }
            }
        }
        assertEquals(List.of(), passed);
        assertTrue(bugs.size() >= 50, "there are only " + bugs.size());
    }

    /** The mistakes that only JavaScript invites. */
    @Test
    @Tag("planted") // a search for each mistake
    void findsEveryBugPlantedInJavaScript() throws IOException, InterruptedException, ProtocolException {
        PortingKit.Language language = PortingKit.Language.JAVASCRIPT;
        assumeTrue(language.isHere(), "no node here");
        try (Interpreter interpreter = new Interpreter(language)) {
            for (PortingKit.Bug bug : PortingKit.bugs(language)) {
                Path port = PortingKit.broken(language, bug, folder);
                ConformReport report = conformance(() -> interpreter.launch(port), bug.with(), Duration.ZERO)
                        .check(totals -> {});
                assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict(), bug + ": " + report.text());
            }
        }
    }

    /** {@code -Draft.rewrite=true} rewrites the table, which is slow. */
    @Test
    void tableListsAllBugs() throws IOException, InterruptedException, ProtocolException {
        PortingKit.Language language = PortingKit.Language.PYTHON;
        if (Boolean.getBoolean("raft.rewrite")) {
            assumeTrue(language.isHere(), "no interpreter here");
            rewrite(language);
        }
        List<Row> rows = table();
        List<PortingKit.Bug> bugs = PortingKit.bugs(language);
        assertEquals(bugs.size(), rows.size());
        int isLong = 0;
        for (int k = 0; k < rows.size(); k++) {
            Row row = rows.get(k);
            assertEquals(bugs.get(k).id(), row.bug());
            assertEquals(bugs.get(k).about(), row.about());
            int steps = row.steps().isEmpty() ? 0 : Integer.parseInt(row.steps());
            assertTrue(steps <= MAX_SCHEDULE || row.bug().equals(NOT_FULLY_SHRUNK), row.toString());
            isLong += steps > LONG_SCHEDULE ? 1 : 0;
        }
        assertTrue(isLong <= rows.size() / 8, isLong + " schedules are long");
    }

    private void rewrite(PortingKit.Language language) throws IOException, InterruptedException, ProtocolException {
        StringBuilder table =
                new StringBuilder("| mistake | | run | steps | report |\n| --- | --- | --- | --- | --- |\n");
        for (PortingKit.Bug bug : PortingKit.bugs(language)) {
            List<String> command = language.command(PortingKit.broken(language, bug, folder));
            ConformReport result = conformance(
                            () -> PortProcess.start(command), bug.with(), ConformOptions.DEFAULT.shrinking())
                    .check(totals -> {});
            // The table has the first finding, not what a search has found after it.
            List<ConformReport.Finding> findings = result.findings();
            ConformReport.Finding first = findings.isEmpty() ? null : findings.get(findings.size() - 1);
            String report = (first == null ? result.text() : first.text())
                    .replaceFirst("^(does not conform: )?([a-z ]+: )?(seed .*? nodes?, )?", "");
            int steps = (first == null ? result.schedule() : first.steps()).size();
            boolean isOneRun = result.run() > 0;
            table.append(String.format(
                    "| %s | %s | %s | %s | %s |%n",
                    bug,
                    bug.about(),
                    isOneRun ? result.run() : "all",
                    isOneRun ? steps : "",
                    report.replace("|", "\\|")));
            System.out.printf(
                    "%s: run %d, %.1f s, %d steps%n",
                    bug,
                    result.run(),
                    result.totals().seconds(),
                    result.schedule().size());
        }
        GeneratedSections.write(PortingKit.BROKEN, "all", table.toString().strip());
    }
}
