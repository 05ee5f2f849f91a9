package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Guard;
import dev.checkedraft.host.message.PeerMessage.RaftPacket;
import dev.checkedraft.host.message.PeerMessage.Reply;
import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import dev.checkedraft.host.table.Result;
import dev.checkedraft.server.StepObserver;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The host keeps its side of the server's contract, relies on the server's side, and stops with its server. */
class ServerContractTest {
    private final TestCluster cluster = new TestCluster("abc", Register::new);
    private long leaderApplyNanos = 0;

    private final class Register implements StateMachine {
        private final String node;

        Register(String node) {
            this.node = node;
        }

        @Override
        public String apply(String command, Table table) {
            cluster.now += node.equals("a") ? leaderApplyNanos : 0;
            table.put("x", command);
            return command;
        }

        @Override
        public String query(String question, Table table) {
            return table.get("x");
        }
    }

    private void start(boolean hasLeases) {
        cluster.hasLeases = hasLeases;
        cluster.start().await(cluster.write("a", "old"));
        cluster.run(5);
        assertEquals(hasLeases, cluster.status("a").hasLease());
    }

    /** Without the leader's replies, b can answer only by applying the command itself. */
    private void writeOnFollower() {
        cluster.passes = message -> !(message instanceof Reply);
        assertEquals(Result.done("new"), cluster.await(cluster.write("b", "new")));
        cluster.heal();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readWaitsUntilSlowLeaderHasAppliedWhatFollowerAnswered(boolean hasLeases) {
        leaderApplyNanos = 6_000_000;
        start(hasLeases);
        cluster.burst("b", Collections.nCopies(60, "old"));
        writeOnFollower();
        assertTrue(
                cluster.node("a").state().applied() < cluster.node("b").state().applied());

        assertEquals(Result.done("new"), cluster.await(cluster.read("a", "x")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leaderWithSlowDiskReadsWhatFollowerAnswered(boolean hasLeases) {
        start(hasLeases);
        cluster.diskNanos = id -> id.equals("a") ? 1_000_000_000L : 0;
        writeOnFollower();

        assertEquals(Result.done("new"), cluster.await(cluster.read("a", "x")));
    }

    @Test
    void writeThatFollowerAnsweredSurvivesWithoutThatFollower() {
        start(false);
        cluster.crash("c");
        cluster.diskNanos = id -> id.equals("a") ? 1_000_000_000L : 0;
        writeOnFollower();

        cluster.crash("b");
        cluster.diskNanos = id -> 0;
        cluster.start("a", false);
        cluster.start("c", false);
        cluster.elect("a");

        assertEquals(Result.done("new"), cluster.await(cluster.read("a", "x")));
    }

    @Test
    void serverWhoseStateIsStillQueuedSendsNothing() {
        cluster.diskNanos = id -> id.equals("c") ? NodeSettings.TICK.toNanos() * 200 : 0;
        cluster.start().await(cluster.write("a", "old"));
        cluster.run(10);
        assertNull(cluster.store("c").state());
        assertTrue(cluster.status("c").lastIndex() > 0);
        assertTrue(cluster.sent.stream()
                .noneMatch(sent -> sent instanceof RaftPacket && sent.from().equals("c")));

        cluster.crash("c");
        cluster.diskNanos = id -> 0;
        cluster.start("c", false);
        cluster.runUntil(() -> cluster.node("c").state().applied() > 0);
        cluster.crash("b");
        assertEquals(Result.done("old"), cluster.await(cluster.read("c", "x")));
    }

    @Test
    void receivedRowsAreDurableWithTheSaveThatNamesThem() {
        start(false);
        cluster.loseDisk("c");
        cluster.diskNanos = id -> id.equals("c") ? NodeSettings.TICK.toNanos() * 5 : 0;
        cluster.start("c", false);
        cluster.runUntil(() -> cluster.store("c").state() != null);
        assertNotNull(cluster.store("c").state().snapshot());

        cluster.passes = message -> false;
        cluster.start("c", false);

        assertEquals(
                cluster.node("a").state().rows().all(),
                cluster.node("c").state().rows().all());
    }

    /** A {@link NodeFailure} would mark the data as untrusted, and keep the node from restarting. */
    @Test
    void failedStepIsNeitherRefusedMessageNorDataLoss() {
        RuntimeException bug = new IllegalArgumentException("injected");
        cluster.observer = new StepObserver() {
            @Override
            public void confirmed(Guard.Confirm request) {
                throw bug;
            }
        };
        start(false);

        Throwable thrown = assertThrows(IllegalStateException.class, () -> cluster.read("a", "x"));

        assertSame(bug, thrown.getCause());
        assertEquals(Map.of(), cluster.failures);
    }
}
