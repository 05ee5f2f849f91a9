package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.NodeTrace;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.disk.TraceOptions;
import dev.checkedraft.cluster.kv.KvWrite;
import dev.checkedraft.cluster.kv.KvWrite.Op;
import dev.checkedraft.core.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a restarted node continues its trace only if the trace, completed after a crash, reports all earlier
 * steps.
 */
class TraceAcrossLivesTest {
    private static final Config ALONE = new Config("n1", List.of("n1"), 10, 20, 3, AppendSize.MAX_ENTRIES, 42);

    @TempDir
    Path directory;

    private void runNode(boolean traced) throws StoreException {
        try (Store store = SqliteStore.open(directory, new NodeIdentity("c", "n1", List.of("n1")))) {
            NodeTrace trace = traced
                    ? NodeTrace.open(directory, ALONE, false, store, new TraceOptions(1 << 20, Long.MAX_VALUE, false))
                    : null;
            Replica replica = new Replica(ALONE, store, trace, Replica.Parts.defaults(), message -> {}, new Metrics());
            for (int k = 0; k < 25; k++) {
                replica.turn(List.of(new Input.Tick()));
            }
            KvWrite put = new KvWrite(Op.PUT, 0, 0, "key", null, "value");
            replica.turn(List.of(new Input.Write(put, outcome -> {})));
            if (trace != null) {
                trace.close();
            }
        }
    }

    private String refusal() {
        return String.valueOf(
                assertThrows(StoreException.class, () -> runNode(true)).getMessage());
    }

    /** Leaves the files as after a crash between the last transaction and the write of its lines to the trace. */
    private byte[] truncateLastTurn() throws IOException, StoreException {
        Path file = directory.resolve(NodeTrace.file(1));
        byte[] whole = Files.readAllBytes(file);
        try (Store store = SqliteStore.open(directory, new NodeIdentity("c", "n1", List.of("n1")))) {
            Store.TraceTail tail = store.traceTail();
            assertTrue(tail != null && tail.length() > 0 && tail.position() + tail.length() == whole.length);
            Files.write(file, Arrays.copyOf(whole, (int) tail.position() + tail.length() / 2));
        }
        return whole;
    }

    @Test
    void completesTraceAfterCrash() throws IOException, StoreException {
        runNode(true);
        byte[] whole = truncateLastTurn();
        runNode(true);
        byte[] completed = Files.readAllBytes(directory.resolve(NodeTrace.file(1)));
        assertArrayEquals(whole, Arrays.copyOf(completed, whole.length));
    }

    @Test
    void refusesChangedPendingLines() throws IOException, StoreException {
        runNode(true);
        truncateLastTurn();
        Path pending = directory.resolve("trace-waiting");
        byte[] lines = Files.readAllBytes(pending);
        lines[3] ^= 1;
        Files.write(pending, lines);
        assertTrue(refusal().contains("lacks saved lines"), this::refusal);
    }

    @Test
    void refusesTraceThatLacksRun() throws StoreException {
        runNode(true);
        runNode(false);
        assertTrue(refusal().contains("is incomplete"), this::refusal);
    }
}
