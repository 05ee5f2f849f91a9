package dev.checkedraft.host.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.message.PeerMessage;
import dev.checkedraft.host.message.PeerMessage.SnapshotPart;
import dev.checkedraft.host.message.PeerMessage.SnapshotTaken;
import dev.checkedraft.host.net.WireFrame;
import dev.checkedraft.host.snapshot.OutgoingSnapshots.Copy;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.ServerBuilder;
import dev.checkedraft.server.Status;
import dev.checkedraft.server.Status.Role;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Copies of rows between two nodes, without their servers. */
class TransferTest {
    private static final int PART_ROWS = 1024;
    private static final Status LEADER = leader();

    private final List<PeerMessage> network = new ArrayList<>();

    private static Status leader() {
        ServerBuilder builder = RaftServer.builder("a", List.of("a"));
        RaftServer server = builder.open(builder.create(), 0);
        while (server.status().role() != Role.LEADER) {
            server.tick();
        }
        return server.status();
    }

    private static Map<String, String> rows(int count, int length) {
        Map<String, String> rows = new TreeMap<>();
        for (int k = 0; k < count; k++) {
            rows.put("k" + k, "v".repeat(length) + k);
        }
        return rows;
    }

    private OutgoingSnapshots send(Map<String, String> rows) {
        OutgoingSnapshots outgoing = new OutgoingSnapshots("a", 100, PART_ROWS, network::add);
        outgoing.begin("b", new Copy(5, List.copyOf(rows.entrySet())), null);
        return outgoing;
    }

    /** All rows arrive over a network that loses, duplicates and reorders messages. */
    @Test
    void transfersCompleteSnapshot() {
        for (int seed = 1; seed <= 100; seed++) {
            Random random = new Random(seed);
            network.clear();
            Map<String, String> rows = rows(random.nextInt(4000), random.nextInt(200));
            IncomingSnapshot incoming = new IncomingSnapshot(network::add);
            if (random.nextBoolean()) {
                // Remains of another leader's snapshot.
                incoming.add(new SnapshotPart("c", "b", 7, 4, null, 0, List.of(Map.entry("old", "1")), false));
            }
            OutgoingSnapshots outgoing = send(rows);
            Map<String, String> arrived = null;
            for (int tick = 1; arrived == null; tick++) {
                assertTrue(tick < 5000, "seed " + seed);
                outgoing.tick(LEADER);
                incoming.tick();
                if (network.isEmpty()) {
                    continue;
                }
                int at = random.nextInt(network.size());
                PeerMessage message = random.nextInt(10) == 0 ? network.get(at) : network.remove(at);
                if (random.nextInt(5) == 0) {
                    continue;
                }
                if (message instanceof SnapshotPart part) {
                    arrived = incoming.add(part);
                } else {
                    outgoing.next((SnapshotTaken) message);
                }
            }
            assertEquals(rows, arrived, "seed " + seed);
        }
    }

    @Test
    void limitsPartToFrame() {
        Map<String, String> rows = rows(1000, 0);
        rows.replaceAll((name, text) -> "€".repeat(4000));
        send(rows);
        SnapshotPart first = (SnapshotPart) network.get(0);
        int bytes = new WireFrame("c", true, first).writeTo(Unpooled.buffer()).readableBytes();
        assertTrue(!first.isLast() && bytes > 300_000 && bytes < WireFrame.MAX_BYTES, bytes + " bytes");
    }

    @Test
    void ignoresResponsesToOtherSnapshots() {
        OutgoingSnapshots outgoing = send(rows(5000, 1));
        long copy = ((SnapshotPart) network.remove(0)).copy();
        outgoing.next(new SnapshotTaken("b", "a", copy - 1, PART_ROWS));
        outgoing.next(new SnapshotTaken("c", "a", copy, PART_ROWS));
        assertEquals(List.of(), network);
        outgoing.next(new SnapshotTaken("b", "a", copy, PART_ROWS));
        assertEquals(PART_ROWS, ((SnapshotPart) network.remove(0)).first());
        outgoing.next(new SnapshotTaken("b", "a", copy, 5000));
        assertFalse(outgoing.isSending("b"));
        outgoing.next(new SnapshotTaken("b", "a", copy, 2 * PART_ROWS));
        assertEquals(List.of(), network);
    }
}
