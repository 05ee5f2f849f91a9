package dev.checkedraft.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.explain.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

class ThreadedReportTest {
    @Test
    @SuppressWarnings("nullness:argument") // a report with findings reads neither its verdict nor its header
    void knownDivergenceDoesNotAcceptALostWrite() {
        List<String> lost = List.of("n1 has lost writes that were acknowledged: v1");
        Finding known = new Finding("Restart: commitIndex", 1, "trace:2", "commitIndex: spec 0, trace 1", false, null);
        ThreadedReport report =
                new ThreadedReport(List.of(), 1, 0, List.of(), lost, null, List.of(known), null, List.of());
        assertEquals(lost, report.failures(known.name()::equals));
    }
}
