package dev.checkedraft.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Voters;
import dev.checkedraft.options.PreVoting.PreVote;
import dev.checkedraft.options.PreVoting.PreVoteResponse;
import dev.checkedraft.options.Transfer.TimeoutNow;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests each optional feature on a single node. */
@SuppressWarnings("deprecation") // the deprecated classes must keep working
class OptionsTest {
    private static final List<String> SERVERS = List.of("a", "b", "c", "d", "e");

    @Test
    void leaderStepsDownWithoutQuorum() {
        RaftNode node = leader();
        CheckQuorum quorum = new CheckQuorum(node);
        for (int tick = 1; tick <= 200; tick++) {
            assertFalse(quorum.tick(), "tick " + tick);
            if (tick % 20 == 0) {
                quorum.heard("b");
                quorum.heard("c");
            }
        }
        for (int tick = 0; tick < 20; tick++) {
            assertFalse(quorum.tick());
            quorum.heard("b");
        }
        assertTrue(quorum.tick());
    }

    private static RaftNode leader() {
        RaftNode node = RaftNode.restart(Config.of("a", SERVERS, 1), DurableState.INITIAL);
        node.startElection();
        node.step(new Message.RequestVoteResponse(1, "b", "a", true));
        node.step(new Message.RequestVoteResponse(1, "c", "a", true));
        assertTrue(node.isLeader());
        return node;
    }

    /** Two of the five have no vote. */
    private static RaftNode leaderOfThree() {
        Config config = new Config("a", SERVERS, 10, 20, 3, 16, 1, Voters.of(Set.of("a", "b", "c")));
        RaftNode node = RaftNode.restart(config, DurableState.INITIAL);
        node.startElection();
        node.step(new Message.RequestVoteResponse(1, "b", "a", true));
        return node;
    }

    @Test
    void singleServerNeedsNoPreVote() {
        RaftNode node = RaftNode.restart(Config.of("a", List.of("a"), 1), DurableState.INITIAL);
        PreVoting preVoting = new PreVoting(node);
        for (int tick = 0; tick < 30; tick++) {
            preVoting.tick();
        }
        assertTrue(node.isLeader());
    }

    @Test
    void countsOnlyResponsesToPendingPreVote() {
        RaftNode node = RaftNode.restart(Config.of("a", SERVERS, 1), DurableState.INITIAL);
        PreVoting preVoting = new PreVoting(node);
        PreVoteResponse granted = new PreVoteResponse(1, "b", "a", true);
        assertNull(preVoting.step(granted).ready());
        List<PreVoting.Message> asked = List.of();
        while (asked.isEmpty()) {
            asked = preVoting.tick().messages();
        }
        assertEquals(new PreVote(1, "a", "b", 0, 0), asked.get(0));
        preVoting.step(granted);
        preVoting.step(granted);
        preVoting.step(new PreVoteResponse(0, "c", "a", true));
        preVoting.step(new PreVoteResponse(1, "c", "a", false));
        assertEquals(0, node.currentTerm());
        preVoting.step(new PreVoteResponse(1, "d", "a", true));
        assertEquals(1, node.currentTerm());
        // No PreVote is pending after the election.
        assertNull(preVoting.step(new PreVoteResponse(2, "e", "a", true)).ready());
    }

    // ------------------------------------------------------------------------------------------------------- transfer

    /** Such a transfer would block proposals for an election timeout, in vain. */
    @Test
    void successorMustRespond() {
        RaftNode node = leader();
        CheckQuorum quorum = new CheckQuorum(node);
        Transfer transfer = new Transfer(node, quorum);
        for (int tick = 0; tick < 11; tick++) {
            quorum.tick();
            quorum.heard("b");
        }
        assertThrows(IllegalStateException.class, () -> transfer.begin("c"));
        assertNull(transfer.successor());
        transfer.begin("b");
        assertEquals("b", transfer.successor());
    }

    @Test
    void acceptsTimeoutNowOnlyFromCurrentLeader() {
        RaftNode node = RaftNode.restart(Config.of("a", SERVERS, 1), DurableState.INITIAL);
        node.step(new Message.AppendEntries(4, "b", "a", 0, 0, List.of(), 0));
        Transfer transfer = new Transfer(node);
        assertNull(transfer.step(new TimeoutNow(3, "b", "a")));
        assertNull(transfer.step(new TimeoutNow(4, "c", "a")));
        assertNotEquals(null, transfer.step(new TimeoutNow(4, "b", "a")));
        assertEquals(5, node.currentTerm());
    }

    @Test
    void onlyLeaderTransfersLeadershipAndOnlyToVoter() {
        Config config = new Config("a", SERVERS, 10, 20, 3, 16, 1, Voters.of(Set.of("a", "b", "c")));
        RaftNode node = RaftNode.restart(config, DurableState.INITIAL);
        Transfer transfer = new Transfer(node);
        assertThrows(IllegalStateException.class, () -> transfer.begin("b"));
        node.startElection();
        node.step(new Message.RequestVoteResponse(1, "b", "a", true));
        assertThrows(IllegalArgumentException.class, () -> transfer.begin("a"));
        assertThrows(IllegalArgumentException.class, () -> transfer.begin("d"));
        transfer.begin("b");
        assertEquals("b", transfer.successor());
        assertEquals(new TreeSet<>(SERVERS), new TreeSet<>(node.config().servers()));
    }

    // --------------------------------------------------------------------------------------------------------- voters

    private static void acknowledge(RaftNode leader, String... peers) {
        for (String peer : peers) {
            leader.step(new Message.AppendEntriesResponse(leader.currentTerm(), peer, "a", true, leader.lastIndex()));
        }
    }

    @Test
    void changesVotersInStepsUntilRequestIsCommitted() {
        RaftNode node = leader();
        VoterChange change = new VoterChange(node);
        change.begin(Set.of("a", "b"));
        for (int steps = 0; steps < 2; steps++) {
            assertNull(change.tick());
            acknowledge(node, "b", "c");
            assertNotNull(change.tick());
            assertFalse(change.isDone());
        }
        acknowledge(node, "b");
        assertTrue(change.isDone());
        assertEquals(Voters.of(Set.of("a", "b")), node.voters());
    }

    /** Its vote would delay commits until its log is complete. */
    @Test
    void serverThatLacksEntriesGetsNoVote() {
        RaftNode node = leaderOfThree();
        for (int k = 0; k < 20; k++) {
            node.propose("v" + k);
        }
        acknowledge(node, "b");
        VoterChange change = new VoterChange(node);
        change.begin(Set.of("a", "b", "c", "d"));
        assertNull(change.tick());
        assertEquals("d still lacks 21 entries", change.obstacle());
        acknowledge(node, "d");
        assertNotNull(change.tick());
    }

    /** An operator may have requested a different change from another leader since. */
    @Test
    void requestExpiresWithItsTerm() {
        RaftNode node = leader();
        node.step(new Message.AppendEntriesResponse(1, "b", "a", true, 1));
        node.step(new Message.AppendEntriesResponse(1, "c", "a", true, 1));
        VoterChange change = new VoterChange(node);
        change.begin(Set.of("a", "b", "c", "d"));
        node.step(new Message.AppendEntries(2, "b", "a", 1, 1, List.of(), 1));
        node.startElection();
        node.step(new Message.RequestVoteResponse(3, "b", "a", true));
        node.step(new Message.RequestVoteResponse(3, "c", "a", true));
        node.step(new Message.AppendEntriesResponse(3, "b", "a", true, 2));
        node.step(new Message.AppendEntriesResponse(3, "c", "a", true, 2));
        assertTrue(node.isLeader() && node.commitIndex() == 2, () -> node.role() + " " + node.commitIndex());
        for (int tick = 0; tick < 10; tick++) {
            assertNull(change.tick());
        }
        change.begin(Set.of("a", "b", "c", "d"));
        assertNotNull(change.tick());
    }

    private static void hear(VoterChange change, CheckQuorum quorum, String... heard) {
        for (int tick = 0; tick < 10; tick++) {
            assertNull(change.tick());
            quorum.tick();
            for (String server : heard) {
                quorum.heard(server);
            }
        }
    }

    /** Otherwise nothing could be committed any more, not even a configuration that undoes the change. */
    @Test
    void unresponsiveServerGetsNoVoteAndRespondingServersRemainQuorum() {
        RaftNode node = leaderOfThree();
        acknowledge(node, "b");
        CheckQuorum quorum = new CheckQuorum(node);
        VoterChange change = new VoterChange(node, quorum);
        quorum.heard("c");
        quorum.heard("d");

        change.begin(Set.of("a", "b", "c", "d"));
        hear(change, quorum, "b");
        assertEquals("d does not respond", change.obstacle());
        assertTrue(change.giveUp());
        quorum.heard("d");
        hear(change, quorum, "b", "d");
        assertEquals(Voters.of(Set.of("a", "b", "c")), node.voters());

        change.begin(Set.of("a", "c"));
        hear(change, quorum, "b", "d");
        assertEquals("too few of the voters {a,c} respond", change.obstacle());

        change.begin(Set.of("a", "b", "c", "d"));
        assertNull(change.tick());
        quorum.tick();
        quorum.heard("b");
        quorum.heard("d");
        assertNotNull(change.tick());
        assertFalse(change.giveUp());
    }

    @Test
    void onlyLeaderChangesVotersAndOnlyToKnownServers() {
        VoterChange idle = new VoterChange(RaftNode.restart(Config.of("a", SERVERS, 1), DurableState.INITIAL));
        assertThrows(IllegalStateException.class, () -> idle.begin(Set.of("a")));
        assertNull(idle.tick());
        VoterChange change = new VoterChange(leader());
        assertThrows(IllegalArgumentException.class, () -> change.begin(Set.of("a", "z")));
        assertThrows(IllegalArgumentException.class, () -> change.begin(Set.of()));
        assertFalse(change.isDone());
    }

    // ---------------------------------------------------------------------------------------------------------- reads

    /** A response to an earlier message does not prove leadership at the time of the read. */
    @Test
    void readIsConfirmedByQuorumOfLaterResponses() {
        Voters voters = Voters.of(Set.of("a", "b", "c"));
        ReadRounds<String> reads = new ReadRounds<>();
        reads.add("first", 1);
        reads.begin("a");
        long first = reads.number();
        reads.add("second", 2);
        reads.begin("a");
        assertEquals(List.of(), reads.takeDone(voters));
        reads.heard("d", reads.number());
        assertEquals(List.of(), reads.takeDone(voters));
        reads.heard("b", first);
        assertEquals(List.of("first"), reads.takeDone(voters));
        reads.heard("c", reads.number());
        assertEquals(first + 1, reads.openNumber());
        assertEquals(List.of("second"), reads.takeDone(voters));
        assertEquals(0, reads.openNumber());
        assertEquals(first + 1, reads.number());
        assertFalse(reads.hasFresh());
    }

    @Test
    void takesReadsThatWaitTooLong() {
        ReadRounds<String> reads = new ReadRounds<>();
        reads.add("old", 1);
        reads.begin("a");
        reads.add("fresh", 5);
        assertEquals(List.of("old"), reads.takeOlderThan(5));
        assertEquals(List.of("fresh"), reads.takeOlderThan(6));
    }
}
