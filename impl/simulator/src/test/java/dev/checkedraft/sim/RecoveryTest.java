package dev.checkedraft.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.safety.Property;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.Recover;
import dev.checkedraft.schedule.MessageRef;
import dev.checkedraft.schedule.Schedule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The decision that ends all faults ({@link Recover}). */
class RecoveryTest {
    private static Simulation after(String decisions) {
        Schedule schedule = Schedule.parse("nodes 3\n" + decisions);
        Simulation cluster = new Simulation(schedule.setup());
        schedule.decisions().forEach(cluster::step);
        return cluster;
    }

    @Test
    void clusterSettlesAndCommitsProposal() {
        Simulation cluster = after("seed 1\npartition n1\ncrash n2\n");
        assertTrue(cluster.step(new Recover(200)));
        for (int node = 1; node <= 3; node++) {
            RaftNode raft = cluster.node(node);
            assertTrue(raft != null && raft.commitIndex() == 2);
            assertEquals("recovered", raft.log().get(1).value());
        }
        assertFalse(cluster.links().anyCut());
        assertEquals(1, cluster.outcome(null).reached().count(Milestone.RECOVERY));
        assertEquals(3, cluster.steps());
    }

    /** Faults may end when a follower is about to start an election. The cluster must settle with either leader. */
    @Test
    void settlesWhenFollowerIsAboutToTimeOut() {
        boolean timedOut = false;
        for (int ticks = 1; !timedOut; ticks++) {
            Simulation cluster = after("recover 200\n");
            long elections = cluster.outcome(null).reached().count(Milestone.ELECTION);
            int follower = leader(cluster) % 3 + 1;
            for (int tick = 0; tick < ticks; tick++) {
                cluster.step(new Decision.Tick(follower));
            }
            timedOut = cluster.outcome(null).reached().count(Milestone.ELECTION) > elections;
            assertTrue(cluster.step(new Recover(200)));
        }
    }

    /** No election can start before the shortest timeout has elapsed. */
    @Test
    void failsIfTimeIsTooShort() {
        Simulation cluster = after("");
        SafetyViolation e = assertThrows(SafetyViolation.class, () -> cluster.step(new Recover(9)));
        assertEquals(Property.PROGRESS, e.property());
        assertEquals("there is no leader, 9 ticks after the last fault", e.what());
    }

    /** Only n4 can win while n2 is down. It has no vote, and does not know that n1 counts on it. */
    @ParameterizedTest
    @ValueSource(strings = {"", "with prevote"})
    void bareQuorumElectsLearner(String options) {
        Schedule schedule = Schedule.parse("""
                nodes 4
                voters 3
                %s
                timeout n1
                deliver n1 n2 RequestVote
                deliver n2 n1 RequestVoteResponse
                deliver n1 n2 AppendEntries
                deliver n1 n3 AppendEntries
                deliver n1 n4 AppendEntries
                deliver n2 n1 AppendEntriesResponse
                change-voters n1 n1 n2 n3 n4
                crash n1
                timeout n2
                deliver n2 n3 RequestVote
                deliver n3 n2 RequestVoteResponse
                deliver n2 n4 AppendEntries
                crash n2
                restart n1
                recover 400
                """.formatted(options));
        Simulation cluster = new Simulation(schedule.setup());
        schedule.decisions().forEach(decision -> assertTrue(cluster.step(decision), decision.toString()));
    }

    /** With all three up, the leader stays. The other two would split their votes for ever, but real clocks drift. */
    @Test
    void bareQuorumRecoversWithEqualTimeouts() {
        Simulation cluster = after("election-timeout 10 10\ntimeout n1\n");
        assertTrue(cluster.step(new Recover(200)));
    }

    @Test
    void laterDecisionsCanReferToItsMessages() {
        Simulation cluster = after("recover 200\n");
        assertTrue(cluster.step(new Decision.Duplicate(
                new MessageRef(leader(cluster), leader(cluster) % 3 + 1, MessageKind.APPEND_ENTRIES, -1))));
    }

    private static int leader(Simulation cluster) {
        for (int node = 1; node <= 3; node++) {
            RaftNode raft = cluster.node(node);
            if (raft != null && raft.isLeader()) {
                return node;
            }
        }
        throw new AssertionError("there is no leader");
    }
}
