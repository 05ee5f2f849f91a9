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
        assertEquals("no node leads, 9 ticks after the last fault", e.what());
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
        throw new AssertionError("no node leads");
    }
}
