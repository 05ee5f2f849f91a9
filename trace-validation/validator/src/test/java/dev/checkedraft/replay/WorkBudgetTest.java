package dev.checkedraft.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.Verdict.Undecided.Cause;
import dev.checkedraft.replay.safety.EditedProperties;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that a replay stops when its budget is spent, and that only progress refills the budget. */
class WorkBudgetTest {
    private static final ValidatorOptions OPTIONS = ValidatorOptions.DEFAULT.anyRaft();

    private static WorkBudget withLeft(long work) {
        WorkBudget budget = new WorkBudget(OPTIONS, 3);
        budget.spend(budget.left() - work);
        return budget;
    }

    private static Verdict replay(TraceStyle style, int likely, WorkBudget budget) {
        TraceHeader header = style.header(TestRuns.header(3));
        SpecEvaluator spec = SpecEvaluator.of(header.servers());
        Replay replay = new Replay(header, OPTIONS, spec, EditedProperties.of(spec), likely, budget);
        List<TraceEvent> events = style.events(TestRuns.events(1, 3, 300));
        for (int k = 0; k < events.size(); k++) {
            replay.feed(new EventValues(events.get(k), spec.cluster()), new TraceLocation("t", k + 2));
        }
        return replay.verdict();
    }

    @Test
    void exhaustiveReplayStopsWithinAnEvent() {
        WorkBudget budget = withLeft(50_000);
        Verdict.Undecided verdict =
                assertInstanceOf(Verdict.Undecided.class, replay(TraceStyle.ROLES, Replay.ALL, budget));
        assertEquals(Cause.LIMIT, verdict.cause());
        assertTrue(
                verdict.limit().startsWith(WorkBudget.SPENT + "; to decide, the trace must report"), verdict.limit());
        assertTrue(budget.left() > -2_000, budget.left() + " left");
    }

    @Test
    void completeTraceLivesOnTheRefills() {
        assertInstanceOf(Verdict.Accepted.class, replay(TraceStyle.ALL_MESSAGES, Replay.LIKELY, withLeft(500)));
    }

    @Test
    void repeatedEventsRefillNothing() {
        WorkBudget budget = withLeft(500);
        replay(TraceStyle.ALL_MESSAGES, Replay.LIKELY, budget);
        long left = budget.left();
        replay(TraceStyle.ALL_MESSAGES, Replay.LIKELY, budget);
        assertTrue(budget.left() < left);
    }

    @Test
    void longTraceSavesNoMoreThanTheFullBudget() {
        WorkBudget budget = new WorkBudget(OPTIONS, 3);
        long full = budget.left();
        replay(TraceStyle.ALL_MESSAGES, Replay.LIKELY, budget);
        assertEquals(full, budget.left());
    }
}
