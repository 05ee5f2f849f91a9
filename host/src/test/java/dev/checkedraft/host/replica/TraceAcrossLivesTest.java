package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.NodeTrace;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.disk.TraceOptions;
import dev.checkedraft.host.table.Proposal;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a restarted node continues its trace only if the trace, completed after a crash, reports all earlier
 * steps.
 */
class TraceAcrossLivesTest {
    private static final NodeIdentity ALONE = new NodeIdentity("c", "n1", List.of("n1"));

    @TempDir
    Path directory;

    private long starts = 0;

    private void runNode(boolean traced) throws StoreException {
        TraceOptions trace = traced ? new TraceOptions(1 << 20, Long.MAX_VALUE, false) : null;
        try (Replica replica = TracedNodes.start(directory, ALONE, ++starts, trace, message -> {})) {
            for (int k = 0; k < 25; k++) {
                replica.turn(List.of(new Input.Tick()));
            }
            replica.turn(List.of(new Input.Write(Proposal.write("key=value"), result -> {})));
        }
    }

    private String refusal() {
        StoreException refusal = assertThrows(StoreException.class, () -> runNode(true));
        assertEquals(List.of(), openTraceFiles());
        return String.valueOf(refusal.getMessage());
    }

    /** The files of the trace that this process has open; none on a system that does not show them. */
    private List<String> openTraceFiles() {
        File[] descriptors = Objects.requireNonNullElse(new File("/proc/self/fd").listFiles(), new File[0]);
        List<String> open = new ArrayList<>();
        for (File descriptor : descriptors) {
            try {
                open.add(descriptor.getCanonicalPath());
            } catch (IOException e) {
                // The descriptor has been closed meanwhile.
            }
        }
        open.removeIf(path -> !path.contains(directory.getFileName() + "/trace"));
        return open;
    }

    /** Leaves the files as after a crash between the last transaction and the write of its lines to the trace. */
    private byte[] truncateLastTurn() throws IOException, StoreException {
        Path file = directory.resolve(NodeTrace.file(1));
        byte[] whole = Files.readAllBytes(file);
        try (Store store = SqliteStore.open(directory, ALONE)) {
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

    @Test
    void refusesDatabaseThatIsOlderThanItsTrace() throws IOException, StoreException {
        runNode(true);
        byte[] older = Files.readAllBytes(directory.resolve("raft.db"));
        runNode(true);
        Files.write(directory.resolve("raft.db"), older);
        Files.delete(directory.resolve("raft.db-saves"));
        assertTrue(refusal().contains("has lost saved data"), this::refusal);
    }
}
