package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.message.PeerMessage;
import dev.checkedraft.host.message.PeerMessage.DigestRequest;
import dev.checkedraft.host.message.PeerMessage.Outvoted;
import dev.checkedraft.host.message.PeerMessage.SnapshotPart;
import dev.checkedraft.host.message.PeerMessage.StateDigest;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.service.Table;
import dev.checkedraft.host.table.ReplicatedState;
import dev.checkedraft.host.table.Result;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes whose state machines have written different rows. */
class DifferentRowsTest {
    /** Each of these nodes adds its name to the command "odd". */
    private static TestCluster cluster(String odd, boolean repairs) {
        TestCluster cluster = new TestCluster("abc", id -> new Appender() {
            @Override
            public String apply(String command, Table table) {
                return super.apply(command.equals("odd") && odd.contains(id) ? command + id : command, table);
            }
        });
        cluster.repairs = repairs;
        // All have agreed before, which must not count afterwards.
        cluster.start().run(50);
        cluster.write("a", "odd");
        return cluster;
    }

    @Test
    void equalRowsRaiseNoAlarm() {
        TestCluster cluster = cluster("", false);
        for (int k = 0; k < 100; k++) {
            cluster.write("b", "x");
            cluster.run(1);
        }
        assertEquals(List.of(), cluster.notices);
        assertEquals(Map.of(), cluster.failures);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "c"})
    void outvotedNodeStopsAndIsFilledAgain(String odd) {
        TestCluster cluster = cluster(odd, false);
        cluster.run(80);
        assertEquals(Set.of(odd), cluster.failures.keySet());
        assertTrue(cluster.failures.get(odd).getMessage().contains("not deterministic"));
        assertEquals(Result.done("odd"), cluster.await(cluster.read("b", "")));

        cluster.failures.clear();
        cluster.loseDisk(odd);
        cluster.start(odd, false);
        cluster.run(80);
        assertEquals(Map.of(), cluster.failures);
        assertEquals(
                cluster.node("b").status().digest(), cluster.node(odd).status().digest());
    }

    /** Its rows are right again after each "clear", and its difference changes with each other command. */
    private static TestCluster withWrongLeader(boolean repairs) {
        TestCluster cluster = new TestCluster("abc", id -> new Appender() {
            @Override
            public String apply(String command, Table table) {
                if (command.equals("clear")) {
                    table.remove("all");
                    return "";
                }
                return super.apply(id.equals("a") ? "wrong" : command, table);
            }
        });
        cluster.repairs = repairs;
        return cluster.start();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 7, 1000})
    void onlyTheWrongLeaderLosesItsOfficeWhileWritesGoOn(int clearEvery) {
        for (boolean repairs : List.of(false, true)) {
            TestCluster cluster = withWrongLeader(repairs);
            Random random = new Random(clearEvery);
            for (int k = 0; k < 200; k++) {
                cluster.write("b", random.nextInt(clearEvery) == 0 ? "clear" : "x");
                cluster.passes = message -> !(message instanceof PeerMessage.StateDigest) || random.nextInt(3) > 0;
                cluster.run(1);
            }
            assertEquals(repairs ? Set.of() : Set.of("a"), cluster.failures.keySet());
            assertNotEquals("a", cluster.leader());
        }
    }

    @Test
    void outvotedLeaderRefusesRequestsWhileItCannotTransferLeadership() {
        TestCluster cluster = withWrongLeader(true);
        cluster.write("a", "x");
        cluster.passes = message -> !(message instanceof StateDigest);
        cluster.runUntil(() -> cluster.held.size() == 2);
        // The leader's successor gets no more messages.
        cluster.passes = message -> !message.to().equals("b");
        List.copyOf(cluster.held).forEach(cluster::deliver);
        cluster.run(1);
        assertEquals(Reason.DIVERGED, cluster.read("a", "").result.reason());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void copyOfDoubtfulRowsDoesNotOutvoteTheRightNode(boolean repairs) {
        TestCluster cluster = withWrongLeader(repairs);
        cluster.loseDisk("c");
        cluster.write("a", "x");
        cluster.run(30);
        cluster.start("c", false);
        cluster.run(100);
        assertEquals(Map.of(), cluster.failures);
        assertEquals(Reason.DIVERGED, cluster.await(cluster.read("b", "")).reason());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutAMajorityRequestsAreRefused(boolean repairs) {
        TestCluster cluster = cluster("abc", repairs);
        cluster.run(50);
        assertEquals(Reason.DIVERGED, cluster.await(cluster.read("b", "")).reason());
        assertEquals(Reason.DIVERGED, cluster.await(cluster.write("a", "x")).reason());
        assertEquals(Map.of(), cluster.failures);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "c"})
    void repairReplacesRowsWhileClientsWriteAndIsSaved(String odd) {
        TestCluster cluster = cluster(odd, true);
        for (int k = 0; k < 100; k++) {
            cluster.write("b", "");
            cluster.run(1);
        }
        cluster.assertAllIsReleased();
        cluster.start(odd, false);
        cluster.run(5);
        assertEquals("odd", cluster.node(odd).state().query("").text());
        assertEquals(Map.of(), cluster.failures);
    }

    @Test
    void onlyAStrictMajorityOfVotersDecides() {
        DigestRound round = new DigestRound(1, 1, "a", 7, Set.of("a", "b", "c", "d"));
        round.add("b", 7);
        round.add("learner", 7);
        round.add("odd learner", 8);
        assertFalse(round.confirmsLeader() || round.hasDifferentVoter());
        round.add("c", 8);
        round.add("d", 8);
        assertNull(round.betterLeader());
        assertEquals(Map.of(), round.takeOutvoted());
        round.add("d", 7);
        assertEquals(Map.of("c", 8L, "odd learner", 8L), round.takeOutvoted());
        assertEquals(Map.of(), round.takeOutvoted());
    }

    @Test
    void verdictOnRowsThatANodeDoesNotHaveIsIgnored() {
        TestCluster cluster = cluster("", false);
        ReplicatedState state = cluster.node("c").state();
        cluster.deliver(new Outvoted("a", "c", state.applied(), state.rows().digest() + 1));
        cluster.deliver(new Outvoted("a", "c", state.applied() + 5, state.rows().digest()));
        assertEquals(Map.of(), cluster.failures);
    }

    @Test
    void laggingFollowerAnswersTheEarliestRequestOfItsLatestLeader() {
        TestCluster cluster = cluster("", false);
        long next = cluster.status("a").lastIndex() + 1;
        cluster.passes = message -> !(message instanceof DigestRequest);
        cluster.sent.clear();
        cluster.deliver(new DigestRequest("b", "c", 1, next));
        cluster.deliver(new DigestRequest("a", "c", 2, next + 1));
        cluster.deliver(new DigestRequest("a", "c", 3, next + 9));
        cluster.burst("a", List.of("x", "y"));
        long digest = cluster.node("a").state().rows().digest();
        cluster.write("a", "z");
        cluster.run(5);
        assertEquals(List.of(new StateDigest("c", "a", 2, digest)), cluster.sent(StateDigest.class));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void requestsAreRefusedFromTheSecondDoubtfulRoundUntilALateDigestDecides(boolean repairs) {
        TestCluster cluster = cluster("c", repairs);
        cluster.passes =
                message -> !(message instanceof StateDigest && message.from().equals("b"));
        cluster.runUntil(() -> !cluster.notices.isEmpty());
        cluster.run(2);
        assertNull(cluster.read("b", "").result.reason());
        cluster.run(20);
        assertEquals(Reason.DIVERGED, cluster.read("b", "").result.reason());
        cluster.deliver(cluster.held.get(0));
        assertEquals(repairs ? Set.of() : Set.of("c"), cluster.failures.keySet());
        cluster.run(1);
        assertNull(cluster.read("b", "").result.reason());
    }

    @Test
    void slowRepairIsSentOnceAndEndsWithItsLeader() {
        TestCluster cluster = cluster("c", true);
        cluster.passes = message -> !(message instanceof SnapshotPart);
        cluster.run(80);
        assertEquals(
                1,
                cluster.sent(SnapshotPart.class).stream()
                        .map(SnapshotPart::copy)
                        .distinct()
                        .count());
        cluster.elect("b");
        assertFalse(cluster.node("a").state().rows().isFrozen());
    }
}
