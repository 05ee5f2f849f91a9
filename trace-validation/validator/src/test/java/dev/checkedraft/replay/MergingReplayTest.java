package dev.checkedraft.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.MergingReplay.Readiness;
import dev.checkedraft.replay.safety.EditedProperties;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks backtracking to a mark, which merging does when several orders are possible. */
class MergingReplayTest {
    private static final TraceLocation WHERE = new TraceLocation("trace", 2);

    /** Otherwise the next alternative could handle messages that only the previous one sent. */
    @Test
    void backtrackingRemovesMessagesSentAfterMark() {
        TraceHeader header = new TraceHeader(TestRuns.header(3).servers(), Set.of(), Map.of());
        SpecEvaluator spec = SpecEvaluator.of(header.servers());
        MergingReplay replay = MergingReplay.fromStart(new Replay(
                header,
                ValidatorOptions.DEFAULT,
                spec,
                EditedProperties.of(spec),
                Replay.LIKELY,
                new WorkBudget(ValidatorOptions.DEFAULT, 3)));
        EventValues election = new EventValues(
                new TraceEvent(Action.START_ELECTION, "n1", null, null, null, Map.of()), spec.cluster());
        Map<String, Object> request =
                Map.of("term", 1L, "from", "n1", "to", "n2", "lastLogIndex", 0L, "lastLogTerm", 0L);
        EventValues vote = new EventValues(
                new TraceEvent(Action.HANDLE_REQUEST_VOTE, "n2", request, null, null, Map.of()), spec.cluster());

        MergingReplay.Mark mark = replay.mark();
        assertEquals(Readiness.WAITING, replay.readiness(vote, 0));
        assertTrue(replay.tryEvent(election, WHERE, 0));
        assertEquals(Readiness.READY, replay.readiness(vote, 0));
        replay.backtrackTo(mark);
        assertEquals(Readiness.WAITING, replay.readiness(vote, 0));
    }

    /** Otherwise the next alternative would take the leader, whose role the header omits, for a follower. */
    @Test
    void backtrackingRestoresAssumptions() {
        TraceHeader header = new TraceHeader(
                TraceHeader.ANY_RAFT,
                TestRuns.header(3).servers(),
                Set.of(),
                Map.of(),
                Set.of(),
                null,
                Map.of("n1", Map.of("currentTerm", 1L, "votedFor", Optional.of("n1"))));
        SpecEvaluator spec = SpecEvaluator.of(header);
        MergingReplay replay = MergingReplay.fromStart(new Replay(
                header,
                ValidatorOptions.DEFAULT,
                spec,
                EditedProperties.of(spec),
                Replay.LIKELY,
                new WorkBudget(ValidatorOptions.DEFAULT, 3)));
        EventValues proposal =
                new EventValues(new TraceEvent(Action.PROPOSE, "n1", null, null, "v", Map.of()), spec.cluster());

        MergingReplay.Mark mark = replay.mark();
        assertTrue(replay.tryEvent(proposal, WHERE, 0));
        replay.backtrackTo(mark);
        assertTrue(replay.tryEvent(proposal, WHERE, 0));
    }
}
