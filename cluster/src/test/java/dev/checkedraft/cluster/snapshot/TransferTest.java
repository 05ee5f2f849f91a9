package dev.checkedraft.host.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cluster.kv.KvWrite;
import dev.checkedraft.cluster.kv.KvStore;
import dev.checkedraft.host.snapshot.SnapshotMessage.SnapshotPart;
import dev.checkedraft.host.snapshot.SnapshotMessage.SnapshotTaken;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.text.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransferTest {
    private static final Voters VOTERS = new Voters(List.of(List.of("a", "b"), List.of("a", "c")));

    private static InstallSnapshot snapshot(long term, long index) {
        return new InstallSnapshot(term, "a", "b", new Snapshot(index, term, VOTERS), index);
    }

    private static Map<String, String> rows(int count, int length) {
        Map<String, String> rows = new TreeMap<>();
        for (int k = 0; k < count; k++) {
            rows.put("k" + k, "v".repeat(length) + k);
        }
        return rows;
    }

    private static SnapshotMessage parse(String json) throws ProtocolException {
        return SnapshotMessage.parse(JsonFields.read(json.getBytes(StandardCharsets.UTF_8), "msg"));
    }

    private static SnapshotMessage serialized(SnapshotMessage message) throws ProtocolException {
        SnapshotMessage read = parse(JsonWriter.text(message.fields()));
        assertEquals(message, read);
        return read;
    }

    private static MemoryLimits limits(long keptBytes) {
        return new MemoryLimits(5, keptBytes, Long.MAX_VALUE, SnapshotMessage.MAX_ROWS);
    }

    /** All rows arrive over a network that loses, duplicates and reorders messages. */
    @Test
    void transfersCompleteSnapshot() throws ProtocolException {
        for (int seed = 1; seed <= 100; seed++) {
            Random random = new Random(seed);
            Map<String, String> rows = rows(random.nextInt(4000), random.nextInt(200));
            OutgoingSnapshots outgoing = new OutgoingSnapshots(SnapshotMessage.MAX_ROWS);
            IncomingSnapshot incoming = new IncomingSnapshot();
            List<SnapshotMessage> network = new ArrayList<>();
            if (random.nextBoolean()) {
                // Remains of another leader's snapshot.
                incoming.add(new SnapshotPart(
                        snapshot(1, 4), 0, 0, List.of(new SnapshotMessage.StateRow("old", "1")), false));
            }
            network.add(outgoing.begin(snapshot(2, 5), 0, rows, false, 0));
            Map<String, String> arrived = null;
            for (int tick = 1; arrived == null; tick++) {
                assertTrue(tick < 5000, "seed " + seed);
                SnapshotMessage again = outgoing.resend("b", tick);
                if (again != null) {
                    network.add(again);
                }
                if (network.isEmpty()) {
                    continue;
                }
                int at = random.nextInt(network.size());
                SnapshotMessage message = serialized(random.nextInt(10) == 0 ? network.get(at) : network.remove(at));
                if (random.nextInt(5) == 0) {
                    continue;
                }
                if (message instanceof SnapshotPart part) {
                    network.add(incoming.add(part));
                    arrived = incoming.complete(part);
                } else {
                    SnapshotPart next = outgoing.next((SnapshotTaken) message, tick);
                    if (next != null) {
                        network.add(next);
                    }
                }
            }
            assertEquals(rows, arrived, "seed " + seed);
        }
    }

    /** A restarted core does not know yet what is committed, although its state machine has applied it. */
    @Test
    void restartedCoreCompactsOnlyCommittedEntries() {
        Config config = Config.of("a", List.of("a"), 1);
        RaftNode node = RaftNode.restart(config, DurableState.INITIAL);
        KvStore machine = new KvStore();
        machine.apply(1, node.startElection().committed().get(0));
        for (int k = 2; k <= 20; k++) {
            machine.apply(
                    k, node.propose(KvWrite.openSession().encoded()).committed().get(0));
        }
        RaftNode again = RaftNode.restart(config, node.durableState());
        assertNull(new Snapshots(again, machine, null, limits(0), notice -> {}).compact(peer -> true));
        again.startElection();
        assertEquals(
                15,
                new Snapshots(again, machine, null, limits(0), notice -> {})
                        .compact(peer -> true)
                        .snapshot()
                        .index());
    }

    /** Returns a leader of a, b and c with 20 entries, which has no response from b yet. */
    private static RaftNode leader(KvStore machine) {
        RaftNode leader = RaftNode.restart(Config.of("a", List.of("a", "b", "c"), 1), DurableState.INITIAL);
        leader.startElection();
        leader.step(new Message.RequestVoteResponse(1, "c", "a", true));
        commit(leader, machine, 20);
        return leader;
    }

    /**
     * Entries after a snapshot are kept while it is sent: otherwise, under load, the follower would need one snapshot
     * after another.
     */
    @Test
    void keepsEntriesAfterSnapshotInTransfer() {
        KvStore machine = new KvStore();
        RaftNode leader = leader(machine);
        Snapshots snapshots = new Snapshots(leader, machine, null, limits(100_000), notice -> {});
        snapshots.compact(peer -> !peer.equals("b"));
        SnapshotPart first = (SnapshotPart) snapshots.offer("b", 0);
        assertEquals(20, first.snapshot().snapshot().index());

        commit(leader, machine, 200);
        snapshots.compact(peer -> !peer.equals("b"));
        assertEquals(20, leader.snapshot().index());
        leader.step(new Message.AppendEntriesResponse(1, "b", "a", true, 20));
        assertNull(snapshots.offer("b", 2));

        // The follower is receiving the entries now.
        commit(leader, machine, 300);
        snapshots.compact(peer -> true);
        assertEquals(20, leader.snapshot().index());
        leader.step(new Message.AppendEntriesResponse(1, "b", "a", true, 300));
        commit(leader, machine, 310);
        snapshots.compact(peer -> true);
        assertEquals(300, leader.snapshot().index());
    }

    /** If the entries would take too much memory, they are compacted, and the follower needs another snapshot. */
    @Test
    void sendsNextSnapshotIfTooManyEntriesFollow() {
        KvStore machine = new KvStore();
        RaftNode leader = leader(machine);
        Snapshots snapshots = new Snapshots(leader, machine, null, limits(1000), notice -> {});
        snapshots.compact(peer -> true);
        SnapshotPart first = (SnapshotPart) snapshots.offer("b", 0);
        assertEquals(20, first.snapshot().snapshot().index());
        assertNull(snapshots.offer("b", 1));

        commit(leader, machine, 40);
        snapshots.compact(peer -> true);
        leader.step(new Message.AppendEntriesResponse(1, "b", "a", true, 20));
        SnapshotPart second = (SnapshotPart) snapshots.offer("b", 2);
        assertEquals(40, second.snapshot().snapshot().index());
    }

    /** The leader and c commit and apply new entries, up to this index. */
    private static void commit(RaftNode leader, KvStore machine, long last) {
        while (leader.lastIndex() < last) {
            leader.append(KvWrite.openSession().encoded());
        }
        List<Entry> committed = leader.step(new Message.AppendEntriesResponse(1, "c", "a", true, last))
                .committed();
        for (Entry entry : committed) {
            machine.apply(machine.applied() + 1, entry);
        }
    }

    @Test
    void limitsPartToFrame() {
        SnapshotPart first =
                new OutgoingSnapshots(SnapshotMessage.MAX_ROWS).begin(snapshot(2, 5), 0, rows(1000, 4000), false, 0);
        int characters =
                first.rows().stream().mapToInt(row -> row.value().length()).sum();
        assertTrue(!first.isLast() && characters > 100_000 && characters < 200_000, characters + " characters");
    }

    @Test
    void ignoresResponsesToOtherSnapshots() {
        OutgoingSnapshots outgoing = new OutgoingSnapshots(SnapshotMessage.MAX_ROWS);
        outgoing.begin(snapshot(2, 5), 0, rows(5000, 1), false, 0);
        assertTrue(outgoing.isSending("b", 2, 4));
        assertNull(outgoing.next(new SnapshotTaken("b", "a", 1, 5, 1024), 1));
        assertNull(outgoing.next(new SnapshotTaken("b", "a", 2, 4, 1024), 1));
        assertNull(outgoing.next(new SnapshotTaken("c", "a", 2, 5, 1024), 1));
        SnapshotPart next = outgoing.next(new SnapshotTaken("b", "a", 2, 5, 1024), 1);
        assertEquals(1024, next == null ? 0 : next.first());
        outgoing.end("b");
        assertNull(outgoing.next(new SnapshotTaken("b", "a", 2, 5, 2048), 1));
    }

    @Test
    void serializesDigest() throws ProtocolException {
        for (long digest : new long[] {0, 7, -1, Long.MIN_VALUE}) {
            serialized(new SnapshotMessage.StateDigest("b", "a", 3, 8, digest));
        }
    }

    /** Nodes of other versions send and expect these texts. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "'SnapshotPart','from':'a','to':'b','term':4,'index':2,'lastTerm':3,'voters':[['a']],'leaderCommit':5,"
                        + "'start':6,'first':7,'rows':[['k','v']],'isLast':false",
                "'SnapshotTaken','from':'a','to':'b','term':1,'index':2,'next':3",
                "'StateDigest','from':'a','to':'b','term':1,'index':2,'digest':'ff00000000000003'",
                "'StateRequest','from':'a','to':'b','start':1",
                "'NoState','from':'a','to':'b','start':1"
            })
    void keepsFormatOfMessages(String fields) throws ProtocolException {
        String json = ("{'type':" + fields + "}").replace('\'', '"');
        assertEquals(json, JsonWriter.text(parse(json).fields()));
        assertThrows(ProtocolException.class, () -> parse(json.replace("}", ",\"more\":1}")));
    }

    @Test
    void refusesInvalidMessages() throws ProtocolException {
        String part = "{\"type\":\"SnapshotPart\",\"from\":\"a\",\"to\":\"b\",\"term\":1,\"index\":1,\"lastTerm\":1,"
                + "\"voters\":[[\"a\"]],\"leaderCommit\":1,\"first\":0,\"rows\":[[\"k\",\"v\"]],\"isLast\":true}";
        assertTrue(parse(part) instanceof SnapshotPart);
        for (String[] change : new String[][] {
            {"[\"k\",\"v\"]", "[\"k\"]"},
            {"[\"k\",\"v\"]", "[\"k\",1]"},
            {"[[\"k\",\"v\"]]", "7"},
            {"\"term\":1", "\"term\":0"},
            {"\"index\":1", "\"index\":0"},
            {"\"index\":1", "\"index\":-1"},
            {"[[\"a\"]]", "[]"},
            {"[[\"a\"]]", "[[]]"},
            {"\"isLast\":true", "\"isLast\":1"},
            {"\"first\":0,", ""},
            {"\"first\":0", "\"more\":1,\"first\":0"}
        }) {
            assertTrue(part.contains(change[0]));
            Exception e = assertThrows(Exception.class, () -> parse(part.replace(change[0], change[1])), change[1]);
            assertTrue(e instanceof ProtocolException || e instanceof IllegalArgumentException, e::toString);
        }
    }
}
