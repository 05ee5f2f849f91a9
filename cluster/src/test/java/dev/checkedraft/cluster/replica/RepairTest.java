package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.MemoryStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.cluster.kv.KvWrite;
import dev.checkedraft.cluster.kv.KvWrite.Op;
import dev.checkedraft.cluster.kv.KvStore;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the repair of nodes that have applied the same entries, but differ, as earlier versions could leave them. */
class RepairTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3", "n4", "n5");

    /** The index of the last entry in the saved state machines. */
    private static final int APPLIED = 2_000;

    private final Map<String, Store> stores = new TreeMap<>();
    private final Map<String, KvStore> machines = new TreeMap<>();
    private final Map<String, Replica> replicas = new TreeMap<>();
    private final List<Input.PeerMessage> network = new ArrayList<>();
    private final List<String> notices = new ArrayList<>();
    private String firstLeader = "";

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
        Store disk = new MemoryStore();
        Snapshot snapshot = new Snapshot(APPLIED, 1, Voters.of(IDS));
        disk.save(new Store.Changes(
                new HardState(1, null),
                List.of(),
                null,
                new Store.Checkpoint(snapshot, true, APPLIED, new HashMap<>(rows), rows.size())));
        stores.put(id, disk);
    }

    private void start() throws StoreException {
        network.clear();
        notices.clear();
        firstLeader = "";
        for (String id : IDS) {
            KvStore machine = new KvStore();
            machines.put(id, machine);
            Config config = new Config(id, IDS, 10, 20, 3, 60, 1);
            // So many entries are kept that nothing but a repair saves the state machine.
            Replica.Parts parts = new Replica.Parts(machine, new PendingReads(), 1_000);
            replicas.put(id, new Replica(config, stores.get(id), null, parts, network::add, new Metrics()));
        }
    }

    /** Runs the nodes while a client overwrites some of the old keys. */
    private void run(int ticks) throws StoreException {
        for (int tick = 0; tick < ticks; tick++) {
            for (String id : IDS) {
                List<Input> inputs = new ArrayList<>(List.of(new Input.Tick()));
                network.stream().filter(message -> message.to().equals(id)).forEach(inputs::add);
                network.removeIf(message -> message.to().equals(id));
                if (tick % 3 == 0) {
                    KvWrite put = new KvWrite(Op.PUT, 0, 0, "old" + (1 + tick % 7), null, "v" + tick);
                    inputs.add(new Input.Write(put, outcome -> {}));
                }
                Replica replica = replicas.get(id);
                replica.turn(inputs);
                replica.takeNotices().forEach(notice -> notices.add(id + " " + notice));
                if (firstLeader.isEmpty() && replica.status().role().equals("Leader")) {
                    firstLeader = id;
                }
            }
        }
    }

    private long states() {
        return machines.values().stream().map(KvStore::digest).distinct().count();
    }

    /** Whoever leads first, the rows that a majority has are kept, and saved at once. */
    @Test
    void majorityReplacesOtherRows() throws StoreException {
        Set<Boolean> oddNodeLed = new HashSet<>();
        for (List<String> odd : List.of(List.of("n1"), List.of("n2", "n3"), List.of("n4", "n5"), List.of("n1", "n5"))) {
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
                for (KvStore machine : machines.values()) {
                    assertEquals("value 300", machine.get("old300"), odd::toString);
                    assertEquals(null, machine.get("only here"), odd::toString);
                    assertEquals(300, machine.sessions(), odd::toString);
                }
                assertEquals(life == 0, !notices.isEmpty(), notices::toString);
                // The restart checks that the repair was saved.
                start();
                run(100);
            }
        }
        assertEquals(Set.of(true, false), oddNodeLed);
    }

    /** Then an operator has to choose, by giving the other nodes an empty disk. */
    @Test
    void replacesNothingWithoutMajority() throws StoreException {
        for (String id : IDS) {
            Map<String, String> rows = rows();
            rows.put("key group", id.equals("n5") ? "c" : IDS.indexOf(id) < 2 ? "a" : "b");
            save(id, rows);
        }
        start();
        run(1_500);
        assertEquals(3, states());
        assertTrue(
                notices.stream().allMatch(notice -> notice.contains(" has other keys or sessions than this leader")),
                notices::toString);
        assertTrue(notices.size() >= 6, notices::toString);
    }
}
