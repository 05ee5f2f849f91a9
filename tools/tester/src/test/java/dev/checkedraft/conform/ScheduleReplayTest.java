package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.checkedraft.core.Config;
import dev.checkedraft.existing.Deeds;
import dev.checkedraft.existing.ExistingAdapter;
import dev.checkedraft.existing.RaftServer;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.StateFields;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** Tests how often a schedule is replayed with an existing implementation that makes random choices. */
class ScheduleReplayTest {
    private int ticks = 0;

    /** @param stateIn the server's state after the only tick, by the number of the replay */
    private ScheduleReplay replay(IntFunction<StateFields> stateIn) throws InterruptedException {
        return replay(stateIn, "");
    }

    private ScheduleReplay replay(IntFunction<StateFields> stateIn, String more) throws InterruptedException {
        ExistingAdapter adapter = ExistingAdapter.of(() -> new RaftServer() {
            private StateFields state = StateFields.initial();

            @Override
            public void start(Config config, List<String> with, List<?> disk, Deeds effects) {}

            @Override
            public void tick() {
                state = stateIn.apply(++ticks);
            }

            @Override
            public void receive(Object message) {}

            @Override
            public void propose(String value) {}

            @Override
            public StateFields state() {
                return state;
            }
        });
        try (TestCluster cluster = TestCluster.of(adapter, null, ConformOptions.DEFAULT)) {
            ScheduleReplay replay = new ScheduleReplay(Schedule.parse("nodes 2\ntick n1\n" + more), true, cluster);
            replay.repeat(cluster);
            return replay;
        }
    }

    private static StateFields inTerm(int term) {
        return StateFields.initial().currentTerm(term);
    }

    @Test
    void deviationDoesNotExcuseADecisionWithoutEffect() throws InterruptedException {
        ScheduleReplay replay = replay(number -> inTerm(1).commitIndex(1), "deliver n2 n1\n");
        assertNotNull(replay.result().failure());
        assertNotNull(replay.incomplete());
    }

    @Test
    void crashThatOnlyAPortCanHaveIsNotSkippedInSilence() throws InterruptedException {
        assertNull(replay(number -> inTerm(1)).incomplete());
        assertNotNull(replay(number -> inTerm(1), "propose n1 x crash-after-sending 1\n")
                .incomplete());
    }

    @Test
    void stopsEarlyIfAllTracesAreEqual() throws InterruptedException {
        ScheduleReplay replay = replay(number -> inTerm(1));
        assertNull(replay.result().failure());
        assertEquals(List.of(), replay.notes());
        assertEquals(6, ticks);
    }

    @Test
    void findsRareFailureIfTracesDiffer() throws InterruptedException {
        ScheduleReplay replay = replay(number -> inTerm(1 + number % 2).commitIndex(number == 30 ? 1 : 0));
        assertNotNull(replay.result().failure());
        assertEquals(
                List.of("The implementation is nondeterministic: the schedule failed only in replay 30."),
                replay.notes());
    }

    @Test
    void saysThatTracesDifferIfNoneFails() throws InterruptedException {
        ScheduleReplay replay = replay(number -> inTerm(1 + number % 2));
        assertNull(replay.result().failure());
        assertEquals(
                List.of("The implementation is nondeterministic: 50 replays gave 2 different traces, and"
                        + " none failed."),
                replay.notes());
    }
}
