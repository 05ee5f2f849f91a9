package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.MemoryStore;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.cluster.kv.KvWrite;
import dev.checkedraft.cluster.kv.KvWrite.Op;
import dev.checkedraft.cluster.kv.CommandResult;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.InvalidInputException;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests what a leader sends, and how it answers when another leader replaces it. */
class LeaderTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3", "n4", "n5");

    private final List<Replica> replicas = new ArrayList<>();
    private final List<Input.PeerMessage> network = new ArrayList<>();

    LeaderTest() throws StoreException {
        for (String id : IDS) {
            Config config = new Config(id, IDS, 10, 20, 3, AppendSize.MAX_ENTRIES, 1);
            replicas.add(new Replica(
                    config, new MemoryStore(), null, Replica.Parts.defaults(), network::add, new Metrics()));
        }
    }

    private Replica node(String id) {
        return replicas.get(IDS.indexOf(id));
    }

    /** Delivers the messages between these nodes; all others are lost. */
    private void deliver(String... ids) throws StoreException {
        Set<String> among = Set.of(ids);
        List<Input.PeerMessage> now = List.copyOf(network);
        network.clear();
        for (Input.PeerMessage sent : now) {
            if (among.contains(sent.from()) && among.contains(sent.to())) {
                node(sent.to()).turn(List.of(sent));
            }
        }
    }

    private void deliverAll(String... ids) throws StoreException {
        while (!network.isEmpty()) {
            deliver(ids);
        }
    }

    /** Lets these nodes hear from no leader for so long that they would vote for another. */
    private void forgetLeader(String... ids) throws StoreException {
        for (String id : ids) {
            for (int k = 0; k < 10; k++) {
                node(id).turn(List.of(new Input.Tick()));
            }
        }
        network.clear();
    }

    private void elect(String id, String... voters) throws StoreException {
        while (!node(id).status().role().equals("Leader")) {
            node(id).turn(List.of(new Input.Tick()));
            deliverAll(voters);
        }
    }

    /**
     * A new leader replaces the entry of a write. Another node still has the entry, wins the next election, and commits
     * it.
     */
    @Test
    void reportsUnknownResultOfReplacedWrite() throws StoreException {
        elect("n1", "n1", "n2", "n3", "n4", "n5");
        List<Integer> results = new ArrayList<>();
        KvWrite put = new KvWrite(Op.PUT, 0, 0, "a", null, "the write");
        node("n1").turn(List.of(new Input.Write(put, outcome -> results.add(outcome.status()))));
        deliver("n1", "n2");
        network.clear();

        forgetLeader("n4", "n5");
        while (!node("n3").status().role().equals("Leader")) {
            node("n3").turn(List.of(new Input.Tick()));
            while (network.stream().anyMatch(sent -> sent.type().contains("Vote"))) {
                network.removeIf(sent -> !sent.type().contains("Vote"));
                deliver("n3", "n4", "n5");
            }
        }
        network.clear();
        for (int k = 0; k < 6; k++) {
            node("n3").turn(List.of(new Input.Tick()));
            deliverAll("n3", "n1");
        }
        assertEquals(List.of(504), results);

        elect("n2", "n2", "n4", "n5");
        List<String> read = new ArrayList<>();
        node("n2").turn(List.of(new Input.Read("a", outcome -> read.add(outcome.json()))));
        for (int k = 0; k < 6; k++) {
            node("n2").turn(List.of(new Input.Tick()));
            deliverAll("n2", "n4", "n5");
        }
        assertEquals(List.of("{\"key\":\"a\",\"value\":\"the write\"}"), read);
    }

    /** Some node has lost acknowledged data, and continuing would make it worse. */
    @Test
    void stopsIfLeaderContradictsCommittedEntry() throws StoreException {
        elect("n1", "n1", "n2", "n3", "n4", "n5");
        long term = node("n1").status().term();
        assertEquals(1, node("n1").status().commitIndex());
        Message other = new AppendEntries(term + 1, "n2", "n1", 0, 0, List.of(new Entry(term + 1, "")), 0);
        InvalidInputException stops = assertThrows(
                InvalidInputException.class, () -> node("n1").turn(List.of(new Input.RaftMessage(other, 0))));
        assertTrue(String.valueOf(stops.getMessage()).contains("knows to be committed at index 1"), stops::toString);
    }

    private static List<Entry> entries(List<Input.PeerMessage> sent) {
        List<Entry> entries = new ArrayList<>();
        for (Input.PeerMessage one : sent) {
            if (one instanceof Input.RaftMessage from && from.message() instanceof AppendEntries append) {
                entries.addAll(append.entries());
            }
        }
        return entries;
    }

    /** Followers respond some turns later. Until then, the core offers them the same entries repeatedly. */
    @Test
    void sendsEachEntryOnceUnlessLost() throws StoreException {
        elect("n1", "n1", "n2", "n3", "n4", "n5");
        int entries = 0;
        for (int turn = 0; turn < 100; turn++) {
            int before = entries(network).size();
            KvWrite put = new KvWrite(Op.PUT, 0, 0, "k", null, String.valueOf(turn));
            node("n1").turn(List.of(new Input.Write(put, outcome -> {})));
            entries += entries(network).size() - before;
            if (turn % 5 == 4) {
                deliver("n1", "n2", "n3", "n4", "n5");
            }
        }
        assertTrue(entries >= 400 && entries < 440, entries + " entries sent for 100 writes to four followers");
        network.clear();
        for (int k = 0; k < 20; k++) {
            node("n1").turn(List.of(new Input.Tick()));
            deliverAll("n1", "n2", "n3", "n4", "n5");
        }
        replicas.forEach(replica -> assertEquals(101, replica.status().commitIndex()));
    }

    private CommandResult request(Function<CommandResult.Reply, Input> question, String... ids) throws StoreException {
        List<CommandResult> results = new ArrayList<>();
        node("n1").turn(List.of(question.apply(results::add)));
        for (int tick = 0; tick < 40 && results.isEmpty(); tick++) {
            node("n1").turn(List.of(new Input.Tick()));
            deliverAll(ids);
        }
        assertEquals(1, results.size());
        return results.get(0);
    }

    private CommandResult changeVoters(List<String> add, List<String> remove, String... ids) throws StoreException {
        return request(reply -> new Input.ChangeVoters(add, remove, reply), ids);
    }

    /** n1 has removed n5, and is cut off. It cannot know whether the next leader has added n5 again. */
    @Test
    void leaderWithoutQuorumConfirmsNoRemoval() throws StoreException {
        String[] all = {"n1", "n2", "n3", "n4", "n5"};
        elect("n1", all);
        String removed = "{\"voters\":[\"n1\",\"n2\",\"n3\",\"n4\"]}";
        assertEquals(removed, changeVoters(List.of(), List.of("n5"), all).json());
        assertEquals(removed, changeVoters(List.of(), List.of("n5"), all).json());

        assertEquals(
                "{\"error\":\"too few of the voters {n1,n2,n3,n4} respond: no voter was changed, try again\"}",
                changeVoters(List.of(), List.of("n5"), "n1").json());
    }

    @Test
    void refusesImpossibleOperatorRequests() throws StoreException {
        elect("n1", "n1", "n2", "n3", "n4", "n5");
        assertEquals(
                "{\"error\":\"n3 cannot be both added and removed\"}",
                changeVoters(List.of("n3"), List.of("n3"), "n1", "n2").json());
        assertEquals(
                "{\"error\":\"expected only nodes of [n1, n2, n3, n4, n5], found n9\"}",
                changeVoters(List.of("n2"), List.of("n9"), "n1", "n2").json());
        String[] all = {"n1", "n2", "n3", "n4", "n5"};
        assertEquals(
                "{\"voters\":[\"n1\",\"n2\",\"n3\"]}",
                changeVoters(List.of(), List.of("n4", "n5"), all).json());

        // n3 and n4 stop.
        for (int tick = 0; tick < 15; tick++) {
            node("n1").turn(List.of(new Input.Tick()));
            deliverAll("n1", "n2", "n5");
        }
        CommandResult lead = request(reply -> new Input.TransferLeadership("n3", reply), "n1", "n2", "n5");
        assertEquals(409, lead.status());
        assertEquals("{\"error\":\"n3 does not respond and cannot lead\"}", lead.json());
        CommandResult add = changeVoters(List.of("n4"), List.of(), "n1", "n2", "n5");
        assertEquals(503, add.status());
        assertEquals("{\"error\":\"n4 does not respond: no voter was changed, try again\"}", add.json());
        KvWrite put = new KvWrite(Op.PUT, 0, 0, "a", null, "still writes");
        assertEquals(
                200,
                request(reply -> new Input.Write(put, reply), "n1", "n2", "n5").status());
        assertEquals(
                200,
                changeVoters(List.of("n5"), List.of("n3"), "n1", "n2", "n5").status());
    }

    /** A leader that is about to stop does this, so that the others need not wait for an election timeout. */
    @Test
    void transfersLeadership() throws StoreException {
        elect("n1", "n1", "n2", "n3", "n4", "n5");
        List<String> results = new ArrayList<>();
        node("n1").turn(List.of(new Input.TransferLeadership("n4", outcome -> results.add(outcome.json()))));
        for (int tick = 0; tick < 5 && results.isEmpty(); tick++) {
            node("n1").turn(List.of(new Input.Tick()));
            deliverAll("n1", "n2", "n3", "n4", "n5");
        }
        assertEquals(List.of("{\"leader\":\"n4\"}"), results);
        assertEquals("Leader", node("n4").status().role());
        assertEquals(2, node("n4").status().term());
    }
}
