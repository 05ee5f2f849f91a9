package dev.checkedraft.safety;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.schedule.Setup;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the timer checker detects elections and heartbeats at the wrong time. */
class TimerCheckerTest {
    private static final Setup SETUP = Setup.of(3, 5);
    private static final Ready NOTHING = new Ready(null, null, null, List.of(), 1, List.of());

    private final TimerChecker checker = new TimerChecker(SETUP);
    private final RaftNode node = RaftNode.restart(SETUP.config(1), DurableState.INITIAL);

    private int timeout() {
        return SETUP.config(1).electionTimeout(node.currentTerm());
    }

    private Ready tick() {
        boolean led = node.isLeader();
        long term = node.currentTerm();
        Ready ready = node.tick();
        checker.ticked(1, 1, led, term, node, ready);
        return ready;
    }

    private void ticks(int count) {
        for (int k = 0; k < count; k++) {
            tick();
        }
    }

    private void receive(Message message) {
        boolean led = node.isLeader();
        checker.handled(1, 1, message, led, node, node.step(message));
    }

    private Property fails(Ready ready) {
        return assertThrows(
                        SafetyViolation.class,
                        () -> checker.ticked(1, 1, node.isLeader(), node.currentTerm(), node, ready))
                .property();
    }

    private static Ready ready(Action action) {
        return new Ready(action, null, null, List.of(), 1, List.of());
    }

    @Test
    void acceptsCore() {
        ticks(200);
        assertEquals("Candidate", node.role());
        receive(new AppendEntries(node.currentTerm(), "n2", "n1", 0, 0, List.of(), 0));
        ticks(timeout() - 1);
        receive(new RequestVote(node.currentTerm() + 1, "n3", "n1", 0, 0));
        ticks(timeout());
        assertEquals("Candidate", node.role());
    }

    @Test
    void detectsEarlyElection() {
        ticks(timeout() - 2);
        assertEquals(Property.ELECTION_IN_TIME, fails(ready(Action.START_ELECTION)));
    }

    @Test
    void detectsLateElection() {
        ticks(timeout() - 1);
        assertEquals(Property.ELECTION_IN_TIME, fails(NOTHING));
    }

    /** A core that does not reset its timer when it grants a vote. */
    @Test
    void detectsTimerNotResetByVote() {
        ticks(3);
        receive(new RequestVote(1, "n2", "n1", 0, 0));
        ticks(timeout() - 3 - 1);
        assertEquals(Property.ELECTION_IN_TIME, fails(ready(Action.START_ELECTION)));
    }

    /** A core that resets its timer when it refuses a vote or receives a stale message. */
    @Test
    void detectsTimerResetByStaleMessage() {
        receive(new AppendEntries(5, "n2", "n1", 0, 0, List.of(new Entry(5, "x")), 0));
        ticks(6);
        receive(new AppendEntries(4, "n3", "n1", 0, 0, List.of(), 0));
        receive(new RequestVote(5, "n3", "n1", 0, 0));
        ticks(timeout() - 6 - 1);
        assertEquals(Property.ELECTION_IN_TIME, fails(NOTHING));
    }

    @Test
    void detectsWrongHeartbeats() {
        node.startElection();
        receive(new Message.RequestVoteResponse(1, "n2", "n1", true));
        assertEquals("Leader", node.role());
        ticks(2);
        assertEquals(Property.HEARTBEAT_IN_TIME, fails(NOTHING));
        Ready toAll = node.tick();
        assertEquals(2, toAll.messages().size());
        TimerChecker other = new TimerChecker(SETUP);
        List<Message> empty = List.of(
                new AppendEntries(1, "n1", "n2", 0, 0, List.of(), 0),
                new AppendEntries(1, "n1", "n3", 0, 0, List.of(), 0));
        Ready early = new Ready(null, null, null, empty, 1, List.of());
        assertThrows(SafetyViolation.class, () -> other.ticked(1, 1, true, 1, node, early));
        // New entries may be sent with any tick.
        new TimerChecker(SETUP).ticked(1, 1, true, 1, node, toAll);
        Ready toOne = new Ready(null, null, null, toAll.messages().subList(0, 1), 1, List.of());
        other.ticked(1, 1, true, 1, node, NOTHING);
        assertThrows(SafetyViolation.class, () -> other.ticked(1, 1, true, 1, node, toOne));
    }

    /** A core whose new leader waits for the heartbeat interval: others may start an election meanwhile. */
    @Test
    void detectsNewLeaderWithoutHeartbeat() {
        node.startElection();
        Message vote = new Message.RequestVoteResponse(1, "n2", "n1", true);
        node.step(vote);
        SafetyViolation e =
                assertThrows(SafetyViolation.class, () -> checker.handled(1, 1, vote, false, node, NOTHING));
        assertEquals(Property.HEARTBEAT_IN_TIME, e.property());
        assertEquals("n1 became leader and sent AppendEntries to [], expected [n2, n3]", e.what());
    }

    /** A core that ignores stale requests: their sender would not learn of the newer term. */
    @Test
    void detectsUnansweredRequest() {
        receive(new AppendEntries(5, "n2", "n1", 0, 0, List.of(), 0));
        for (Message late :
                List.of(new AppendEntries(4, "n3", "n1", 0, 0, List.of(), 0), new RequestVote(4, "n3", "n1", 0, 0))) {
            receive(late);
            SafetyViolation e =
                    assertThrows(SafetyViolation.class, () -> checker.handled(1, 1, late, false, node, NOTHING));
            assertEquals(Property.ANSWERED, e.property());
            assertEquals("n1 did not answer the " + late.type() + " of n3 in term 4", e.what());
        }
    }

    /**
     * Two nodes with equal timeouts in most terms, and one with few distinct timeouts. If a node waits twice in a term,
     * because a crash undid its election, only the later timeout counts.
     */
    @Test
    void detectsEqualTimeouts() {
        ObservedTimeouts alike = new ObservedTimeouts(2);
        ObservedTimeouts constant = new ObservedTimeouts(2);
        ObservedTimeouts different = new ObservedTimeouts(2);
        for (int term = 1; term < ObservedTimeouts.MIN_SAMPLES; term++) {
            assertNull(alike.add(1, term, 10 + term % 11));
            assertNull(alike.add(2, term, 9));
            assertNull(alike.add(2, term, 10 + term % 11));
            assertNull(constant.add(1, term, 50 + term));
            assertNull(constant.add(1, term, 10 + term % 4));
            assertNull(different.add(1, term, 10 + term % 11));
            assertNull(different.add(2, term, 10 + term % 11));
            assertNull(different.add(2, term, 10 + term * 3 % 11));
        }
        int last = ObservedTimeouts.MIN_SAMPLES;
        assertNull(alike.add(1, last, 10));
        assertEquals("as long as node 1 in 29 of 30 terms", alike.add(2, last, 11));
        assertEquals("only a few distinct election timeouts in 30 terms: [10, 11, 12, 13]", constant.add(1, last, 10));
        assertNull(different.add(1, last, 10));
        assertNull(different.add(2, last, 11));
    }
}
