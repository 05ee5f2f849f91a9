package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.RowChange.Checkpoint;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.message.PeerMessage.RaftPacket;
import dev.checkedraft.host.replica.TestCluster.Request;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.table.Assignments;
import dev.checkedraft.host.table.NodeRows;
import dev.checkedraft.host.table.Result;
import dev.checkedraft.server.LogEntry;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how a leader answers its operator, and what it does when it is replaced or a follower is not what it was. */
class LeaderTest {
    private final TestCluster cluster = new TestCluster("abcde", id -> new Assignments()).start();

    private TestCluster.Request askForVoters(String add, String remove) {
        return cluster.ask("a", reply -> new Input.ChangeVoters(names(add), names(remove), reply));
    }

    private static List<String> names(String letters) {
        return letters.isEmpty() ? List.of() : List.of(letters.split(""));
    }

    private Result changeVoters(String add, String remove) {
        return cluster.await(askForVoters(add, remove));
    }

    private Result transferTo(@Nullable String successor) {
        return cluster.await(cluster.ask("a", reply -> new Input.TransferLeadership(successor, reply)));
    }

    /** a has removed e, and is cut off. It cannot know whether the next leader has added e again. */
    @Test
    void leaderWithoutQuorumConfirmsNoRemoval() {
        assertEquals(Result.done("a,b,c,d"), changeVoters("", "e"));
        assertEquals(Result.done("a,b,c,d"), changeVoters("", "e"));
        cluster.isolate("a");
        assertEquals(Result.notLeader(null), changeVoters("", "e"));
    }

    @Test
    void refusesImpossibleOperatorRequests() {
        assertEquals(Result.failed(Reason.INVALID, "c cannot be both added and removed"), changeVoters("c", "c"));
        assertEquals(
                Result.failed(Reason.INVALID, "expected only nodes of [a, b, c, d, e], found x"),
                changeVoters("b", "x"));
        assertEquals(Result.done("a,b,c"), changeVoters("", "de"));
        assertEquals(Result.failed(Reason.INVALID, "expected one of the voters {a,b,c}, found d"), transferTo("d"));
        cluster.isolate("cd");
        cluster.run(15);
        assertEquals(Result.failed(Reason.CONFLICT, "c does not respond and cannot lead"), transferTo("c"));
        assertEquals(
                Result.failed(Reason.BUSY, "d does not respond: no voter was changed, try again"),
                changeVoters("d", ""));
        assertEquals(
                Result.failed(Reason.BUSY, "too few of the voters {a,c} respond: no voter was changed, try again"),
                changeVoters("", "b"));
        assertNull(cluster.await(cluster.write("a", "still=writes")).reason());
        assertEquals(Result.done("a,b,e"), changeVoters("e", "c"));
    }

    /** A leader that is about to stop does this, so that the others need not wait for an election timeout. */
    @Test
    void transfersLeadershipToFollowerThatKeepsUp() {
        long term = cluster.status("a").term();
        cluster.isolate("be");
        cluster.write("a", "k=v");
        long begun = cluster.now;
        String successor = transferTo(null).text();
        assertTrue(Set.of("c", "d").contains(successor), successor);
        assertEquals(successor, cluster.leader());
        assertEquals(term + 1, cluster.status(successor).term());
        assertTrue(cluster.now - begun < 5 * NodeSettings.TICK.toNanos());
    }

    @Test
    void deposedLeaderDoesNotConfirmThatItLeads() {
        assertEquals(Result.done("a"), transferTo("a"));
        cluster.isolate("a");
        assertEquals(Reason.NOT_LEADER, transferTo("a").reason());
    }

    @Test
    void followerForgetsDeadLeader() {
        assertEquals("a", cluster.status("b").leader());
        names("acd").forEach(cluster::crash);
        cluster.run(2 * NodeSettings.MAX_ELECTION_TIMEOUT);
        assertNull(cluster.status("b").leader());
    }

    @Test
    void nextLeaderLeavesJointConsensus() {
        assertEquals(Result.done("a,b,c"), changeVoters("", "de"));
        // The followers get the joint voters, but a never learns that.
        cluster.passes = message ->
                !(message.to().equals("a") && cluster.status(message.from()).isJoint());
        askForVoters("de", "ab");
        cluster.runUntil(() -> cluster.status("c").isJoint());
        cluster.crash("a");
        cluster.heal();
        cluster.run(100);
        cluster.crash("b");
        assertNull(cluster.await(cluster.write("c", "k=v")).reason());
        for (String id : names("cde")) {
            assertFalse(cluster.status(id).isJoint());
            assertEquals(Set.of("c", "d", "e"), cluster.status(id).voters());
        }
    }

    /** Its directory was put back, as from an image of a machine. It has lost entries that it had acknowledged. */
    @Test
    void followerWithOlderCopyOfItsDataStops() throws StoreException {
        Store.Changes older = imageOf("b");
        assertNull(cluster.await(cluster.write("a", "k=v")).reason());
        cluster.loseDisk("b");
        cluster.store("b").save(older);
        cluster.start("b", false);
        cluster.sent.clear();
        cluster.run(30);
        assertEquals(Set.of("b"), cluster.failures.keySet());
        String why = cluster.failures.get("b").getMessage();
        assertTrue(why.contains("older than what it acknowledged"), why);
        assertTrue(cluster.sent.size() < 200, cluster.sent.size() + " messages");
    }

    /** The others have lost acknowledged data, and continuing would make it worse. */
    @Test
    void stopsIfLeaderContradictsCommittedEntry() throws StoreException {
        Map<String, Store.Changes> older = new TreeMap<>();
        for (String id : names("abcd")) {
            older.put(id, imageOf(id));
        }
        assertNull(cluster.await(cluster.write("a", "k=v")).reason());
        cluster.run(NodeSettings.HEARTBEAT);
        cluster.isolate("e");
        for (String id : older.keySet()) {
            cluster.loseDisk(id);
            cluster.store(id).save(older.get(id));
            cluster.start(id, false);
        }
        cluster.run(60);
        cluster.heal();
        cluster.run(30);
        assertEquals(Set.of("e"), cluster.failures.keySet());
        String why = cluster.failures.get("e").getMessage();
        assertTrue(why.contains("committed") && why.contains("some node has lost saved data"), why);
    }

    /** The transaction that gives an empty store the present content of a node's. */
    private Store.Changes imageOf(String id) throws StoreException {
        Store.Machine rows = cluster.store(id).machine();
        return new Store.Changes(
                cluster.store(id).state(),
                null,
                new Checkpoint(rows.applied(), rows.rows(), rows.rows().size(), NodeRows.digestOf(rows.rows())));
    }

    @Test
    void refusesNoVotersAndUnknownSuccessorButRemovesAVoterWithoutAddress() {
        assertEquals(Reason.INVALID, changeVoters("", "abcde").reason());
        assertEquals(Reason.INVALID, transferTo("").reason());
        cluster.crash("e");
        cluster.names = names("abcd");
        cluster.start();
        assertEquals(Result.done("a,b,c,d"), changeVoters("", "e"));
    }

    @Test
    void changeThatHasBegunConflictsWithOthersAndMayEndAsUnknown() {
        cluster.passes =
                message -> !(message instanceof RaftPacket raft && raft.packet().hasEntries());
        Request begun = askForVoters("", "de");
        cluster.runUntil(() -> cluster.status("a").isJoint());
        assertEquals(Reason.CONFLICT, changeVoters("", "d").reason());
        assertEquals(Reason.BUSY, changeVoters("", "de").reason(), "a retry is no conflict");
        cluster.isolate("a");
        assertEquals(Reason.UNKNOWN, cluster.await(begun).reason());
    }

    @Test
    void statusShowsTheVoteAndOnlyEntriesThatTheLogStillHas() {
        cluster.isolate("a");
        long kept = cluster.status("a").lastIndex();
        cluster.burst("a", List.of("k=1", "k=2", "k=3"));
        cluster.start("a", false);
        assertEquals("a", cluster.node("a").status().votedFor());
        assertEquals(kept + 3, cluster.node("a").status().lastCommand());
        cluster.runUntil(() -> cluster.leader() != null);
        cluster.heal();
        cluster.run(30);
        NodeStatus status = cluster.node("a").status();
        assertTrue(status.lastCommand() <= kept);
        assertEquals(
                List.of(kept + 1),
                status.lastEntries().stream()
                        .map(LogEntry::index)
                        .filter(index -> index > kept)
                        .toList());
    }

    @Test
    void packetThatTheServerRejectsIsLoggedOnceAndStopsNothing() {
        RaftPacket forB = cluster.sent(RaftPacket.class).stream()
                .filter(packet -> packet.to().equals("b"))
                .findFirst()
                .orElseThrow();
        cluster.turn("c", Collections.nCopies(2, cluster.arrival(forB)));
        assertEquals(1, cluster.notices.size(), cluster.notices::toString);
        assertEquals(Map.of(), cluster.failures);
    }

    @Test
    void peerThatOnlySendsIsNotReportedAsReachable() {
        cluster.passes = message -> !message.to().equals("c");
        cluster.run(150);
        assertTrue(cluster.notices.toString().contains("a: c is unreachable"), cluster.notices::toString);
        assertFalse(cluster.notices.contains("a: c is reachable again"), cluster.notices::toString);
        cluster.heal();
        cluster.run(10);
        assertTrue(cluster.notices.contains("a: c is reachable again"), cluster.notices::toString);
    }
}
