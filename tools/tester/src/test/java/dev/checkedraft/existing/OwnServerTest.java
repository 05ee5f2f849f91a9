package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests this project's server as an existing implementation. */
class OwnServerTest {
    @Test
    void conformsWithAllFeatures() {
        assertConforms(15);
    }

    @Tag("long") // about a minute
    @Test
    void conformsInManyRuns() {
        assertConforms(300);
    }

    private static void assertConforms(int runs) {
        ConformOptions options = ConformOptions.DEFAULT.withSeed(1).withRuns(runs, 200);
        ConformReport report = Conformance.drive(OwnServer::new, options).mustConform();
        List<String> lines = report.lines();
        for (String feature : new OwnServer().abilities()) {
            assertTrue(lines.stream().anyMatch(line -> line.contains(" " + feature + " in ")), feature + ": " + lines);
        }
        assertTrue(report.totals().allEvents() > 100L * runs, lines::toString);
    }
}
