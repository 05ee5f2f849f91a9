package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.MemoryStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.cluster.kv.KvWrite;
import dev.checkedraft.cluster.kv.KvWrite.Op;
import dev.checkedraft.cluster.kv.KvStore;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Voters;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that a node with an empty disk cannot make the cluster lose acknowledged writes. */
class EmptyNodeTest {
    private final List<String> ids = new ArrayList<>();
    private List<String> voters = List.of();
    private final Map<String, Store> disks = new TreeMap<>();
    private final Map<String, KvStore> machines = new TreeMap<>();
    private final Map<String, Replica> running = new TreeMap<>();
    private final List<Input.PeerMessage> network = new ArrayList<>();
    private final List<String> notices = new ArrayList<>();
    private long starts = 0;

    /** The writes that were acknowledged. */
    private final Set<String> written = new HashSet<>();

    private void members(int nodes, int initialVoters) {
        for (int k = 1; k <= nodes; k++) {
            ids.add("n" + k);
        }
        voters = ids.subList(0, initialVoters);
    }

    private void start(String... nodes) throws StoreException {
        for (String id : nodes) {
            KvStore machine = new KvStore();
            machines.put(id, machine);
            Config config = new Config(id, ids, 10, 20, 3, 16, starts, Voters.of(voters));
            Replica replica = new Replica(
                    config,
                    disks.computeIfAbsent(id, name -> new MemoryStore()),
                    null,
                    new Replica.Parts(machine, new PendingReads(), 20),
                    network::add,
                    new Metrics());
            replica.awaitState(++starts);
            running.put(id, replica);
        }
    }

    private void stop(String... nodes) {
        running.keySet().removeAll(List.of(nodes));
    }

    private void replaceDisk(String id) {
        stop(id);
        disks.remove(id);
    }

    private void run(int ticks) throws StoreException {
        run(ticks, new Random(7), 0);
    }

    private void run(int ticks, Random random, double loss) throws StoreException {
        for (int tick = 0; tick < ticks; tick++) {
            for (String id : List.copyOf(running.keySet())) {
                List<Input> inputs = new ArrayList<>(List.of(new Input.Tick()));
                for (Input.PeerMessage message : List.copyOf(network)) {
                    if (message.to().equals(id) && random.nextDouble() >= loss) {
                        inputs.add(message);
                    }
                }
                network.removeIf(message -> message.to().equals(id));
                running.get(id).turn(inputs);
                running.get(id).takeNotices().forEach(notice -> notices.add(id + " " + notice));
            }
            network.removeIf(message -> !running.containsKey(message.to()));
        }
    }

    private String leader() {
        return running.values().stream()
                .map(Replica::status)
                .filter(status -> status.role().equals("Leader"))
                .max((a, b) -> Long.compare(a.term(), b.term()))
                .map(Status::id)
                .orElse("");
    }

    private void write(int count) throws StoreException {
        for (int k = 0; k < count && !leader().isEmpty(); k++) {
            String key = "k" + (written.size() + 1) + "-" + starts + "-" + k;
            KvWrite put = new KvWrite(Op.PUT, 0, 0, key, null, key);
            running.get(leader()).turn(List.of(new Input.Write(put, outcome -> {
                if (outcome.status() == 200) {
                    written.add(key);
                }
            })));
            run(2);
        }
    }

    private void checkAllWritten(String... nodes) {
        for (String id : nodes) {
            for (String key : written) {
                assertEquals(key, machines.get(id).get(key), id);
            }
        }
    }

    @Test
    void newClusterStartsOnceAllNodesHaveAnswered() throws StoreException {
        members(3, 3);
        start("n1", "n2");
        run(100);
        assertEquals("", leader());
        assertTrue(notices.stream().allMatch(notice -> notice.contains("once [n3] has answered")), notices::toString);
        assertEquals(2, notices.size());
        start("n3");
        run(60);
        assertFalse(leader().isEmpty());
        write(3);
        assertEquals(3, written.size());
    }

    /** n2 misses the writes, n3 loses them with its disk: without n1, the two must not lead. */
    @Test
    void emptyNodeDoesNotElectNodeThatLacksWrites() throws StoreException {
        members(3, 3);
        start("n1", "n2", "n3");
        run(60);
        stop("n2");
        run(60);
        write(50);
        assertEquals(50, written.size());
        replaceDisk("n3");
        stop("n1");
        start("n2", "n3");
        run(200);
        assertEquals("", leader());
        start("n1");
        run(100);
        write(1);
        run(20);
        checkAllWritten("n1", "n2", "n3");
        assertTrue(notices.stream().anyMatch(notice -> notice.startsWith("n3 has received")), notices::toString);

        // From now on, n3 counts again.
        stop("n1");
        run(60);
        write(5);
        assertEquals(56, written.size());
    }

    /** The cluster began with n1 alone, which then lost its vote, and now its disk. */
    @Test
    void emptyInitialVoterDoesNotLead() throws StoreException {
        members(4, 1);
        start("n1", "n2", "n3", "n4");
        run(60);
        running.get("n1")
                .turn(List.of(new Input.ChangeVoters(List.of("n2", "n3", "n4"), List.of("n1"), outcome -> {})));
        run(100);
        write(10);
        assertEquals(10, written.size());
        replaceDisk("n1");
        stop("n2", "n3", "n4");
        start("n1");
        run(100);
        assertEquals("", leader());
        start("n2", "n3", "n4");
        run(100);
        checkAllWritten("n1", "n2", "n3", "n4");
        assertEquals(
                List.of(List.of("n2", "n3", "n4")), running.get("n1").status().voters());
    }

    /** Disks are replaced one after the other while messages are lost and nodes restart. */
    @Test
    void keepsWritesWhileDisksAreReplaced() throws StoreException {
        for (int nodes : new int[] {3, 5}) {
            for (int seed = 1; seed <= 30; seed++) {
                ids.clear();
                disks.clear();
                running.clear();
                network.clear();
                written.clear();
                members(nodes, nodes);
                String[] all = ids.toArray(String[]::new);
                start(all);
                run(60);
                Random random = new Random(seed);
                String replaced = "";
                for (int step = 0; step < 20; step++) {
                    String id = ids.get(random.nextInt(nodes));
                    boolean hasState =
                            replaced.isEmpty() || running.get(replaced).status().lastIndex() > 0;
                    if (hasState && random.nextBoolean()) {
                        replaced = id;
                        replaceDisk(id);
                    } else {
                        stop(id);
                    }
                    run(random.nextInt(30), random, 0.2);
                    write(2);
                    start(id);
                    run(random.nextInt(60), random, 0.2);
                    write(2);
                }
                run(200);
                write(1);
                run(20);
                assertTrue(written.size() > 20, written.size() + " writes");
                checkAllWritten(all);
            }
        }
    }
}
