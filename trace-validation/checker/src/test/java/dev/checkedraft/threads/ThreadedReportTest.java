package dev.checkedraft.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.explain.Finding;
import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ThreadedReportTest {
    private static final Finding KNOWN =
            new Finding("Restart: commitIndex", 1, "trace:2", "commitIndex: spec 0, trace 1", false, null);

    private static ThreadedReport report(List<String> wrong, TraceEvent... events) {
        TraceHeader header = new TraceHeader(List.of("n1", "n2", "n3"), Set.of(), Map.of());
        Verdict verdict = new Verdict.Accepted(Evidence.NONE);
        return new ThreadedReport(List.of(), 1, 0, List.of(), wrong, verdict, List.of(KNOWN), header, List.of(events));
    }

    private static TraceEvent leads(String server) {
        return new TraceEvent(TraceAction.LEAD, server, null, null, null, Map.of("currentTerm", 1L, "role", "Leader"));
    }

    @Test
    void knownDivergenceDoesNotAcceptALostWrite() {
        List<String> lost = List.of("n1 has lost writes that were acknowledged: v1");
        assertEquals(lost, report(lost).failures(KNOWN.name()::equals));
    }

    @Test
    void knownDivergenceDoesNotAcceptABrokenRule() {
        assertEquals(
                List.of("unsafe: trace-0:3: n2 acts as leader of term 1, as n1 did"),
                report(List.of(), leads("n1"), leads("n2")).failures(KNOWN.name()::equals));
    }
}
