package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.port.PortProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long") // starts a JVM for each node
class PortCommandTest {
    /** Tests the core as separate processes, which other tests run in one process. */
    @Test
    void javaCoreConformsAsPort() throws InterruptedException {
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "port");
        ConformOptions defaults = ConformOptions.DEFAULT;
        ConformOptions options = defaults.withNodes(3)
                .withRuns(5, defaults.steps())
                .withPatience(Duration.ofSeconds(30), defaults.shrinking())
                .withWorkers(2);
        ConformReport report = new Conformance(() -> PortProcess.start(command), options).check(totals -> {});
        assertEquals(ConformReport.Verdict.CONFORMS, report.verdict(), report.toString());
        assertTrue(report.details().stream().noneMatch(line -> line.contains("does not report")), report.toString());
    }
}
