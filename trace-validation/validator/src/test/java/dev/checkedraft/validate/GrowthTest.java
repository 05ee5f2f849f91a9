package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.checkedraft.core.Action;
import dev.checkedraft.replay.TraceText;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.FaultProfile;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Checks that the work for an event does not grow with the trace, in the cases where that could easily happen.
 * Allocated memory stands for the work, because times on a shared machine are unreliable.
 */
@Tag("long") // traces must be long for it to show
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GrowthTest {
    private static final int SHORT = 8_000;
    private static final int LONG = 4 * SHORT;

    /** The maximum ratio of the memory per event in the long trace to that in the short one. */
    private static final double MAX_RATIO = 1.3;

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final Setup setup = Setup.of(3, 1);
    private final TraceHeader header = setup.traceHeader(Map.of());
    private final List<TraceEvent> events = new ArrayList<>();

    private interface Validation {
        void run(int size) throws IOException;
    }

    @BeforeAll
    void createTrace() {
        new Plan(setup, FaultProfile.steady(0.05, 0.02, 0.001, 0), 1, 3 * LONG).run(events::add);
        assertTrue(events.size() > LONG, events.size() + " events");
    }

    /** After a divergence, the earlier messages are kept without copying them. */
    @Test
    void resumingAfterDivergencesDoesNotGrow() throws IOException {
        List<TraceEvent> wrong = new ArrayList<>();
        for (TraceEvent event : events) {
            wrong.add(wrong.size() % 500 == 0 ? withWrongMatch(event) : event);
        }
        assertNoGrowth(LONG, size -> {
            TraceValidator validator = TraceValidator.open(header, ValidatorOptions.DEFAULT.anyRaft(), "trace");
            int divergences = 0;
            for (TraceEvent event : wrong.subList(0, size)) {
                boolean isExplained = validator.feed(event);
                while (!isExplained) {
                    assertTrue(validator.verdict() instanceof Verdict.Diverged, validator.verdict()::toString);
                    divergences++;
                    isExplained = validator.goOn();
                }
            }
            assertTrue(divergences >= size / 1000, divergences + " divergences");
        });
    }

    private static TraceEvent withWrongMatch(TraceEvent event) {
        Map<String, Object> state = new HashMap<>(event.state());
        state.put("currentTerm", 1_000_000L);
        return new TraceEvent(
                event.action(), event.node(), event.msg(), event.sent(), event.value(), state, event.unknown());
    }

    /** Logs of past leaders are kept for unlogged sends, but not measured again after each event. */
    @Test
    void omittedSendsDoNotGrow() throws IOException {
        TraceHeader omitting =
                new TraceHeader(header.servers(), header.observes(), Map.of(), Set.of("SendAppendEntries"));
        List<TraceEvent> withoutSends = events.stream()
                .filter(event -> event.action().raft() != Action.SEND_APPEND_ENTRIES)
                .toList();
        ValidatorOptions little = new ValidatorOptions(10_000, 1_000_000, 8 << 20).anyRaft();
        assertNoGrowth(Math.min(LONG, withoutSends.size()), size -> {
            TraceValidator validator = TraceValidator.open(omitting, little, "trace");
            withoutSends.subList(0, size).forEach(validator::feed);
            assertEquals(Verdict.Accepted.class, validator.verdict().getClass(), validator.verdict()::toString);
        });
    }

    /** A merge looks at a waiting request after each of its sender's events, but does not list its entries each time. */
    @Test
    void waitingForLargeRequestDoesNotGrow() throws IOException {
        String start = "'version':2,'servers':['a','b','c'],'observes':[],'initial':{"
                + "'a':{'currentTerm':1,'votedFor':'a','role':'Leader','log':{'length':1,'lastTerm':1}},"
                + "'b':{'currentTerm':1,'log':{'length':1,'lastTerm':1}}}";
        assertNoGrowth(LONG, size -> {
            String request = "'term':1,'prevLogIndex':1,'prevLogTerm':1,'leaderCommit':0,"
                    + "'entries':{'length':%d,'lastTerm':1}".formatted(size);
            String proposal = "{'event':'Propose','node':'a','value':'v'}\n";
            TraceText leader = TraceText.of(start)
                    .event("Propose", "a", "'value':'v'")
                    .with(proposal, proposal.repeat(size))
                    .event("SendAppendEntries", "a", "'msg':{'to':'b'," + request + "}");
            TraceText follower =
                    TraceText.of(start).event("HandleAppendEntries", "b", "'msg':{'from':'a'," + request + "}");
            try (TraceReader first = follower.open();
                    TraceReader second = leader.open()) {
                Verdict verdict = Merger.validate(List.of(first, second), ValidatorOptions.DEFAULT.anyRaft());
                assertEquals(Verdict.Accepted.class, verdict.getClass(), verdict::toString);
            }
        });
    }

    /** @param longest the number of events in the long run */
    private void assertNoGrowth(int longest, Validation validation) throws IOException {
        // The first run also loads classes.
        validation.run(SHORT / 2);
        long before = threads.getCurrentThreadAllocatedBytes();
        validation.run(SHORT);
        long between = threads.getCurrentThreadAllocatedBytes();
        validation.run(longest);
        double longer = threads.getCurrentThreadAllocatedBytes() - between;
        double growth = longer / longest / ((between - before) / (double) SHORT);
        assertTrue(growth < MAX_RATIO, "an event takes " + growth + " times as much in the long trace");
    }
}
