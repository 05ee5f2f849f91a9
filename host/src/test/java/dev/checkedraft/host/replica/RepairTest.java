package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.RowChange.Install;
import dev.checkedraft.host.disk.RowChange.Stage;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.message.PeerMessage.DigestRequest;
import dev.checkedraft.host.message.PeerMessage.SnapshotPart;
import dev.checkedraft.host.table.Assignments;
import dev.checkedraft.host.table.NodeRows;
import dev.checkedraft.host.table.ReplicatedState;
import dev.checkedraft.server.Save;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the repair of nodes that have applied the same entries, but differ, as earlier versions could leave them. */
class RepairTest {
    private static final List<String> IDS = List.of("a", "b", "c", "d", "e");

    /** The index of the last entry in the saved state machines. */
    private static final int APPLIED = 2_000;

    private final TestCluster cluster = new TestCluster("abcde", id -> new Assignments());
    private String firstLeader = null;

    private static Map<String, String> rows() {
        Map<String, String> rows = new HashMap<>();
        for (int k = 1; k <= 300; k++) {
            rows.put("key old" + k, "value " + k);
            rows.put("ses " + k, "0 " + k + " 200 {}");
        }
        return rows;
    }

    /** Saves a state machine on a node's new disk. */
    private void save(String id, Map<String, String> rows) throws StoreException {
        cluster.loseDisk(id);
        Snapshot snapshot = new Snapshot(APPLIED, 1, Voters.of(IDS));
        Save state = new NodeIdentity("test", id, IDS)
                .server()
                .create(new DurableState(new HardState(1, null), snapshot, List.of()));
        cluster.store(id)
                .save(new Store.Changes(
                        state,
                        null,
                        new Install(
                                new Stage(1, List.copyOf(rows.entrySet())),
                                APPLIED,
                                rows.size(),
                                NodeRows.digestOf(rows))));
    }

    /** The writes are so few that nothing but a repair saves the rows. */
    private void start() {
        cluster.repairs = true;
        cluster.notices.clear();
        IDS.forEach(id -> cluster.start(id, false));
        firstLeader = null;
    }

    /** Runs the nodes while a client overwrites some of the old rows. */
    private void run(int ticks) {
        for (int tick = 0; tick < ticks; tick++) {
            if (tick % 3 == 0 && cluster.leader() != null) {
                cluster.write(cluster.leader(), "old" + (1 + tick % 7) + "=v" + tick);
            }
            cluster.run(1);
            firstLeader = firstLeader == null ? cluster.leader() : firstLeader;
        }
        cluster.run(NodeSettings.HEARTBEAT);
    }

    private long states() {
        return IDS.stream()
                .map(id -> cluster.node(id).status().digest())
                .distinct()
                .count();
    }

    /** Whoever leads first, the rows that a majority has are kept, and saved at once. */
    @Test
    void majorityReplacesOtherRows() throws StoreException {
        Set<Boolean> oddNodeLed = new HashSet<>();
        for (List<String> odd : List.of(List.of("a"), List.of("b", "c"), List.of("d", "e"), List.of("a", "e"))) {
            for (String id : IDS) {
                Map<String, String> rows = rows();
                if (odd.contains(id)) {
                    rows.keySet().removeIf(name -> name.hashCode() % 3 == odd.indexOf(id));
                    rows.put("key only here", id);
                }
                save(id, rows);
            }
            start();
            run(200);
            oddNodeLed.add(odd.contains(firstLeader));
            for (int life = 0; life < 2; life++) {
                for (String id : IDS) {
                    ReplicatedState state = cluster.node(id).state();
                    assertEquals("value 300", state.rows().get("key old300"), odd::toString);
                    assertNull(state.rows().get("key only here"), odd::toString);
                    assertEquals(300, state.sessions(), odd::toString);
                }
                assertEquals(life == 0, !cluster.notices.isEmpty(), cluster.notices::toString);
                // The restart checks that the repair was saved.
                start();
                run(100);
            }
        }
        assertEquals(Set.of(true, false), oddNodeLed);
    }

    /** Then an operator has to choose, by restoring a backup of one node. */
    @Test
    void replacesNothingWithoutMajority() throws StoreException {
        for (String id : IDS) {
            Map<String, String> rows = rows();
            rows.put("key group", id.equals("e") ? "c" : IDS.indexOf(id) < 2 ? "a" : "b");
            save(id, rows);
        }
        start();
        run(1_500);
        assertEquals(3, states());
        assertTrue(
                cluster.notices.stream().allMatch(notice -> notice.contains(" has other rows than this leader")),
                cluster.notices::toString);
        assertTrue(cluster.notices.size() >= 6, cluster.notices::toString);
    }

    @Test
    void commandsAfterARepairWaitForItsLastPart() {
        cluster.passes = message -> !(message instanceof DigestRequest request && request.round() > 0);
        cluster.start().run(5);
        ReplicatedState state = cluster.node("e").state();
        long index = state.applied() + 1;
        cluster.deliver(new SnapshotPart(
                "a", "e", 1, index, null, 0, List.copyOf(state.rows().all().entrySet()), false));
        cluster.write("a", "first=applied");
        cluster.elect("b"); // an entry without a command
        cluster.write("a", "second=applied");
        cluster.run(5);
        assertEquals(index, state.applied());
        cluster.deliver(
                new SnapshotPart("a", "e", 1, index, null, 1, List.of(Map.entry("key first", "repaired")), true));
        assertEquals("repaired", state.query("first").text());
        assertEquals("applied", state.query("second").text());
    }

    @Test
    void repairOfAnIdleNodeSurvivesACrash() {
        cluster.start().run(30);
        cluster.deliver(new SnapshotPart(
                "a",
                "e",
                1,
                cluster.node("e").state().applied(),
                null,
                0,
                List.of(Map.entry("key k", "repaired")),
                true));
        cluster.run(1);
        cluster.start("e", false);
        assertEquals("repaired", cluster.node("e").state().query("k").text());
    }
}
