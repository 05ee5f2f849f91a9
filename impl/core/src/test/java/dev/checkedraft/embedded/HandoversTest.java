package dev.checkedraft.embedded;

import static dev.checkedraft.embedded.Lab.among;
import static dev.checkedraft.embedded.Lab.assertAnswer;
import static dev.checkedraft.embedded.Lab.assertDone;
import static dev.checkedraft.embedded.Lab.kind;
import static dev.checkedraft.embedded.Lab.names;
import static dev.checkedraft.server.Answer.Outcome.REFUSED;
import static dev.checkedraft.server.Answer.Outcome.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.server.Answer.Reason;
import dev.checkedraft.server.RaftServer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transfers of leadership, and the removal of a leader. */
@ParameterizedClass
@EnumSource
class HandoversTest {
    @Parameter
    Caller caller;

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void transferAmongFiveTakesNoTick(int lease) {
        Lab lab = new Lab(caller, "abcde", lease);
        lab.run(3);
        long transfer = lab.server("a").transferLeadership("d");
        assertEquals("d", lab.server("a").status().successor());
        long write = lab.propose("a", "x");
        lab.settle();
        assertDone(lab.answer("a", transfer));
        assertAnswer(REFUSED, Reason.TRANSFERRING, lab.answer("a", write));
        assertTrue(lab.host("d").leads());
    }

    @Test
    void transferWaitsForSuccessorsLog() {
        Lab lab = new Lab(caller, "abc");
        lab.isolate("c");
        lab.propose("a", "x");
        long transfer = lab.server("a").transferLeadership("c");
        lab.run(5);
        lab.heal();
        assertDone(lab.await("a", transfer));
        assertEquals(2, lab.server("c").status().term());
    }

    @Test
    void transferThatCannotWorkIsRefused() {
        Lab lab = new Lab(caller, "abc");
        RaftServer a = lab.server("a");
        assertDone(lab.await("a", a.transferLeadership("a")));
        assertAnswer(REFUSED, Reason.NOT_A_VOTER, lab.await("a", a.transferLeadership("z")));
        lab.host("c").crash();
        lab.propose("a", "x");
        long transfer = a.transferLeadership("c");
        lab.run(5);
        assertDone(lab.await("a", lab.propose("a", "writes go on")));
        assertEquals(6, lab.runUntil(() -> lab.answer("a", transfer) != null));
        assertAnswer(REFUSED, Reason.UNAVAILABLE, lab.answer("a", transfer));
        assertAnswer(REFUSED, Reason.UNAVAILABLE, lab.await("a", a.transferLeadership("c")));
        assertDone(lab.await("a", lab.propose("a", "y")));
    }

    @Test
    void transferEndsWhenSuccessorLosesItsVote() {
        Lab lab = new Lab(caller, "abc");
        lab.host("c").crash();
        lab.propose("a", "x");
        lab.server("a").changeVoters(names("ab"));
        assertAnswer(REFUSED, Reason.NOT_A_VOTER, lab.await("a", lab.server("a").transferLeadership("c")));
    }

    @Test
    void failedTransferEndsLeaseButNotReads() {
        Lab lab = new Lab(caller, "abc", 10);
        lab.run(3);
        assertTrue(lab.server("a").status().hasLease());
        lab.passes = packet -> !Lab.kind(packet).equals("TimeoutNow");
        assertAnswer(UNKNOWN, Reason.TIMEOUT, lab.await("a", lab.server("a").transferLeadership("c")));
        assertTrue(lab.held.stream()
                        .filter(parcel -> parcel.packet().toString().startsWith("TimeoutNow"))
                        .count()
                > 5);
        assertFalse(lab.server("a").status().hasLease());
        assertDone(lab.await("a", lab.server("a").readIndex()));
    }

    @Test
    void transferWaitsUntilWritesAreDone() {
        Lab lab = new Lab(caller, "abcde");
        lab.delay = packet -> among("ab").test(packet) ? 0 : 2;
        long write = lab.propose("a", "x");
        assertDone(lab.await("a", lab.server("a").transferLeadership("b")));
        assertDone(lab.answer("a", write));
    }

    @Test
    void writesGoOnWhileSuccessorNeedsSnapshot() {
        Lab lab = new Lab(caller, "abc");
        lab.host("c").crash();
        lab.propose("a", "x");
        lab.run(25);
        lab.host("a").compact();
        lab.passes = packet -> packet.snapshot() == null;
        lab.restart("c");
        lab.run(4);
        long transfer = lab.server("a").transferLeadership("c");
        assertDone(lab.await("a", lab.propose("a", "y")));
        assertAnswer(REFUSED, Reason.TIMEOUT, lab.await("a", transfer));
    }

    @Test
    void newLeaderRefusesNoWriteForSuccessorThatHasNeverResponded() {
        Lab lab = new Lab(caller, "abc");
        lab.host("c").crash();
        assertDone(lab.await("a", lab.server("a").transferLeadership("b")));
        long transfer = lab.server("b").transferLeadership("c");
        assertDone(lab.await("b", lab.propose("b", "x")));
        assertAnswer(REFUSED, Reason.UNAVAILABLE, lab.await("b", transfer));
    }

    /** The successor itself has restarted, or so many other voters that it has no quorum. */
    @ParameterizedTest
    @ValueSource(strings = {"b", "cde"})
    void writesGoOnWhileOldPromisesKeepSuccessorFromWinning(String restarted) {
        Lab lab = new Lab(caller, "abcde", 10);
        lab.run(3);
        lab.restart(restarted);
        long transfer = lab.server("a").transferLeadership("b");
        lab.run(1);
        assertDone(lab.await("a", lab.propose("a", "x")));
        assertDone(lab.await("a", transfer));
        assertEquals(2, lab.server("b").status().term());
    }

    @Test
    void transferIsRedirectedOrCalledOff() {
        Lab lab = new Lab(caller, "abc");
        RaftServer a = lab.server("a");
        lab.host("c").crash();
        long first = a.transferLeadership("c");
        assertDone(lab.await("a", a.transferLeadership("a")));
        assertAnswer(REFUSED, Reason.REPLACED, lab.answer("a", first));
        assertNull(a.status().successor());
        long second = a.transferLeadership("c");
        assertDone(lab.await("a", a.transferLeadership("b")));
        assertAnswer(REFUSED, Reason.REPLACED, lab.answer("a", second));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void successorThatStandsTooLateCostsNoTimeout(int lease) {
        Lab lab = new Lab(caller, "abc", lease);
        lab.passes = packet -> !kind(packet).equals("TimeoutNow");
        assertAnswer(UNKNOWN, Reason.TIMEOUT, lab.await("a", lab.server("a").transferLeadership("b")));
        lab.connect("ac");
        assertDone(lab.await("a", lab.propose("a", "x")));
        lab.heal();
        lab.release(packet -> kind(packet).equals("TimeoutNow"));
        assertEquals(3, lab.server("a").status().term());
        assertTrue(lab.host("a").leads());
    }

    @Test
    void changeOfVotersWaitsOnceSuccessorIsAsked() {
        Lab lab = new Lab(caller, "abc");
        lab.add("d");
        lab.passes = packet -> among("abc").test(packet) && !kind(packet).equals("TimeoutNow");
        lab.server("a").changeVoters(names("abcd"));
        long transfer = lab.server("a").transferLeadership("b");
        lab.settle();
        lab.passes = packet -> !kind(packet).equals("TimeoutNow");
        lab.run(4);
        assertEquals(1, lab.server("a").status().lastIndex());
        lab.heal();
        assertDone(lab.await("a", transfer));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void removedLeaderAnswersItsWritesAndHandsOver(int lease) {
        Lab lab = new Lab(caller, "abcd", lease);
        lab.delay = packet -> 1;
        long change = lab.server("a").changeVoters(names("bcd"));
        List<Long> writes = new ArrayList<>();
        while (lab.answer("a", change) == null) {
            writes.add(lab.propose("a", "x"));
            lab.run(1);
        }
        assertDone(lab.answer("a", change));
        assertDone(lab.answer("a", writes.get(0)));
        assertAnswer(REFUSED, Reason.TRANSFERRING, lab.answer("a", writes.get(writes.size() - 1)));
        assertTrue(writes.stream().noneMatch(write -> lab.answer("a", write).outcome() == UNKNOWN));
        // One tick each for TimeoutNow, the requests for votes, and the votes.
        assertEquals(3, lab.runUntil(() -> lab.leader() != null));
    }
}
