package dev.checkedraft.cluster.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.checkedraft.host.disk.DataDirectory;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.Store.Changes;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Save;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a simulated power failure keeps synced data, and nothing else. */
class PageCacheTest {
    private static final NodeIdentity OWNER = new NodeIdentity("c", "n1", List.of("n1"));

    @TempDir
    Path directory;

    private final List<String> log = new ArrayList<>();

    /** Saves of a sole voter, whose disk is the store of the moment. */
    private final RaftServer server = OWNER.server().open(OWNER.server().create(), 0);

    private FaultyStore open(String at, boolean syncs) throws StoreException {
        Path data = directory.resolve(at);
        return new FaultyStore(DataDirectory.check(data, OWNER), syncs ? null : PlantedFault.NO_SYNC);
    }

    /** Saves entries of 40 KB, one at a time. */
    private void save(FaultyStore store, int entries) throws StoreException {
        if (log.isEmpty()) {
            store.save(new Changes(OWNER.server().create(), null, null));
            server.campaign();
        }
        for (int k = 0; k < entries; k++) {
            log.add("entry".repeat(8_000) + log.size());
            server.propose(log.get(log.size() - 1).getBytes(StandardCharsets.UTF_8));
            Save save = server.takeOutput().save();
            store.save(new Changes(save, null, null));
            server.saved(save);
        }
    }

    /** Copies the files while the store is open, as a killed process leaves them. */
    private Path copyAsKilled(String at, String copy) throws IOException {
        Path left = Files.createDirectory(directory.resolve(copy));
        try (var files = Files.list(directory.resolve(at))) {
            for (Path file : files.toList()) {
                Files.copy(file, left.resolve(file.getFileName()));
            }
        }
        return left;
    }

    /** The commands in a directory's database. */
    private static List<String> commands(Path of) throws StoreException {
        try (SqliteStore store = SqliteStore.open(of, OWNER)) {
            return commands(store);
        }
    }

    private static List<String> commands(Store store) {
        Save state = store.state();
        return (state == null ? List.<LogEntry>of() : state.entries())
                .stream()
                        .filter(LogEntry::isCommand)
                        .map(entry -> new String(entry.bytes(), StandardCharsets.UTF_8))
                        .toList();
    }

    @Test
    void keepsSyncedData() throws StoreException, IOException {
        // In the second run, SQLite restarts its write-ahead log, which it does after 1,000 pages.
        for (int life = 0; life < 3; life++) {
            try (FaultyStore store = open("life " + life, true)) {
                save(store, life == 1 ? 110 : 5);
                PageCache.lose(copyAsKilled("life " + life, "life " + (life + 1)));
            }
            assertEquals(log, commands(directory.resolve("life " + (life + 1))));
        }
    }

    @Test
    void losesUnsyncedData() throws StoreException, IOException {
        try (FaultyStore store = open("a", false)) {
            save(store, 5);
            PageCache.lose(copyAsKilled("a", "b"));
        }
        assertEquals(List.of(), commands(directory.resolve("b")));
    }

    /** Data of a killed process is in the system's cache. The next run relies on it, so it must sync it. */
    @Test
    void restartSyncsExistingData() throws StoreException, IOException {
        try (FaultyStore store = open("a", true)) {
            save(store, 1);
            Files.createFile(directory.resolve("a").resolve(FaultyStore.FAIL_SYNC));
            assertThrows(StoreException.class, () -> save(store, 1));
            Files.delete(copyAsKilled("a", "b").resolve(FaultyStore.FAIL_SYNC));
        }
        try (FaultyStore store = open("b", true)) {
            assertEquals(log, commands(store));
            PageCache.lose(copyAsKilled("b", "c"));
        }
        assertEquals(log, commands(directory.resolve("c")));
    }
}
