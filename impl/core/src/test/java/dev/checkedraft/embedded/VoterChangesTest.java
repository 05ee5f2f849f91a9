package dev.checkedraft.embedded;

import static dev.checkedraft.embedded.Lab.assertAnswer;
import static dev.checkedraft.embedded.Lab.assertDone;
import static dev.checkedraft.embedded.Lab.names;
import static dev.checkedraft.server.Answer.Outcome.REFUSED;
import static dev.checkedraft.server.Answer.Outcome.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.server.Answer.Reason;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Status;
import dev.checkedraft.server.Status.FollowerState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of the voters. No server is ever told the names of those that join. */
@ParameterizedClass
@EnumSource
class VoterChangesTest {
    @Parameter
    Caller caller;

    private static Set<String> voters(Lab lab, String id) {
        return lab.server(id).status().voters();
    }

    private static Set<String> set(String letters) {
        return Set.copyOf(names(letters));
    }

    @Test
    void allVotersAreReplacedAndFoundersGetNothingMore() {
        Lab lab = new Lab(caller, "abc");
        lab.propose("a", "x");
        names("def").forEach(lab::add);
        assertDone(lab.await("a", lab.server("a").changeVoters(names("def"))));
        assertFalse(lab.host("a").leads());
        lab.runUntil(() -> lab.leader() != null);
        lab.run(5);
        lab.sent.clear();
        assertDone(lab.await(lab.leader().id, lab.propose(lab.leader().id, "y")));
        assertEquals(2, lab.timesSent("y"));
        assertEquals(2, lab.leader().machine.count());
        lab.run(500);
        assertEquals(2, lab.leader().server.status().term());
    }

    @Test
    void removedServerLearnsOfIt() {
        Lab lab = new Lab(caller, "abc");
        assertDone(lab.await("a", lab.server("a").changeVoters(names("ab"))));
        lab.run(25);
        assertEquals(set("ab"), voters(lab, "c"));
        assertEquals(Set.of("b"), lab.server("a").status().matchIndexes().keySet());
    }

    @Test
    void deposedLeaderDoesNotConfirmItsOldVoters() {
        Lab lab = new Lab(caller, "abc");
        lab.isolate("a");
        assertAnswer(REFUSED, Reason.NOT_LEADER, lab.await("a", lab.server("a").changeVoters(names("abc"))));
    }

    /** a removes itself and is paused. Its successor adds d. Then a is asked again, and gets its old responses. */
    @Test
    void oldAcknowledgementsDoNotCompleteRepeatedRequest() {
        Lab lab = new Lab(caller, "abc");
        lab.add("d");
        lab.passes = packet -> !packet.to().equals("a") || voters(lab, "a").size() == 3;
        long first = lab.server("a").changeVoters(names("bc"));
        lab.runUntil(() -> voters(lab, "b").size() == 2);
        lab.host("a").isPaused = true;
        List<Host.Parcel> responses = List.copyOf(lab.held);
        lab.runUntil(() -> lab.leader() != null);
        assertDone(lab.await(lab.leader().id, lab.leader().server.changeVoters(names("bcd"))));
        lab.host("a").isPaused = false;
        long again = lab.server("a").changeVoters(names("bc"));
        responses.forEach(lab.host("a")::receive);
        assertAnswer(REFUSED, Reason.BUSY, lab.await("a", again));
        assertDone(lab.await("a", first));
    }

    @Test
    void waitingChangeDoesNotBeginOnceItsOtherVotersHaveStopped() {
        Lab lab = new Lab(caller, "abc");
        lab.add("d");
        long change = lab.server("a").changeVoters(names("cde"));
        lab.run(10);
        assertEquals(set("cde"), lab.server("a").status().nextVoters());
        lab.host("c").crash();
        lab.host("d").crash();
        lab.run(50);
        lab.add("e");
        assertAnswer(REFUSED, Reason.UNAVAILABLE, lab.await("a", change));
        assertEquals(1001, lab.now);
        assertDone(lab.await("a", lab.propose("a", "x")));
    }

    @Test
    void voterThatHasJustCrashedIsNotCountedOn() {
        Lab lab = new Lab(caller, "abc");
        lab.host("b").crash();
        lab.server("a").changeVoters(names("ab"));
        lab.run(30);
        assertDone(lab.await("a", lab.propose("a", "x")));
    }

    @Test
    void busyClusterAddsVoterThatIsAlwaysBehind() {
        Lab lab = new Lab(caller, "abc");
        lab.add("d");
        lab.delay = packet -> packet.to().equals("d") || packet.from().equals("d") ? 3 : 1;
        long change = lab.server("a").changeVoters(names("abcd"));
        while (lab.answer("a", change) == null) {
            for (int k = 0; k < 40; k++) {
                lab.propose("a", "x");
            }
            lab.run(1);
        }
        assertDone(lab.answer("a", change));
        assertTrue(lab.now < 100, () -> "at tick " + lab.now);
    }

    @Test
    void clusterWithFullWindowsAddsVoter() {
        Lab lab =
                new Lab(caller, "abc", builder -> builder.maxBytesInFlight(200).maxWaitingBytes(500));
        lab.delay = packet -> 1;
        long change = 0;
        while (lab.answer("a", change) == null) {
            for (int k = 0; k < 10; k++) {
                lab.propose("a", "8 bytes!");
            }
            lab.run(1);
            if (lab.now == 100) {
                lab.add("d");
                change = lab.server("a").changeVoters(names("abcd"));
            }
        }
        assertDone(lab.answer("a", change));
    }

    @Test
    void removalWaitsForVoterThatNeedsSnapshotAndSaysSo() {
        Lab lab = new Lab(caller, "abc");
        lab.host("c").crash();
        lab.propose("a", "x");
        lab.run(25);
        lab.host("a").compact();
        lab.delay = packet -> packet.snapshot() == null ? 0 : 100;
        lab.restart("c");
        long change = lab.server("a").changeVoters(names("ac"));
        lab.run(50);
        assertDone(lab.await("a", lab.propose("a", "y")));
        Status status = lab.server("a").status();
        assertEquals(Set.of("c"), status.awaitedServers());
        assertEquals(Map.of("b", FollowerState.KEEPS_UP, "c", FollowerState.NEEDS_SNAPSHOT), status.followers());
        assertDone(lab.await("a", change));
        assertEquals(Set.of(), lab.server("a").status().awaitedServers());
    }

    @Test
    void changeThatHasBegunNamesVotersThatLackIt() {
        Lab lab = new Lab(caller, "abc");
        lab.passes = packet -> voters(lab, "a").size() == 3;
        lab.server("a").changeVoters(names("ab"));
        lab.settle();
        assertEquals(Set.of("b"), lab.server("a").status().awaitedServers());
    }

    @Test
    void changeBeginsInTickOfItsRequest() {
        Lab lab = new Lab(caller, "abc");
        long change = lab.server("a").changeVoters(names("ab"));
        lab.settle();
        assertDone(lab.answer("a", change));
    }

    @Test
    void voterWhoseCopyOutlastsRequestJoinsWhenThatIsRepeated() {
        Lab lab = new Lab(caller, "abc", builder -> builder.requestTimeout(100));
        lab.await("a", lab.propose("a", "x"));
        lab.host("a").compact();
        lab.add("d");
        lab.delay = packet -> packet.snapshot() == null ? 0 : 150;
        assertAnswer(REFUSED, Reason.UNAVAILABLE, lab.await("a", lab.server("a").changeVoters(names("abcd"))));
        lab.propose("a", "y");
        lab.run(30);
        lab.host("a").compact();
        assertDone(lab.await("a", lab.server("a").changeVoters(names("abcd"))));
        assertEquals(1, lab.snapshotsSent());
    }

    @Test
    void serverThatRespondsButCannotCatchUpGetsNoVote() {
        Lab lab = new Lab(caller, "abc", builder -> builder.requestTimeout(100));
        lab.await("a", lab.propose("a", "x"));
        lab.host("a").compact();
        lab.add("d");
        lab.passes = packet -> packet.snapshot() == null;
        assertAnswer(REFUSED, Reason.UNAVAILABLE, lab.await("a", lab.server("a").changeVoters(names("abcd"))));
        assertEquals(set("abc"), voters(lab, "a"));
    }

    /** The new voters sort before the old ones, or after them. */
    @ParameterizedTest
    @ValueSource(strings = {"01c", "cde"})
    void nextLeaderFinishesJointConsensus(String wanted) {
        Lab lab = new Lab(caller, "abc");
        names(wanted.replace("c", "")).forEach(lab::add);
        lab.server("a").changeVoters(names(wanted));
        // a commits the joint configuration, but the final one never leaves it.
        lab.passes = packet -> !voters(lab, "a").equals(set(wanted));
        lab.runUntil(() -> voters(lab, "a").equals(set(wanted)));
        lab.host("a").crash();
        assertJoint(lab, "c", wanted);
        lab.heal();
        lab.runUntil(() -> lab.leader() != null && voters(lab, lab.leader().id).equals(set(wanted)));
    }

    private static void assertJoint(Lab lab, String id, String wanted) {
        assertEquals(set("abc"), voters(lab, id));
        assertEquals(set(wanted), lab.server(id).status().nextVoters());
    }

    @ParameterizedTest
    @ValueSource(strings = {"01a", "ade"})
    void snapshotInJointConsensusKnowsTheNewVoters(String wanted) {
        Lab lab = new Lab(caller, "abc");
        names(wanted.replace("a", "")).forEach(lab::add);
        lab.isolate("c");
        assertDone(lab.await("a", lab.server("a").changeVoters(names(wanted))));
        lab.server("a").compact(2, "joint");
        lab.host("a").snapshots.put("joint", new Host.Machine(2, 0, ""));
        lab.server("a").setLearners(Set.of("c"));
        lab.run(25); // until the leader keeps no entries for c
        lab.passes = packet -> lab.server("c").status().lastIndex() < 2;
        lab.runUntil(() -> lab.server("c").status().snapshotIndex() == 2);
        assertJoint(lab, "c", wanted);
        lab.host("c").start();
        assertJoint(lab, "c", wanted);
    }

    @Test
    void laterRequestReplacesOneThatWaits() {
        Lab lab = new Lab(caller, "abc");
        long typo = lab.server("a").changeVoters(names("abcz"));
        lab.run(5);
        assertDone(lab.await("a", lab.server("a").changeVoters(names("ab"))));
        assertAnswer(REFUSED, Reason.REPLACED, lab.answer("a", typo));
    }

    @Test
    void lateRepetitionDoesNotUndoLaterChange() {
        Lab lab = new Lab(caller, "abc");
        RaftServer a = lab.server("a");
        assertDone(lab.await("a", a.changeVoters(names("abc"), names("ab"))));
        assertDone(lab.await("a", a.changeVoters(names("abc"), names("ab"))));
        assertDone(lab.await("a", a.changeVoters(names("ab"), names("a"))));
        assertAnswer(REFUSED, Reason.OTHER_VOTERS, lab.await("a", a.changeVoters(names("abc"), names("ab"))));
    }

    @Test
    void changeThatIsAppendedButNotCommittedHasUnknownOutcome() {
        Lab lab = new Lab(caller, "abc", builder -> builder.requestTimeout(10));
        lab.passes = packet -> voters(lab, "a").size() == 3;
        assertAnswer(UNKNOWN, Reason.TIMEOUT, lab.await("a", lab.server("a").changeVoters(names("bc"))));
        // Acknowledgements may be old, so a request that has appended nothing is not done by them.
        long again = lab.server("a").changeVoters(names("bc"));
        lab.heal();
        assertAnswer(UNKNOWN, Reason.NOT_LEADER, lab.await("a", again));
    }
}
