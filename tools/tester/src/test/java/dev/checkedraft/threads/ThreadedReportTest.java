package dev.checkedraft.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;

import dev.checkedraft.explain.Judgement;
import dev.checkedraft.trace.NoVerdictError;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ThreadedReportTest {
    private static final TraceHeader HEADER =
            new TraceHeader(List.of("n1", "n2", "n3"), Set.of("currentTerm"), Map.of());

    private static ThreadedReport report(List<String> wrong, List<TraceEvent> events) {
        Judgement trace = ThreadedReport.judge(HEADER, events, Set.of());
        return new ThreadedReport(
                List.of(), 1, 0, List.of(), wrong, trace.verdict(), trace.divergences(), HEADER, events);
    }

    private static TraceEvent leads(String server) {
        return new TraceEvent(TraceAction.LEAD, server, null, null, null, Map.of("currentTerm", 1L, "role", "Leader"));
    }

    private static TraceEvent jumpsTo(long term) {
        return new TraceEvent(TraceAction.IGNORE, "n1", null, null, null, Map.of("currentTerm", term));
    }

    private static boolean isDivergence(String name) {
        return name.contains(": ");
    }

    @Test
    void onlyAnUndecidedRunThrowsNoVerdictError() {
        assertThrowsExactly(NoVerdictError.class, report(List.of(), List.of())::mustConform);
        assertThrowsExactly(AssertionError.class, report(List.of("n1 has lost writes"), List.of())::mustConform);
        assertThrowsExactly(AssertionError.class, report(List.of(), List.of(leads("n1"), leads("n2")))::mustConform);
    }

    @Test
    void knownDivergenceDoesNotAcceptALostWrite() {
        List<String> lost = List.of("n1 has lost writes that were acknowledged: v1");
        assertEquals(lost, report(lost, List.of(jumpsTo(2), jumpsTo(1))).failures(ThreadedReportTest::isDivergence));
    }

    @Test
    void knownDivergenceDoesNotAcceptABrokenRule() {
        assertEquals(
                List.of("unsafe: trace-0:3: n2 acts as leader of term 1, as n1 did"),
                report(List.of(), List.of(leads("n1"), leads("n2"))).failures(ThreadedReportTest::isDivergence));
    }

    @Test
    void knownDivergenceDoesNotAcceptATraceThatWasNotValidatedToItsEnd() {
        List<TraceEvent> events =
                LongStream.rangeClosed(0, 1001).mapToObj(k -> jumpsTo(2000 - k)).toList();
        assertEquals(
                List.of("trace-0:1003: undecided: more than 1000 events diverge"),
                report(List.of(), events).failures(ThreadedReportTest::isDivergence));
    }
}
