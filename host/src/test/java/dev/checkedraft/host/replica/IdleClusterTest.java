package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.NodeTrace;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.disk.TraceOptions;
import dev.checkedraft.host.message.Envelope;
import dev.checkedraft.host.table.Proposal;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceInput;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the part of a trace that a restarted node has to check does not grow while no client writes. */
class IdleClusterTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final long PART_BYTES = 700_000;

    /** The end of the trace is saved after 1 MB; the turn that does so adds a few lines. */
    private static final long MAX_UNSAVED_BYTES = (1 << 20) + 10_000;

    @TempDir
    Path directory;

    private final Queue<Envelope> network = new ArrayDeque<>();

    private NodeIdentity identity(String id) {
        return new NodeIdentity("idle", id, IDS);
    }

    private Replica start(Path data, String id, boolean isShort) throws StoreException {
        return TracedNodes.start(
                data,
                identity(id),
                IDS.indexOf(id),
                new TraceOptions(PART_BYTES, Long.MAX_VALUE, isShort),
                network::add);
    }

    private void run(List<Replica> nodes, int ticks) throws StoreException {
        for (int tick = 0; tick < ticks; tick++) {
            for (Replica node : nodes) {
                node.turn(List.of(new Input.Tick()));
            }
            for (Envelope sent = network.poll(); sent != null; sent = network.poll()) {
                nodes.get(IDS.indexOf(sent.message().to())).turn(List.of(new Input.Received(sent)));
            }
        }
    }

    /** The number of bytes in a node's trace, and how many of them follow the last save. */
    private static long[] traceBytes(Path data, NodeIdentity identity) throws IOException, StoreException {
        try (Store store = SqliteStore.open(data, identity)) {
            Store.TraceTail saved = store.traceTail();
            assertTrue(saved != null);
            long all = 0;
            long before = saved.position() + saved.length();
            for (int part = 1; Files.exists(data.resolve(NodeTrace.file(part))); part++) {
                long size = Files.size(data.resolve(NodeTrace.file(part)));
                all += size;
                before += part < saved.part() ? size : 0;
            }
            return new long[] {all, all - before};
        }
    }

    @Test
    void savesEndOfTraceWhileIdle() throws IOException, StoreException {
        List<Replica> nodes = new ArrayList<>();
        for (String id : IDS) {
            nodes.add(start(directory.resolve(id), id, false));
        }
        run(nodes, 30_000);
        long longest = 0;
        for (String id : IDS) {
            Path killed = Files.createDirectory(directory.resolve("killed " + id));
            try (var files = Files.list(directory.resolve(id))) {
                for (Path file : files.toList()) {
                    Files.copy(file, killed.resolve(file.getFileName()));
                }
            }
            long[] bytes = traceBytes(killed, identity(id));
            assertTrue(bytes[1] < MAX_UNSAVED_BYTES, id + ": " + bytes[1] + " bytes are not saved");
            longest = Math.max(longest, bytes[0]);
            try (Replica restarted = start(killed, id, false)) {
                assertEquals(2, restarted.status().server().lastIndex()); // a no-op and the cluster ID
            }
        }
        assertTrue(longest > 2 * MAX_UNSAVED_BYTES, longest + " bytes");
        for (Replica node : nodes) {
            node.close();
        }
    }

    private List<Long> traceSizes() throws IOException {
        List<Long> sizes = new ArrayList<>();
        for (String id : IDS) {
            sizes.add(Files.size(directory.resolve(id).resolve(NodeTrace.file(1))));
        }
        return sizes;
    }

    @Test
    void shortTraceDoesNotGrowWhileIdle() throws IOException, StoreException {
        List<Replica> nodes = new ArrayList<>();
        for (String id : IDS) {
            nodes.add(start(directory.resolve(id), id, true));
        }
        run(nodes, 100);
        List<Long> before = traceSizes();
        run(nodes, 1_000);
        assertEquals(before, traceSizes());
        for (Replica node : nodes) {
            node.close();
        }
    }

    @Test
    void shortTraceKeepsEachChangeAndEachDistinctMessage() throws IOException, StoreException {
        assertEquals(essentials(false), essentials(true));
    }

    /** All state changes in the traces of one fixed run, and the first copy of each message that was sent. */
    private List<Object> essentials(boolean isShort) throws IOException, StoreException {
        List<Replica> nodes = new ArrayList<>();
        for (String id : IDS) {
            nodes.add(start(directory.resolve(id + isShort), id, isShort));
        }
        run(nodes, 40);
        nodes.get(0).turn(List.of(new Input.Write(Proposal.write("k=v"), result -> {})));
        run(nodes, 20);
        List<Object> essentials = new ArrayList<>();
        for (String id : IDS) {
            nodes.remove(0).close();
            Path file = directory.resolve(id + isShort).resolve(NodeTrace.file(1));
            try (TraceReader reader = new TraceInput(Files.newInputStream(file), id, TraceLimits.DEFAULT).trace()) {
                for (TraceEvent event = reader.next(); event != null; event = reader.next()) {
                    Object sent = event.action() == TraceAction.SEND_APPEND_ENTRIES ? event.msg() : event.sent();
                    if (!essentials.contains(sent)) {
                        essentials.add(sent);
                    }
                    if (!event.state().isEmpty()) {
                        essentials.add(event.state());
                    }
                }
            }
        }
        return essentials;
    }
}
