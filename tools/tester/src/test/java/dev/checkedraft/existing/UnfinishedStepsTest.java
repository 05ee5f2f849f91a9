package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests servers that answer in the middle of a step, because they wait for their disk. */
class UnfinishedStepsTest {
    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT
            .withNodes(3)
            .withRuns(40, 200)
            .withPatience(Duration.ofSeconds(30), Duration.ofMillis(100));

    @Test
    void serverMayWaitAfterEachWrite() {
        Conformance.drive(() -> new BlockingServer(false), OPTIONS).mustConform();
    }

    @Test
    void serverMustWaitForItsLastWrite() {
        ConformReport report = Conformance.drive(() -> new BlockingServer(true), OPTIONS);
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict(), report::toString);
        assertTrue(report.lines().toString().contains(" Restart: "), report::toString);
    }
}
