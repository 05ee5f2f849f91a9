package dev.checkedraft.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.RaftState;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Schedule;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.Shrinkable;
import org.junit.jupiter.api.Test;

/** Checks what a finished run exposes, and the schedules that continue a start. */
class SimulatedCoreTest {
    private static final String ELECTION = "timeout n1\ndeliver n1 n2\ndeliver n2 n1\n";

    private static SimulatedCore run(String schedule) {
        return SimulatedCore.run(Schedule.parse(schedule));
    }

    @Test
    void statesAreValuesAfterEachDecision() {
        SimulatedCore run = run("nodes 3\n" + ELECTION + "crash n2\npropose n3 x");
        List<Map<String, RaftState>> states = run.states();
        assertEquals(
                List.of("Follower", "Candidate", "Candidate", "Leader", "Leader", "Leader"),
                states.stream().map(state -> state.get("n1").role()).toList());
        assertEquals(Set.of("n1", "n3"), states.get(4).keySet());
        assertNotEquals(states.get(0), states.get(1));
        assertEquals(states, run.states());
        assertTrue(states.get(3).get("n1").toString().contains("role=Leader"));
        assertThrows(
                IllegalArgumentException.class, () -> states.get(3).get("n1").matchIndex("2"));
        assertEquals(List.of(new Decision.Propose(3, "x")), run.skipped());
    }

    @Test
    void serversHaveNodesAndWholeLogs() {
        SimulatedCore run = run("nodes 1\nwith snapshots\ntimeout n1\npropose n1 x\ncompact n1");
        assertEquals(2, run.nodes().get(0).snapshot().index());
        assertEquals(
                List.of(Entry.noOp(1), new Entry(1, "x")),
                run.states().get(3).get("n1").log());
    }

    @Test
    void startWithASkippedDecisionIsRejected() {
        String message = assertThrows(
                        IllegalArgumentException.class,
                        () -> Schedules.forCore(Schedule.parse("nodes 3\npropose n1 x"), 10))
                .getMessage();
        assertTrue(message.contains("\"propose n1 x\" does not apply"), message);
    }

    @Test
    void shrinkingKeepsTheStart() {
        Schedule start = Schedule.parse("nodes 3\nvoters 2\n" + ELECTION);
        Optional<Shrinkable<Schedule>> next =
                Optional.of(Schedules.forCore(start, 40).generator(1).next(new Random(1)));
        Schedule shortest = next.get().value();
        assertEquals(43, shortest.size());
        for (; next.isPresent(); next = next.get().shrink().findFirst()) {
            shortest = next.get().value();
        }
        assertEquals(start.setup(), shortest.setup());
        assertEquals(
                SimulatedCore.run(start).states(), SimulatedCore.run(shortest).states());
    }
}
