package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.message.PeerMessage;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.service.Table;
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
    void copyOfDoubtfulRowsDoesNotOutvoteTheRightNode() {
        TestCluster cluster = withWrongLeader(false);
        cluster.loseDisk("c");
        cluster.write("a", "x");
        cluster.run(30);
        cluster.start("c", false);
        cluster.run(100);
        assertEquals(Map.of(), cluster.failures);
        assertEquals(Reason.DIVERGED, cluster.await(cluster.read("b", "")).reason());
    }

    @Test
    void withoutAMajorityRequestsAreRefused() {
        TestCluster cluster = cluster("abc", false);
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
        cluster.start(odd, false);
        cluster.run(5);
        assertEquals("odd", cluster.node(odd).state().query("").text());
        assertEquals(Map.of(), cluster.failures);
    }
}
