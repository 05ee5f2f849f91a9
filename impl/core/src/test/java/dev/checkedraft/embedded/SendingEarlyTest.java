package dev.checkedraft.embedded;

import static dev.checkedraft.embedded.Lab.among;
import static dev.checkedraft.embedded.Lab.assertAnswer;
import static dev.checkedraft.embedded.Lab.assertDone;
import static dev.checkedraft.embedded.Lab.kind;
import static dev.checkedraft.embedded.Lab.names;
import static dev.checkedraft.server.Answer.Outcome.REFUSED;
import static dev.checkedraft.server.Answer.Outcome.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.server.Answer.Reason;
import dev.checkedraft.server.Packet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What an opened server lets pass before its Save is durable, and what it does not. {@code server-bugs.txt} takes out each
 * rule, and names the test that then fails. The {@link Lab} fails if two state machines differ.
 */
class SendingEarlyTest {
    private static Lab lab(String voters) {
        return new Lab(Caller.OPENS_RECORDS, voters);
    }

    @Test
    void writeWaitsForOneSyncOnEachServerAtOnce() {
        Lab lab = lab("ab");
        names("ab").forEach(id -> lab.host(id).isDiskHanging = true);
        long write = lab.propose("a", "x");
        lab.settle();
        names("ab").forEach(id -> lab.host(id).flushOldest());
        lab.settle();
        assertDone(lab.answer("a", write));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void readAmongWritesWaitsForNoDisk(int lease) {
        Lab lab = new Lab(Caller.OPENS_RECORDS, "abc", lease);
        lab.host("a").isDiskHanging = true;
        lab.host("c").isDiskHanging = true;
        lab.propose("a", "x");
        lab.settle();
        lab.host("b").isDiskHanging = true;
        lab.propose("a", "y");
        long read = lab.server("a").readIndex();
        lab.settle();
        assertDone(lab.answer("a", read));
    }

    /** The core's commit index counts an entry that only the leader's memory and one follower have. */
    @Test
    void readByRoundHasNoIndexBeyondDisk() {
        Lab lab = lab("abc");
        lab.host("a").isDiskHanging = true;
        lab.propose("a", "x");
        lab.settle();
        assertEquals(1, lab.await("a", lab.server("a").readIndex()).index());
    }

    @Test
    void followerLearnsOfNoCommitBeyondLeadersDisk() {
        Lab lab = lab("abc");
        lab.connect("ab");
        lab.host("a").isDiskHanging = true;
        lab.propose("a", "x");
        lab.run(7, "a");
        assertEquals(2, lab.server("b").status().lastIndex());
        lab.restart("a");
        lab.connect("ac");
        lab.run(60, "ac");
        assertDone(lab.await(lab.leader().id, lab.propose(lab.leader().id, "y")));
    }

    @Test
    void soleVoterAppliesOnlyWhatItHasSaved() {
        Lab lab = lab("a");
        lab.host("a").isDiskHanging = true;
        long write = lab.propose("a", "x");
        lab.run(5);
        assertNull(lab.answer("a", write));
        lab.restart("a");
        lab.elect("a");
        assertDone(lab.await("a", lab.propose("a", "y")));
    }

    /** Figure 8 of the paper, in which the leader's own no-op is what its disk lacks. */
    @Test
    void leadersNoOpIsFence() {
        Lab lab = lab("abc");
        lab.connect("");
        lab.propose("a", "x");
        lab.settle();
        lab.passes = among("bc").and(packet -> !kind(packet).equals("Append"));
        lab.restart("bc");
        lab.elect("b");
        lab.propose("b", "y");
        lab.settle();
        lab.host("b").crash();
        lab.restart("a");
        lab.passes = packet -> {
            lab.host("a").isDiskHanging |= kind(packet).equals("VoteResponse")
                    && lab.server("c").status().term() == 3;
            return among("ac").test(packet);
        };
        lab.elect("a");
        lab.run(7, "a");
        lab.restart("ab");
        lab.connect("ab");
        lab.elect("b");
        lab.run(4, "b");
        assertEquals("y", lab.host("a").machine.last());
    }

    /** The leader shrinks the voters to itself in memory. That must not commit what only its own disk has. */
    @Test
    void leadersVotersAreFence() {
        Lab lab = lab("ab");
        lab.connect("");
        long write = lab.propose("a", "x");
        lab.settle();
        lab.host("a").isDiskHanging = true;
        lab.server("a").changeVoters(names("a"));
        long read = lab.server("a").readIndex();
        lab.run(3);
        assertNull(lab.answer("a", write));
        assertNull(lab.answer("a", read));
        lab.host("a").isDiskHanging = false;
        lab.host("a").turn();
        assertDone(lab.answer("a", write));
        assertDone(lab.answer("a", read));
    }

    /** A deposed leader would be a quorum by itself, with voters that a crash takes back. */
    @Test
    void unsavedVotersConfirmNoRound() {
        Lab lab = lab("ab");
        lab.connect("");
        long read = lab.server("a").readIndex();
        lab.settle();
        lab.host("a").isDiskHanging = true;
        lab.server("a").changeVoters(names("a"));
        lab.run(3);
        assertNull(lab.answer("a", read));
    }

    @Test
    void unsavedVotersGiveNoLease() {
        Lab lab = new Lab(Caller.OPENS_RECORDS, "ab", 5);
        lab.connect("");
        lab.run(8);
        lab.host("a").isDiskHanging = true;
        lab.server("a").changeVoters(names("a"));
        long read = lab.server("a").readIndex();
        lab.run(3);
        assertNull(lab.answer("a", read));
    }

    /** The caller may have read a Save that a killed process has not synced. */
    @Test
    void startIsFence() {
        Lab lab = lab("ab");
        lab.restart("b");
        lab.host("b").isDiskHanging = true;
        lab.sent.clear();
        lab.run(5);
        assertEquals(0, lab.count("AppendResponse"));
    }

    /** A sole voter is elected without a packet, and so before it has restored its snapshot. */
    @Test
    void soleVoterLeadsBeforeItsFirstSave() {
        Lab lab = lab("a");
        lab.await("a", lab.propose("a", "x"));
        lab.host("a").compact();
        lab.settle();
        lab.restart("a");
        lab.host("a").isDiskHanging = true;
        lab.add("b");
        lab.elect("a");
        long change = lab.server("a").changeVoters(names("ab"));
        lab.run(3);
        lab.host("a").isDiskHanging = false;
        lab.host("a").turn();
        assertDone(lab.await("a", change));
    }

    @Test
    void oldRequestForVoteHoldsUpNoLeader() {
        Lab lab = lab("abc");
        Packet old = lab.sent.stream()
                .filter(packet -> kind(packet).equals("Vote") && packet.to().equals("b"))
                .findFirst()
                .orElseThrow();
        lab.await("a", lab.server("a").transferLeadership("b"));
        lab.host("b").isDiskHanging = true;
        lab.propose("b", "x");
        lab.server("b").receive(old);
        long read = lab.server("b").readIndex();
        lab.settle();
        assertDone(lab.answer("b", read));
    }

    @Test
    void leaderWithoutVoteAppendsNoCommand() {
        Lab lab = lab("abc");
        lab.passes = packet -> lab.server("a").status().voters().contains("a");
        lab.server("a").changeVoters(names("bc"));
        lab.settle();
        assertAnswer(REFUSED, Reason.TRANSFERRING, lab.await("a", lab.propose("a", "x")));
    }

    @Test
    void nothingBeyondDiskIsCompacted() {
        Lab lab = lab("a");
        lab.host("a").isDiskHanging = true;
        lab.propose("a", "x");
        lab.settle();
        assertThrows(IllegalArgumentException.class, () -> lab.server("a").compact(2));
    }

    /** b has restarted, and does not know yet that the index of the copy is committed. */
    @Test
    void leaderSendsNoSnapshotBeyondItsCommitIndex() {
        Lab lab = lab("abc");
        lab.isolate("c");
        lab.propose("a", "x");
        lab.run(25, "ab");
        lab.host("a").compact();
        lab.passes = packet -> packet.snapshot() == null;
        lab.run(3);
        lab.host("a").crash();
        lab.restart("bc");
        lab.passes = packet -> !kind(packet).equals("AppendResponse");
        lab.elect("b");
        lab.release(packet -> packet.snapshot() != null);
        assertEquals(List.of(1L, 0L), List.of(lab.count("HasSnapshot"), lab.count("UseSnapshot")));
    }

    @Test
    void newTermIsFence() {
        Lab lab = lab("abc");
        lab.host("c").isDiskHanging = true;
        lab.passes = packet -> !(kind(packet).equals("Vote") && packet.to().equals("c"));
        lab.await("a", lab.server("a").transferLeadership("b"));
        lab.sent.clear();
        lab.run(5);
        assertEquals(2, lab.server("c").status().term());
        assertTrue(lab.sent.stream().noneMatch(packet -> packet.from().equals("c")));
    }

    @Test
    void responseToRequestForVoteWaitsForWholeLog() {
        Lab lab = lab("abc");
        lab.host("b").isDiskHanging = true;
        lab.propose("a", "x");
        lab.settle();
        Packet again = lab.sent.stream()
                .filter(packet -> kind(packet).equals("Vote") && packet.to().equals("b"))
                .findFirst()
                .orElseThrow();
        lab.sent.clear();
        lab.server("b").receive(again);
        lab.settle();
        assertEquals(0, lab.count("VoteResponse"));
    }

    /** a's disk has its own entry where the leader's is only in memory. */
    @Test
    void removalOfEntriesIsFence() {
        Lab lab = lab("abc");
        lab.connect("");
        lab.propose("a", "x");
        lab.settle();
        lab.restart("bc");
        lab.passes = packet -> !kind(packet).equals("Append");
        lab.elect("b");
        assertEquals(2, lab.server("a").status().term());
        lab.host("a").isDiskHanging = true;
        lab.connect("ab");
        lab.run(5, "ab");
        assertEquals(Map.of("a", 1L, "c", 0L), lab.server("b").status().matchIndexes());
    }

    @Test
    void installedSnapshotIsFence() {
        Lab lab = lab("abc");
        lab.isolate("c");
        lab.propose("a", "x");
        lab.run(25, "ab");
        lab.host("a").compact();
        lab.host("c").isDiskHanging = true;
        lab.heal();
        lab.run(5);
        assertEquals(2, lab.server("c").status().snapshotIndex());
        assertEquals(Host.Machine.EMPTY.count(), lab.host("c").machine.count());
    }

    /** The leader has counted its memory for a commit. Once it has stepped down, that is no step of the spec. */
    @Test
    void steppingDownIsFence() {
        Lab lab = lab("abc");
        lab.host("a").isDiskHanging = true;
        lab.propose("a", "x");
        lab.settle();
        lab.propose("a", "y");
        lab.settle();
        lab.connect("");
        lab.runUntil(() -> !lab.host("a").leads());
        lab.host("a").flushOldest();
        assertEquals(1, lab.server("a").status().commitIndex());
    }

    @Test
    void signOfLifeAcknowledgesOnlyWhatIsSaved() {
        Lab lab = lab("ab");
        lab.host("b").isDiskHanging = true;
        long write = lab.propose("a", "x");
        lab.run(50);
        assertNull(lab.answer("a", write));
        assertEquals("a: LEADER in term 1", lab.server("a").status().toString().split(",", -1)[0]);
    }

    /** The entry that b has acknowledged in memory is replaced before it is saved. */
    @Test
    void acknowledgementOfEarlierTermIsDropped() {
        Lab lab = lab("abcde");
        lab.host("b").isDiskHanging = true;
        lab.connect("ab");
        lab.propose("a", "x");
        lab.settle();
        lab.restart("cde");
        lab.passes = among("bcde").and(packet -> !kind(packet).equals("Append"));
        lab.elect("c");
        lab.sent.clear();
        lab.host("b").isDiskHanging = false;
        lab.host("b").turn();
        assertEquals(0, lab.count("AppendResponse"));
    }

    @Test
    void acknowledgementBeyondLogIsDroppedAfterCrash() {
        Lab lab = lab("abc");
        lab.passes = packet -> !packet.to().equals("a");
        lab.host("a").isDiskHanging = true;
        lab.propose("a", "x");
        lab.settle();
        lab.restart("a");
        lab.release(packet -> kind(packet).equals("AppendResponse"));
        assertEquals(1, lab.server("a").status().lastIndex());
    }

    @Test
    void leaderWithBrokenDiskFallsSilentAndAnswersItsWrites() {
        Lab lab = lab("abc");
        lab.host("a").isDiskHanging = true;
        long write = lab.propose("a", "x");
        long ticks = lab.runUntil(() -> lab.leader() != null && lab.leader() != lab.host("a"));
        assertTrue(ticks > 60 && ticks < 100, () -> "after " + ticks + " ticks");
        assertAnswer(UNKNOWN, Reason.NOT_LEADER, lab.await("a", write));
        lab.run(500);
        lab.sent.clear();
        lab.host("a").isDiskHanging = false;
        lab.host("a").turn();
        assertTrue(lab.sent.size() < 5, lab.sent::toString);
        lab.run(5);
        assertEquals(1, lab.host("a").machine.count());
    }

    @Test
    void transferWaitsForLeadersOwnDisk() {
        Lab lab = lab("abc");
        lab.host("a").isDiskHanging = true;
        long write = lab.propose("a", "x");
        long transfer = lab.server("a").transferLeadership("b");
        lab.run(50);
        lab.host("a").isDiskHanging = false;
        lab.host("a").turn();
        assertDone(lab.await("a", transfer));
        assertDone(lab.answer("a", write));
    }

    @Test
    void writesThatWaitForDiskCountAgainstLimit() {
        Lab lab = new Lab(Caller.OPENS_RECORDS, "a", builder -> builder.maxWaitingBytes(32));
        lab.host("a").isDiskHanging = true;
        lab.propose("a", "x");
        lab.settle();
        assertAnswer(REFUSED, Reason.BUSY, lab.await("a", lab.propose("a", "y")));
    }
}
