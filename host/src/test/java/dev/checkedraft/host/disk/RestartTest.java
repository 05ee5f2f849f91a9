package dev.checkedraft.host.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.host.disk.Store.Changes;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store opens whatever crashes have left in its write-ahead log, and refuses to open without that log. */
class RestartTest {
    private static final NodeIdentity OWNER = new NodeIdentity("c", "n1", List.of("n1"));
    private static final int FRAME = 24 + 4096;

    @TempDir
    Path temporary;

    private static SqliteStore open(Path directory) throws StoreException {
        return SqliteStore.open(directory, OWNER, false);
    }

    private static Path log(Path directory) {
        return directory.resolve("raft.db-wal");
    }

    private static Changes changes(long term, List<Entry> log) {
        return new Changes(OWNER.stateOf(new DurableState(new HardState(term, null), log)), null, null);
    }

    private static void saveTerm(SqliteStore store, long term) throws StoreException {
        store.save(changes(term, List.of()));
    }

    private static long savedTerm(Path directory) throws StoreException {
        try (SqliteStore store = open(directory)) {
            return store.state().term();
        }
    }

    /** Copies the files of an open store, as a killed process leaves them. */
    private Path kill(Path directory) throws IOException {
        Path killed = Files.createTempDirectory(temporary, "killed");
        for (String file : List.of("raft.db", "raft.db-wal", "raft.db-saves")) {
            Files.copy(directory.resolve(file), killed.resolve(file));
        }
        return killed;
    }

    /** Writes many frames to the log, in a transaction that has not ended. */
    private static void beginLargeTransaction(Connection db) throws SQLException {
        Sqlite.execute(db, "PRAGMA cache_size = 2");
        Sqlite.execute(db, "BEGIN");
        Sqlite.execute(db, "CREATE TABLE large AS SELECT zeroblob(1000000)");
    }

    /** Term 1 is saved; then the node is killed during a large transaction, such as a snapshot or a VACUUM. */
    private Path killDuringLargeTransaction() throws StoreException, SQLException, IOException {
        Path directory = temporary.resolve("n1");
        try (SqliteStore store = open(directory);
                Connection db = Sqlite.connect(directory.resolve("raft.db"))) {
            saveTerm(store, 1);
            beginLargeTransaction(db);
            return kill(directory);
        }
    }

    @Test
    void needsLessMemoryThanItsLogHas() throws StoreException, SQLException, IOException {
        Path killed = killDuringLargeTransaction();
        try (RandomAccessFile file = new RandomAccessFile(log(killed).toFile(), "rw")) {
            file.setLength(64 << 20);
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        assertEquals(-1, WriteAheadLog.damage(log(killed)));
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(allocated < 8 << 20, allocated + " bytes");
        assertEquals(1, savedTerm(killed));
    }

    @Test
    void logShrinksAfterLargeTransaction() throws StoreException, IOException {
        try (SqliteStore store = open(temporary)) {
            List<Entry> entries = Collections.nCopies(3_000, new Entry(1, "v".repeat(4_000)));
            store.save(changes(1, entries));
            assertTrue(Files.size(log(temporary)) > 12_000_000);
            saveTerm(store, 2);
            assertTrue(Files.size(log(temporary)) < 9_000_000);
        }
    }

    /** Otherwise, they could keep the disk full. */
    @Test
    void startRemovesFramesOfInterruptedTransaction() throws StoreException, SQLException, IOException {
        Path killed = killDuringLargeTransaction();
        assertTrue(Files.size(log(killed)) > 900_000);
        try (SqliteStore store = open(killed)) {
            assertEquals(1, store.state().term());
            assertTrue(Files.size(log(killed)) < 3 * FRAME);
        }
    }

    /** The frames of the first transaction have the log's salts and right checksums, and follow the torn one. */
    @Test
    void opensAfterInterruptedAndThenTornTransaction() throws StoreException, SQLException, IOException {
        Path directory = temporary.resolve("n1");
        Path killed;
        try (SqliteStore store = open(directory);
                Connection db = Sqlite.connect(directory.resolve("raft.db"))) {
            saveTerm(store, 1);
            long synced = Files.size(log(directory));
            beginLargeTransaction(db);
            Sqlite.execute(db, "ROLLBACK");
            killed = kill(directory);
            saveTerm(store, 2);
            byte[] torn = Files.readAllBytes(log(directory));
            torn[(int) synced + FRAME - 1] ^= 1;
            Files.write(log(killed), torn);
        }
        assertEquals(1, savedTerm(killed));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesDatabaseWithoutBothFilesOfItsLog(boolean isLogEmptied) throws StoreException, IOException {
        Path directory = temporary.resolve("n1");
        Path killed;
        try (SqliteStore store = open(directory)) {
            saveTerm(store, 1);
            killed = kill(directory);
        }
        Files.delete(log(killed));
        Files.delete(killed.resolve("raft.db-saves"));
        if (isLogEmptied) {
            Files.createFile(log(killed));
        }
        for (int start = 0; start < 2; start++) {
            String refusal =
                    assertThrows(StoreException.class, () -> savedTerm(killed)).getMessage();
            assertTrue(refusal.contains("raft.db-wal and raft.db-saves are missing"), refusal);
        }
    }

    @Test
    void databaseOfStoppedNodeIsCompleteByItself() throws StoreException, IOException {
        try (SqliteStore store = open(temporary)) {
            saveTerm(store, 1);
        }
        Files.delete(temporary.resolve("raft.db-saves"));
        assertEquals(1, savedTerm(temporary));
    }

    /** The driver would take the end of this name for options. */
    @Test
    void opensDirectoryWithAnyName() throws StoreException {
        Path directory = temporary.resolve("a %20#?journal_mode=off&b");
        try (SqliteStore store = open(directory)) {
            saveTerm(store, 1);
        }
        assertEquals(1, savedTerm(directory));
    }

    @Test
    void refusesDirectoryThatContainsItsOwn() throws StoreException {
        open(temporary.resolve("n1")).close();
        String refusal =
                assertThrows(StoreException.class, () -> savedTerm(temporary)).getMessage();
        assertTrue(refusal.contains("use " + temporary.resolve("n1")), refusal);
        assertFalse(Files.exists(temporary.resolve("raft.db")));
    }
}
