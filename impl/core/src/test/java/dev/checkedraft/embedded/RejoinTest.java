package dev.checkedraft.embedded;

import static dev.checkedraft.embedded.Lab.among;
import static dev.checkedraft.embedded.Lab.assertDone;
import static dev.checkedraft.embedded.Lab.kind;
import static dev.checkedraft.embedded.Lab.names;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.server.Packet;
import dev.checkedraft.server.Status;
import dev.checkedraft.server.Status.FollowerState;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Servers that have lost their disks. {@code server-bugs.txt} takes out each rule, and names the test that then fails. */
class RejoinTest {
    private static Lab lab(String voters) {
        return new Lab(Caller.OPENS_RECORDS, voters);
    }

    private static void loseDisk(Lab lab, String id) {
        lab.host(id).loseDisk();
        lab.restart(id);
    }

    private static boolean rejoins(Lab lab, String id) {
        return lab.server(id).status().role() == Status.Role.REJOINING;
    }

    /** The leader may be one that was started, and need never have compacted. */
    @ParameterizedTest
    @EnumSource
    void serverRejoinsIdleClusterAndCanLead(Caller caller) {
        Lab lab = new Lab(caller, "abc");
        lab.propose("a", "x");
        lab.run(1);
        loseDisk(lab, "c");
        lab.runUntil(() -> lab.server("a").status().followers().get("c") == FollowerState.REJOINING);
        assertTrue(lab.runUntil(() -> !rejoins(lab, "c")) <= 3);
        assertEquals(lab.host("a").machine, lab.host("c").machine);
        assertEquals(Set.of(), lab.host("a").snapshots.keySet());
        lab.restart("c");
        lab.run(3);
        assertDone(lab.await("a", lab.server("a").transferLeadership("c")));
    }

    @Test
    void learnerRejoinsUnderSoleVoter() {
        Lab lab = lab("a");
        lab.add("b");
        lab.server("a").setLearners(Set.of("b"));
        lab.propose("a", "x");
        lab.run(1);
        loseDisk(lab, "b");
        lab.run(10);
        assertEquals(1, lab.host("b").machine.count());
    }

    /** It was the only first voter, so an empty log says that it is a quorum. */
    @Test
    void serverThatRejoinsNeverStands() {
        Lab lab = lab("a");
        names("bc").forEach(lab::add);
        assertDone(lab.await("a", lab.server("a").changeVoters(names("abc"))));
        lab.isolate("a");
        loseDisk(lab, "a");
        lab.server("a").campaign();
        lab.run(100);
        assertEquals(0, lab.server("a").status().term());
        lab.heal();
        lab.runUntil(() -> !rejoins(lab, "a"));
    }

    /** Only a and b have x. */
    @Test
    void serverThatRejoinsNeverVotes() {
        Lab lab = lab("abc");
        lab.connect("ab");
        assertDone(lab.await("a", lab.propose("a", "x")));
        lab.connect("bc");
        loseDisk(lab, "b");
        lab.run(100);
        assertFalse(lab.host("c").leads());
    }

    @Test
    void serverThatRejoinsSavesNothing() {
        Lab lab = new Lab(Caller.OPENS_RECORDS, "abc", 10);
        lab.isolate("b");
        loseDisk(lab, "b");
        lab.run(30);
        assertNull(lab.host("b").disk.state());
    }

    @Test
    void admitWaitsUntilBarrierIsCommitted() {
        Lab lab = lab("abc");
        lab.connect("ac");
        loseDisk(lab, "c");
        lab.run(15);
        assertTrue(lab.count("Rejoin") > 0);
        assertEquals(0, lab.count("Admit"));
    }

    @Test
    void barrierIsEntryAppendedAfterRejoin() {
        Lab lab = lab("abc");
        long before = lab.server("a").status().lastIndex();
        loseDisk(lab, "c");
        lab.runUntil(() -> !rejoins(lab, "c"));
        assertTrue(lab.server("c").status().snapshotIndex() > before);
    }

    @Test
    void serverThatRejoinsKeepsNoLeaderInOffice() {
        Lab lab = lab("ab");
        loseDisk(lab, "b");
        lab.run(25);
        assertFalse(lab.host("a").leads());
    }

    /** A snapshot from before the loss arrives before the Admit, and again after it. */
    @Test
    void snapshotBelowBarrierIsNotInstalled() {
        Lab lab = lab("abc");
        lab.isolate("c");
        lab.propose("a", "x");
        lab.run(25, "ab");
        lab.host("a").compact();
        lab.passes = packet -> packet.snapshot() == null;
        lab.run(3);
        Packet old = lab.held.get(lab.held.size() - 1).packet();
        assertNotNull(old.snapshot());
        loseDisk(lab, "c");
        lab.release(old::equals);
        lab.runUntil(() -> lab.count("Admit") > 0);
        lab.release(old::equals);
        assertTrue(rejoins(lab, "c"));
        assertEquals(Set.of(), lab.host("c").snapshots.keySet());
    }

    /** All packets of its first rejoining come again after it has lost its second disk, which had x. */
    @Test
    void admitOfEarlierStartIsIgnored() {
        Lab lab = lab("abc");
        loseDisk(lab, "b");
        lab.passes = packet -> packet.snapshot() == null && !kind(packet).equals("Admit");
        lab.runUntil(() -> lab.count("Admit") > 0);
        lab.release(packet -> kind(packet).equals("Admit"));
        lab.release(packet -> packet.snapshot() != null);
        lab.connect("ab");
        assertDone(lab.await("a", lab.propose("a", "x")));
        loseDisk(lab, "b");
        lab.connect("");
        lab.release(packet -> packet.to().equals("b"));
        assertTrue(rejoins(lab, "b"));
    }

    @Test
    void eachStartGetsItsOwnBarrier() {
        Lab lab = lab("abc");
        loseDisk(lab, "b");
        lab.runUntil(() -> !rejoins(lab, "b"));
        lab.connect("ab");
        assertDone(lab.await("a", lab.propose("a", "x")));
        loseDisk(lab, "b");
        lab.sent.clear();
        lab.run(15);
        assertEquals(0, lab.count("Admit"));
    }

    /** b has promised for 50 ticks, and returns without leases. */
    @Test
    void leaderOutwaitsPromisesOfLostDisk() {
        Lab lab = new Lab(Caller.OPENS_RECORDS, "abc");
        for (String id : names("ab")) {
            lab.host(id).builder = () -> lab.leases(lab.builder(id), 50);
        }
        lab.restart("abc");
        lab.elect("a");
        lab.run(4);
        lab.host("b").builder = () -> lab.builder("b");
        loseDisk(lab, "b");
        lab.runUntil(() -> !rejoins(lab, "b"));
        lab.host("a").isPaused = true;
        lab.runUntil(() -> lab.leader() != null);
        assertFalse(lab.server("a").status().hasLease());
    }

    /** z stands in term 2 twice, and a vote for its first disk arrives during its second election. */
    @Test
    void voteForLostDiskIsNotCounted() {
        Lab lab = lab("abcvz");
        standsInTermTwo(lab, "v", "c", true);
        rejoinsInTermOne(lab, "v");
        rejoinsInTermOne(lab, "z");
        lab.heal();
        lab.run(4, "a");
        standsInTermTwo(lab, "c", "v", false);
        lab.connect("abv");
        assertDone(lab.await("a", lab.propose("a", "x")));
        lab.release(packet -> kind(packet).equals("VoteResponse"));
        assertFalse(lab.host("z").leads());
    }

    /** The same if the first disk had rejoined, too, so that the old vote names a request. */
    @Test
    void voteForOtherRequestIsNotCounted() {
        Lab lab = lab("abcvz");
        rejoinsInTermOne(lab, "z");
        lab.heal();
        lab.run(4, "a");
        standsInTermTwo(lab, "v", "c", true);
        rejoinsInTermOne(lab, "v");
        rejoinsInTermOne(lab, "z");
        lab.heal();
        lab.run(4, "a");
        standsInTermTwo(lab, "c", "v", false);
        lab.release(packet -> kind(packet).equals("VoteResponse"));
        assertFalse(lab.host("z").leads());
    }

    /** z gets PreVotes from two servers that have just restarted, as it has. Only one of them gets its request. */
    private static void standsInTermTwo(Lab lab, String voter, String other, boolean isVoteLate) {
        String three = "z" + voter + other;
        lab.restart(three);
        Predicate<Packet> isLost = packet -> kind(packet).equals("Vote")
                ? packet.to().equals(other)
                : isVoteLate && kind(packet).equals("VoteResponse");
        lab.passes = among(three).and(isLost.negate());
        lab.server("z").campaign();
        lab.settle();
        assertEquals(2, lab.server(voter).status().term());
    }

    private static void rejoinsInTermOne(Lab lab, String id) {
        loseDisk(lab, id);
        lab.connect("abc" + id);
        lab.run(9, "a");
        assertEquals(
                id + ": FOLLOWER in term 1", lab.server(id).status().toString().split(",", -1)[0]);
    }

    @Test
    void serverRejoinsDuringJointConsensus() {
        Lab lab = lab("abc");
        names("de").forEach(lab::add);
        lab.passes = packet -> lab.server("a").status().lastIndex() == 1;
        long change = lab.server("a").changeVoters(names("bde"));
        lab.run(2);
        assertEquals(2, lab.server("a").status().lastIndex());
        loseDisk(lab, "b");
        lab.heal();
        assertDone(lab.await("a", change));
        lab.runUntil(() -> !rejoins(lab, "b"));
        assertEquals(Set.of("b", "d", "e"), lab.server("b").status().voters());
    }

    @Test
    void nextLeaderFinishesWhatAnotherHasAdmitted() {
        Lab lab = lab("abc");
        lab.host("a").answersWantedSnapshots = false;
        loseDisk(lab, "c");
        lab.run(30);
        assertEquals(1, lab.host("a").snapshotsWanted);
        assertDone(lab.await("a", lab.server("a").transferLeadership("b")));
        lab.run(5);
        assertFalse(rejoins(lab, "c"));
    }

    @Test
    void ignoredRequestForSnapshotDelaysNoLaterServer() {
        Lab lab = lab("abcde");
        lab.host("a").answersWantedSnapshots = false;
        loseDisk(lab, "e");
        lab.runUntil(() -> lab.host("a").snapshotsWanted == 1);
        lab.host("a").answersWantedSnapshots = true;
        loseDisk(lab, "d");
        assertTrue(lab.runUntil(() -> !rejoins(lab, "d") && !rejoins(lab, "e")) < 10);
    }

    /** A state machine on disk knows only that index, and the barrier of an idle cluster is no command. */
    @Test
    void snapshotWithIndexOfLastCommandIncludesBarrier() {
        Lab lab = lab("abc");
        Host a = lab.host("a");
        a.answersWantedSnapshots = false;
        long lastCommand = lab.await("a", lab.propose("a", "x")).index();
        loseDisk(lab, "c");
        lab.runUntil(() -> a.snapshotsWanted == 1);
        a.server.offerSnapshot(lastCommand - 1, a.store(Host.Machine.EMPTY));
        lab.runUntil(() -> a.snapshotsWanted == 2);
        assertEquals(0, lab.snapshotsSent());
        a.server.offerSnapshot(lastCommand, a.store(a.machine));
        lab.settle();
        assertEquals(a.machine, lab.host("c").machine);
    }

    @Test
    void oldRejoinDisturbsNoFollower() {
        Lab lab = lab("abc");
        loseDisk(lab, "c");
        lab.runUntil(() -> !rejoins(lab, "c"));
        List.copyOf(lab.sent).stream()
                .filter(packet -> kind(packet).equals("Rejoin"))
                .forEach(lab.server("a")::receive);
        lab.propose("a", "x");
        lab.run(4);
        assertEquals(1, lab.host("c").machine.count());
        assertEquals(1, lab.snapshotsSent());
    }
}
