package dev.checkedraft.host.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.host.disk.Store.Changes;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store refuses data that is damaged, incomplete, in use or of another node. */
class StoreValidationTest extends StoreFixture {
    private String refusal() {
        return String.valueOf(
                assertThrows(StoreException.class, () -> open().close()).getMessage());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE machine SET value = '7' WHERE name = 'a'",
                "UPDATE machine SET name = 'c' WHERE name = 'a'",
                "DELETE FROM machine WHERE name = 'a'",
                "INSERT INTO machine SELECT 'c', value, checksum FROM machine WHERE name = 'a'",
                "UPDATE snapshot SET idx = 1",
                "UPDATE snapshot SET applied = 2",
                "UPDATE snapshot SET voters = 'n1'",
                "UPDATE snapshot SET term = 1",
                "UPDATE snapshot SET digest = digest + 1",
                "DELETE FROM snapshot",
                "DROP TABLE snapshot",
                "DROP TABLE machine",
                "DELETE FROM log"
            })
    void refusesModifiedStateMachine(String sql) throws StoreException, SQLException {
        compact();
        try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("raft.db"));
                Statement statement = db.createStatement()) {
            statement.execute(sql);
        }
        String refusal = String.valueOf(assertThrows(StoreException.class, () -> {
                    try (SqliteStore store = open()) {
                        store.machine();
                    }
                })
                .getMessage());
        assertTrue(refusal.startsWith(directory.resolve("raft.db") + ": "), refusal);
    }

    /** Such a row has a valid checksum, and the number of rows is right. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void startBackupAndRestoreRefuseAStaleRow(boolean isUpgraded, @TempDir Path elsewhere)
            throws StoreException, SQLException, IOException {
        compact();
        Path file = directory.resolve("raft.db");
        try (Connection db = Sqlite.connect(file)) {
            if (isUpgraded) {
                Sqlite.execute(db, "ALTER TABLE snapshot DROP COLUMN digest");
                Sqlite.execute(db, "PRAGMA user_version = 6");
                try (SqliteStore store = open()) {
                    store.save(new Changes(store.state(), null, null));
                }
                open().close();
            }
            StateMachineTable.write(db, StateMachineTable.NAME, List.of(Map.entry("a", "older")));
        }
        List<Executable> uses = List.of(
                () -> open().close(),
                () -> BackupWriter.write(file, elsewhere.resolve("backup")),
                () -> Backup.read(file, elsewhere, null, false));
        for (Executable use : uses) {
            String refusal = assertThrows(StoreException.class, use).getMessage();
            assertTrue(refusal.contains("the rows do not match the digest"), refusal);
        }
    }

    @Test
    void refusesDataOfOtherNodeOrCluster() throws StoreException {
        fill();
        String node = String.valueOf(assertThrows(
                        StoreException.class,
                        () -> SqliteStore.open(directory, new NodeIdentity("c", "n2", MEMBERS))
                                .close())
                .getMessage());
        assertTrue(node.contains("expected the state of node n2, found n1"), node);
        assertThrows(
                StoreException.class,
                () -> SqliteStore.open(directory, new NodeIdentity("d", "n1", MEMBERS))
                        .close());
    }

    /** A cluster of three of the five nodes may lack writes that the five acknowledged. */
    @Test
    void refusesDataOfClusterWithOtherMembers() throws StoreException {
        List<String> five = List.of("n5", "n4", "n3", "n2", "n1");
        NodeIdentity ofFive = new NodeIdentity("c", "n1", five);
        open().close(); // Without a state, the first voters may still be corrected.
        try (SqliteStore store = SqliteStore.open(directory, ofFive)) {
            store.save(new Changes(ofFive.server().create(), null, null));
        }
        assertTrue(refusal().contains("expected a node of the cluster n1,n2,n3, found one of n1,n2,n3,n4,n5: "));
        SqliteStore.open(directory, new NodeIdentity("c", "n1", five)).close();
    }

    @Test
    @Tag("real-time") // SQLite waits three seconds for the lock
    void doesNotReportLockedDatabaseAsDamaged() throws StoreException, SQLException {
        fill();
        try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("raft.db"));
                Statement statement = db.createStatement()) {
            statement.execute("PRAGMA locking_mode = EXCLUSIVE");
            statement.execute("BEGIN EXCLUSIVE");
            String refusal = refusal();
            assertTrue(refusal.contains("cannot be opened: [SQLITE_BUSY]"), refusal);
        }
        open().close();
    }

    @Test
    void refusesSecondProcess() throws StoreException {
        try (SqliteStore store = open()) {
            assertNull(store.state());
            refusal();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE log SET value = 'other' WHERE idx = 2",
                "UPDATE log SET term = 2 WHERE idx = 2",
                "DELETE FROM log WHERE idx = 2",
                "DELETE FROM log WHERE idx = 3",
                "INSERT INTO log SELECT 4, term, value, checksum FROM log WHERE idx = 3",
                "UPDATE hard_state SET current_term = 4",
                "UPDATE hard_state SET voted_for = NULL",
                "UPDATE hard_state SET trace_position = 7",
                "UPDATE hard_state SET trace_part = NULL",
                "UPDATE hard_state SET header = NULL",
                "UPDATE hard_state SET header = substr(header, 2)",
                "DELETE FROM hard_state",
                "DELETE FROM owner",
                "DROP TABLE log",
                "PRAGMA application_id = 7",
                "PRAGMA user_version = 1",
                "PRAGMA user_version = 8"
            })
    void refusesModifiedDatabase(String sql) throws StoreException, SQLException {
        fill();
        try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("raft.db"));
                Statement statement = db.createStatement()) {
            statement.execute(sql);
        }
        assertTrue(refusal().startsWith(directory.resolve("raft.db") + ": "));
    }

    @Test
    void refusesTruncatedFile() throws StoreException, IOException {
        fill();
        Path file = directory.resolve("raft.db");
        byte[] whole = Files.readAllBytes(file);
        for (int length = 0; length < whole.length; length += 1000) {
            Files.write(file, Arrays.copyOf(whole, length));
            refusal();
        }
        Files.write(file, whole);
        open().close();
    }

    /** No byte of the saved data may change without being detected. Bytes in unused parts of a page may. */
    @Test
    void refusesChangedByteOrLoadsSavedState() throws StoreException, IOException {
        fill();
        Path file = directory.resolve("raft.db");
        byte[] whole = Files.readAllBytes(file);
        Random random = new Random(5);
        int refused = 0;
        int text = new String(whole, StandardCharsets.ISO_8859_1).indexOf("second");
        for (int k = 0; k < 150; k++) {
            byte[] changed = whole.clone();
            int at = k < 60 ? text - 30 + k : random.nextInt(whole.length);
            changed[at] ^= (byte) (1 << random.nextInt(8));
            Files.write(file, changed);
            try (SqliteStore store = open()) {
                assertArrayEquals(OWNER.stateOf(STATE).encode(), store.state().encode(), "byte " + at);
            } catch (StoreException e) {
                refused++;
            }
        }
        assertTrue(refused > 30, refused + " refused");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft.db-wal", "raft.db-saves", "trace-000001.ndjson"})
    void refusesMissingDatabaseOfNodeThatRanBefore(String leftOver) throws IOException {
        Files.createFile(directory.resolve(leftOver));
        assertTrue(refusal().contains("missing"));
    }

    @Test
    void opensAfterACrashDuringItsCreationAndWithATornCount() throws StoreException, IOException {
        Files.writeString(directory.resolve("raft.db.new"), "half of a database");
        fill();
        Files.writeString(directory.resolve(SaveCount.FILE), "sixteen bytes...");
        try (SqliteStore store = open()) {
            assertEquals(STATE.log(), log(store));
        }
    }

    @Test
    void failedOpenLeavesTheDirectoryFree() throws StoreException, IOException {
        Path lock = Files.createDirectory(directory.resolve("lock"));
        assertTrue(refusal().contains("cannot be opened"));
        Files.delete(lock);
        try (FileChannel ofOtherClassLoader =
                FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            assertNotNull(ofOtherClassLoader.lock());
            assertTrue(refusal().contains("in use"));
        }
        assertThrows(
                StoreException.class,
                () -> SqliteStore.open(DataDirectory.check(directory, OWNER), false, log -> {
                    throw new IOException("injected");
                }));
        open().close();
    }

    @Test
    void knowsOldAndNewVotersDuringAMembershipChange() throws StoreException, IOException {
        try (SqliteStore store = open()) {
            store.save(changes(1, List.of(Entry.of(1, new Voters(List.of(MEMBERS, List.of("n4")))))));
        }
        try (DataDirectory checked = DataDirectory.check(directory, OWNER)) {
            assertEquals(Set.of("n1", "n2", "n3", "n4"), checked.voters());
        }
    }

    @Test
    void explainsThatANewerReleaseWroteTheFile() throws Exception {
        fill();
        try (Connection db = Sqlite.connect(directory.resolve("raft.db"))) {
            Sqlite.execute(db, "PRAGMA user_version = " + (NodeData.VERSION + 1));
        }
        String problem = assertThrows(StoreException.class, this::open).getMessage();
        assertTrue(problem.contains("newer release") && problem.contains("older backup"), problem);
    }
}
