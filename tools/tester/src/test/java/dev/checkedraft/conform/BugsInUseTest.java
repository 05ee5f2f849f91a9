package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.conform.ConformReport.Verdict;
import dev.checkedraft.port.ProtocolException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a default {@code conform} test finds real-world bugs that are injected into the Python port. */
@Tag("planted") // a process for each bug
class BugsInUseTest {
    @TempDir
    Path folder;

    static List<PortingKit.Bug> bugs() throws IOException, ProtocolException {
        return PortingKit.bugs(PortingKit.BUGS_IN_USE);
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void areFoundByDefaultRuns(PortingKit.Bug bug) throws IOException, InterruptedException {
        PortingKit.Language python = PortingKit.Language.PYTHON;
        assumeTrue(python.isHere(), "no interpreter here");
        Path port = PortingKit.broken(python, bug, folder);
        try (Interpreter interpreter = new Interpreter(python)) {
            ConformReport report = SearchBenchmark.check(interpreter, port, bug, ConformOptions.DEFAULT);
            assertEquals(Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        }
    }
}
