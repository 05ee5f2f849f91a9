package dev.checkedraft.host.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Entry;
import dev.checkedraft.host.Hosts;
import dev.checkedraft.host.disk.Store.Changes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** When a store fsyncs and checkpoints, and what it does after a failure. The package {@code crash} tests the real files. */
class StoreSyncTest extends StoreFixture {
    @Test
    void reportsAPragmaThatSqliteIgnores() throws SQLException, IOException {
        try (Connection db = Sqlite.connect(directory.resolve("any.db"))) {
            String problem = assertThrows(SQLException.class, () -> Sqlite.setPragma(db, "of_a_later_version", 1))
                    .getMessage();
            assertTrue(problem.contains("of_a_later_version") && problem.contains("sqlite-jdbc"), problem);
        }
    }

    @Test
    void nodesWithTheSameTransactionsCheckpointAtDifferentTimes() throws StoreException, IOException {
        Set<Integer> checkpointedAt = new HashSet<>();
        for (String node : MEMBERS) {
            Path data = directory.resolve(node);
            List<Integer> own = new ArrayList<>();
            try (SqliteStore store = SqliteStore.open(data, new NodeIdentity("c", node, MEMBERS), false)) {
                int resets = walResets(data);
                for (int transaction = 0; transaction < 4_000; transaction++) {
                    store.save(new Changes(null, null, null));
                    if (walResets(data) > resets + own.size()) {
                        own.add(transaction);
                    }
                }
            }
            assertEquals(2, own.size(), own::toString);
            own.forEach(transaction -> assertTrue(checkpointedAt.add(transaction), "two nodes at " + transaction));
        }
    }

    private static int walResets(Path data) throws IOException {
        return DiskFiles.read(data.resolve("raft.db-wal"), 12, Integer.BYTES).getInt();
    }

    @Test
    void writesNothingAfterAFailedFsync() throws StoreException, IOException {
        AtomicBoolean failsOnce = new AtomicBoolean();
        SqliteStore.Fsync fsync = log -> {
            if (failsOnce.getAndSet(false)) {
                throw new IOException("injected");
            }
        };
        List<ByteBuffer> atFailure;
        try (SqliteStore store = SqliteStore.open(DataDirectory.check(directory, OWNER), false, fsync)) {
            failsOnce.set(true);
            assertThrows(StoreException.class, () -> store.save(changes(1, List.of())));
            atFailure = databaseAndWal();
            assertThrows(StoreException.class, () -> store.save(changes(2, List.of())));
        }
        assertEquals(atFailure, databaseAndWal());
    }

    private List<ByteBuffer> databaseAndWal() throws IOException {
        return List.of(
                ByteBuffer.wrap(Files.readAllBytes(directory.resolve("raft.db"))),
                ByteBuffer.wrap(Files.readAllBytes(directory.resolve("raft.db-wal"))));
    }

    @Test
    void startWaitsForABackupInTheSameJvm() throws Exception {
        fill();
        FutureTask<SqliteStore> start = new FutureTask<>(this::open);
        Thread starter = new Thread(start);
        BackupLock backup = BackupLock.forBackup(directory.resolve("raft.db"));
        try (backup) {
            starter.start();
            Hosts.await(() -> start.isDone() || starter.getState() == Thread.State.TIMED_WAITING);
            assertFalse(start.isDone());
        }
        start.get().close();
    }

    /** Otherwise, a power failure would leave a count that the database lacks, and the node would refuse to start. */
    @Test
    void countsTransactionOnlyAfterItsFsync() throws StoreException {
        List<Long> counts = new ArrayList<>();
        SqliteStore.Fsync noting = log -> counts.add(SaveCount.read(directory.resolve(SaveCount.FILE)));
        try (SqliteStore store = SqliteStore.open(DataDirectory.check(directory, OWNER), false, noting)) {
            store.save(changes(1, List.of()));
            store.save(new Changes(null, null, checkpoint(0, Map.of())));
        }
        assertEquals(List.of(0L, 0L, 1L), counts);
    }

    @Test
    void closeDoesNotCommitHalfOfAFailedTransaction() throws StoreException {
        fill();
        try (SqliteStore store = open()) {
            assertThrows(
                    IllegalArgumentException.class,
                    () -> store.save(changes(4, List.of(new Entry(4, "x"), new Entry(4, "voters n1")))));
        }
        try (SqliteStore store = open()) {
            assertEquals(STATE.log(), log(store));
        }
    }

    @Test
    void rewriteKeepsAllBytesOfALongFile() throws IOException {
        byte[] bytes = new byte[2 * DiskFiles.CHUNK + 1];
        new Random(1).nextBytes(bytes);
        Path file = Files.write(directory.resolve("long"), bytes);
        DiskFiles.rewrite(file);
        assertArrayEquals(bytes, Files.readAllBytes(file));
    }

    @Test
    void refusesToCommitIntoALogThatWasReplaced() throws StoreException, IOException {
        try (SqliteStore store = open()) {
            Files.delete(directory.resolve("raft.db-wal"));
            Files.createFile(directory.resolve("raft.db-wal"));
            assertThrows(StoreException.class, () -> store.save(changes(1, List.of())));
        }
    }

    /** The flight recorder in {@code FsyncTest} does not see SQLite's own fsyncs. */
    @Test
    void sqliteFsyncsItsWalCheckpoints() throws Exception {
        open().close();
        SyncPolicy policy = new SyncPolicy(true, SqliteStore.Fsync.REAL, () -> 1);
        try (Database database = Database.open(directory.resolve("raft.db"), 0, policy, db -> {}, line -> {})) {
            assertEquals("1", Sqlite.text(database.connection(), "PRAGMA synchronous"));
        }
    }
}
