package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.checkedraft.conform.ConformReport.Verdict;
import dev.checkedraft.conform.PortingKit.Bug;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The schedule that conform saves for a bug of the Python port is a regression test for that bug. */
@Tag("planted") // a search for each bug
class SavedFailuresTest {
    private static final PortingKit.Language PYTHON = PortingKit.Language.PYTHON;

    @TempDir
    Path folder;

    @TestFactory
    Stream<DynamicTest> failsWithTheBugAndPassesWithoutIt() throws IOException, ProtocolException {
        assumeTrue(PYTHON.isHere(), "no interpreter here");
        Interpreter interpreter = new Interpreter(PYTHON);
        return PortingKit.bugs(PYTHON).stream()
                .filter(bug -> bug.id().matches(System.getProperty("raft.bugs", ".*")))
                .filter(bug -> !SavedPortBugsTest.WITHOUT_SCHEDULE.contains(bug.id()))
                .map(bug -> dynamicTest(bug.id(), () -> check(bug, interpreter)))
                .onClose(interpreter::close);
    }

    private void check(Bug bug, Interpreter interpreter) throws IOException, InterruptedException {
        Path broken = PortingKit.broken(PYTHON, bug, folder);
        ConformOptions options = ConformOptions.DEFAULT
                .withWorkers(1)
                .withPatience(PortingKit.PATIENCE, Duration.ofSeconds(bug.with().isEmpty() ? 1 : 5))
                .withExtras(bug.with());
        ConformReport found = new Conformance(() -> interpreter.launch(broken), options).check(totals -> {});
        Schedule saved = Schedule.parse(found.replayable().text());
        ConformReport with = new Conformance(() -> interpreter.launch(broken), options).replay(saved);
        assertEquals(Verdict.DOES_NOT_CONFORM, with.verdict(), () -> bug + ": " + found.text() + "\n" + saved);
        ConformReport without = new Conformance(() -> interpreter.launch(bug.port(PYTHON)), options).replay(saved);
        assertEquals(
                Verdict.CONFORMS,
                without.verdict(),
                () -> bug + ": " + without.text() + "\n" + found.text() + "\n" + saved);
    }
}
