package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.port.PortProcess;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.words.CaseFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that reports distinguish mistakes injected into an adapter from bugs injected into its implementation. */
class AdapterCheckWordsTest {
    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT
            .withPatience(PortingKit.PATIENCE, Duration.ZERO)
            .withRuns(40, 100)
            .withNodes(3)
            .withWorkers(1);

    @TempDir
    Path folder;

    static List<String> titles() throws IOException {
        return CaseFile.ofTester("adapters").titles();
    }

    @Test
    void lossWithoutSyncKeepsItsGrade() throws IOException, InterruptedException {
        assertEquals(Grade.LOSES_DATA, check("no sync").grade());
    }

    @ParameterizedTest
    @MethodSource("titles")
    @Tag("planted") // a test for each mistake, and some stall
    void blamesTheAdapterOnlyForItsMistakes(String title) throws IOException, InterruptedException {
        check(title);
    }

    /** The only run is too short for a crash. */
    @Test
    void shortTestDoesNotPassWithAnAdapterThatIgnoresItsDisk() throws IOException, InterruptedException {
        ConformReport report = report("the disk is ignored", OPTIONS.withRuns(1, 1));
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict(), report::text);
        assertEquals(0, report.run());
        assertTrue(report.text().contains("check the adapter"), report::text);
    }

    @Test
    @Tag("long") // every recovery runs to its limit
    void testThatAcceptsStallsMentionsAnAdapterThatAppliesNothing() throws IOException, InterruptedException {
        ConformReport report = report("no apply", OPTIONS.withRuns(1, 20).withFailOn(Grade.UNSAFE));
        assertTrue(report.details().toString().contains("check the adapter"), report.lines()::toString);
    }

    @Test
    void testThatGoesOnDoubtsTheAdapterBeforeItsLastRun() throws IOException, InterruptedException {
        Conformance test =
                test("no apply", OPTIONS.withRuns(2, 20).withKnown(Set.of()).withFailOn(Grade.UNSAFE));
        List<String> events = new ArrayList<>();
        test.listen(events::add);
        ConformReport report = test.check(totals -> events.add("run"));
        assertTrue(report.details().toString().contains("check the adapter"), report.lines()::toString);
        assertTrue(events.get(1).startsWith("first finding: stalls"), events::toString);
        assertTrue(events.get(2).startsWith("check the adapter"), events::toString);
    }

    private ConformReport report(String title, ConformOptions options) throws IOException, InterruptedException {
        return test(title, options).check(totals -> {});
    }

    private Conformance test(String title, ConformOptions options) throws IOException {
        assumeTrue(PortingKit.hasPython(), "python3 is not installed");
        CaseFile cases = CaseFile.ofTester("adapters");
        boolean isOfRaft = title.startsWith("the Raft");
        for (String name : List.of("raft.py", "smallest.py")) {
            String text = Files.readString(PortingKit.PYTHON_PORT.resolveSibling(name));
            for (String edit : name.equals("raft.py") == isOfRaft ? cases.input(title) : List.<String>of()) {
                String[] parts = edit.split(" => ", 2);
                assertTrue(text.contains(parts[0]), edit);
                text = text.replace(parts[0], parts[1].replace("\\n", "\n"));
            }
            Files.writeString(folder.resolve(name), text);
        }
        List<String> command =
                List.of(PortingKit.PYTHON, folder.resolve("smallest.py").toString());
        return new Conformance(() -> PortProcess.start(command), options);
    }

    private ConformReport check(String title) throws IOException, InterruptedException {
        boolean isOfRaft = title.startsWith("the Raft");
        ConformReport report = report(title, OPTIONS);
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict(), report::text);
        assertEquals(!isOfRaft, report.text().contains("check the adapter"), report::text);
        // Which run has the finding depends on the search, so only what the check itself says is compared.
        String headline = report.grade() == null ? "" : report.text() + "\n";
        CaseFile.ofTester("adapters")
                .assertOutput(title, isOfRaft ? "" : headline + report.details().get(0));
        return report;
    }
}
