package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.examples.ClientCounts;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.safety.rules.Grade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the minimal adapter from TEST-A-RAFT.md, which wraps the Python implementation. */
class SmallestAdapterTest {
    private static final PortingKit.Language PYTHON = PortingKit.Language.PYTHON;
    private static final Path SMALLEST = PYTHON.folder.resolve("smallest.py");
    /** The default runs, but no search after them. */
    private static final ConformOptions OPTIONS =
            ConformOptions.DEFAULT.withPatience(PortingKit.PATIENCE, Duration.ZERO);

    @TempDir
    Path folder;

    @BeforeEach
    void needsPython() {
        assumeTrue(PYTHON.isHere(), "no interpreter here");
    }

    @Test
    void pageShowsTheWholeAdapter() throws IOException {
        String source = Files.readString(SMALLEST);
        String shown = "```python\n" + source.substring(source.indexOf("import json")) + "```";
        assertTrue(
                Files.readString(PortingKit.MODULE.resolveSibling("docs/TEST-A-RAFT.md"))
                        .contains(shown),
                shown);
    }

    @Test
    void correctRaftConforms() throws InterruptedException {
        ConformOptions options = OPTIONS.withRuns(6, 200).withWorkers(1);
        ClientCounts.assertChecksReplies(PortingKit.check(PortingKit.python(SMALLEST), options));
    }

    @Test
    @Tag("planted") // up to 500 runs for each bug
    void defaultRunsFindMostBugsThatBreakSafety() throws IOException, InterruptedException, ProtocolException {
        Set<String> unsafe = PlantedGradesTest.breakingSafety();
        List<String> losing = new ArrayList<>();
        int all = 0;
        try (Interpreter interpreter = new Interpreter(PYTHON)) {
            for (PortingKit.Bug bug : PortingKit.bugs(PYTHON)) {
                if (bug.with().isEmpty()
                        && unsafe.contains(bug.id())
                        && bug.id().matches(System.getProperty("raft.bugs", ".*"))) {
                    Path own = Files.createDirectory(folder.resolve(bug.id()));
                    Files.move(PortingKit.broken(PYTHON, bug, own), own.resolve("raft.py"));
                    Path adapter = Files.copy(SMALLEST, own.resolve("smallest.py"));
                    ConformReport report =
                            new Conformance(() -> interpreter.launch(adapter), OPTIONS).check(totals -> {});
                    System.out.println(bug + ": " + report.text());
                    all++;
                    if (report.grade() == Grade.LOSES_DATA) {
                        losing.add(bug.id());
                    }
                }
            }
        }
        assertTrue(all > 0 && 100 * losing.size() >= 60 * all, "of " + all + ", only " + losing);
    }
}
