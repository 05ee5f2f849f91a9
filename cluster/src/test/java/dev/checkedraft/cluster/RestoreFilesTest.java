package dev.checkedraft.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cluster.kv.KvStore;
import dev.checkedraft.cluster.kv.KvWrite;
import dev.checkedraft.cluster.kv.KvWrite.Op;
import dev.checkedraft.host.disk.DatabaseFiles;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.Sqlite;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.replica.Input;
import dev.checkedraft.host.replica.Metrics;
import dev.checkedraft.host.replica.NodeSettings;
import dev.checkedraft.host.replica.Replica;
import dev.checkedraft.host.replica.Seams;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.snapshot.MemoryLimits;
import dev.checkedraft.host.table.Proposal;
import dev.checkedraft.host.table.Result;
import dev.checkedraft.server.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** {@code raft cluster restore} keeps all writes of the files that it is given, or refuses them. */
class RestoreFilesTest {
    private static final int KEYS = 20;

    @TempDir
    Path directory;

    private long starts = 0;

    /** The only node of a cluster, without threads. */
    private final class SingleNode implements AutoCloseable {

        private final Replica replica;

        SingleNode(Path data) throws StoreException {
            List<String> ids = List.of("n1");
            NodeIdentity owner = new NodeIdentity("raft", "n1", ids);
            NodeSettings settings =
                    new NodeSettings(owner, ids, ++starts, 100, MemoryLimits.of(1 << 30), false, true, true);
            Store store = SqliteStore.open(data, owner, false);
            replica = Replica.start(
                    settings,
                    new KvStore(),
                    new Seams() {
                        @Override
                        public long nanoTime() {
                            return 0;
                        }
                    },
                    new Replica.Disk(store, null, null),
                    message -> {},
                    new Metrics());
            while (replica.server().status().role() != Status.Role.LEADER) {
                replica.turn(List.of(new Input.Tick()));
            }
            replica.turn(List.of());
        }

        Result write(Proposal proposal) throws StoreException {
            List<Result> answers = new ArrayList<>();
            replica.turn(List.of(new Input.Write(proposal, answers::add)));
            return answers.get(0);
        }

        /** Returns why the write has failed; null if it is done. */
        @Nullable
        Reason put(long session, String key) throws StoreException {
            long seq = session == 0 ? 0 : 1;
            return write(Proposal.write(session, seq, new KvWrite(Op.PUT, session, seq, key, null, "v").encoded()))
                    .reason();
        }

        long openSession() throws StoreException {
            return Long.parseLong(write(Proposal.openSession()).text());
        }

        int keys() {
            return replica.status().rows();
        }

        @Override
        public void close() throws StoreException {
            replica.close();
        }
    }

    /** Writes keys, and copies the node's files as kill -9 leaves them. The first key is in the main file. */
    private Path killedNode() throws StoreException, IOException {
        Path data = directory.resolve("n1");
        try (SingleNode node = new SingleNode(data)) {
            assertNull(node.put(0, "k0"));
        }
        Path killed = Files.createDirectory(directory.resolve("killed"));
        try (SingleNode node = new SingleNode(data)) {
            for (int k = 1; k < KEYS; k++) {
                assertNull(node.put(0, "k" + k));
            }
            for (String name : List.of("lock", "raft.db", "raft.db-wal", "raft.db-saves")) {
                Files.copy(data.resolve(name), killed.resolve(name));
            }
        }
        return killed;
    }

    /** Returns the refusal; empty if there is none. */
    private String restore(Path backup, String data, String... more) {
        StringBuilder refusal = new StringBuilder();
        new CommandLine(new RestoreCommand())
                .setExecutionExceptionHandler(
                        (e, line, parsed) -> refusal.append(e.getMessage()).length())
                .execute(Stream.concat(
                                Stream.of(backup.toString(), "--data=" + directory.resolve(data)), Stream.of(more))
                        .toArray(String[]::new));
        return refusal.toString();
    }

    private SingleNode restored(Path backup, String data, String... more) throws StoreException {
        assertEquals("", restore(backup, data, more));
        return new SingleNode(directory.resolve(data).resolve("n1"));
    }

    private void assertRestoresAll(Path backup, String data) throws StoreException {
        try (SingleNode node = restored(backup, data)) {
            assertEquals(KEYS, node.keys());
        }
    }

    private void assertRefused(Path backup, String why, String... more) throws IOException {
        String refusal = restore(backup, "refused", more);
        assertTrue(refusal.contains(why), refusal);
        try (Stream<Path> left = Files.list(Files.createDirectories(directory.resolve("refused")))) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void restoresKilledNodeWithItsLog() throws StoreException, IOException {
        Path killed = killedNode();
        byte[] log = Files.readAllBytes(killed.resolve("raft.db-wal"));
        assertRestoresAll(killed.resolve("raft.db"), "direct");
        assertRestoresAll(Files.createSymbolicLink(directory.resolve("link"), killed.resolve("raft.db")), "linked");
        assertArrayEquals(log, Files.readAllBytes(killed.resolve("raft.db-wal")));

        Files.copy(killed.resolve("raft.db-wal"), directory.resolve("copy.db-wal"));
        assertRestoresAll(Files.copy(killed.resolve("raft.db"), directory.resolve("copy.db")), "renamed");
    }

    @Test
    void restoresCopyOfStoppedNode() throws StoreException, IOException {
        killedNode();
        assertRestoresAll(Files.copy(directory.resolve("n1/raft.db"), directory.resolve("copy.db")), "copied");
    }

    @Test
    void refusesDatabaseThatLacksItsLog() throws StoreException, IOException {
        Path killed = killedNode();
        Path file = killed.resolve("raft.db");
        Path copy = Files.copy(file, directory.resolve("copy.db"));
        assertRefused(copy, "copy.db-wal is missing");
        assertRefused(copy, " --as-is");
        try (SingleNode node = restored(copy, "as-is", "--as-is")) {
            assertEquals(1, node.keys());
        }
        Files.delete(killed.resolve("raft.db-wal"));
        assertRefused(file, file + ": has lost saved data");
        Files.delete(killed.resolve("raft.db-saves"));
        assertRefused(file, file + ": may have lost saved data");
        assertRefused(file, " --as-is --data=");
    }

    /** What {@code sqlite3 DATABASE ".backup COPY"} does. */
    private static Path onlineBackup(Path database, Path copy) throws IOException, SQLException {
        try (Connection db = Sqlite.connect(database);
                Statement statement = db.createStatement()) {
            statement.executeUpdate("backup to '" + copy + "'");
        }
        return copy;
    }

    private static Path vacuumInto(Path database, Path copy) throws IOException, SQLException {
        try (Connection db = Sqlite.connect(database)) {
            Sqlite.execute(db, "VACUUM INTO ?", copy.toString());
        }
        return copy;
    }

    /** A nightly job writes each backup over the one before. */
    @Test
    void restoresEachOnlineBackupOfRunningNode() throws StoreException, IOException, SQLException {
        Path database = killedNode().resolveSibling("n1/raft.db");
        Path copy = directory.resolve("backup.db");
        try (SingleNode node = new SingleNode(database.getParent())) {
            for (int night = 1; night <= 12; night++) {
                assertNull(node.put(0, "night" + night));
                try (SingleNode restored = restored(onlineBackup(database, copy), "night" + night)) {
                    assertEquals(KEYS + night, restored.keys());
                }
            }
        }
    }

    /** A {@code .backup} keeps the mark of the file that it replaces, and that came from the node. */
    @ParameterizedTest
    @ValueSource(strings = {"cp", "vacuum into"})
    void doubtsOnlineBackupThatReplacedAnotherKind(String kind) throws StoreException, IOException, SQLException {
        Path database = killedNode().resolve("raft.db");
        Path copy = onlineBackup(database, copy(kind, database, directory.resolve("copy.db")));
        assertRefused(copy, " --as-is");
        try (SingleNode node = restored(copy, "as-is", "--as-is")) {
            assertEquals(KEYS, node.keys());
        }
    }

    private static Path copy(String kind, Path database, Path copy) throws IOException, SQLException {
        return switch (kind) {
            case "cp" -> Files.copy(database, copy);
            case "vacuum into" -> vacuumInto(database, copy);
            case ".backup" -> onlineBackup(database, copy);
            default -> throw new IllegalArgumentException(kind);
        };
    }

    /** Does what {@code sqlite3 DATABASE SQL...} does. */
    private static Path sqlite(Path database, String... statements) throws IOException, SQLException {
        try (Connection db = Sqlite.connect(database)) {
            for (String sql : statements) {
                Sqlite.execute(db, sql);
            }
        }
        return database;
    }

    /** Copies the node's file with cp after a write, and then backs it up. Only the backup has that write. */
    private void assertTellsCopyFromBackup(SingleNode node, Path database, String key)
            throws StoreException, IOException, SQLException {
        assertNull(node.put(0, key));
        assertRefused(Files.copy(database, directory.resolve(key + ".db")), " --as-is");
        try (SingleNode restored = restored(onlineBackup(database, directory.resolve(key + ".backup")), key)) {
            assertEquals(node.keys(), restored.keys());
        }
    }

    /**
     * The node's file was once replaced by a copy, as when it moves to another disk. Then its schema changes, as with the
     * first snapshot, and other programs move the write-ahead log into it.
     */
    @ParameterizedTest
    @ValueSource(strings = {"cp", "vacuum into", ".backup"})
    void neverTakesFileOfRunningNodeForBackup(String kind) throws StoreException, IOException, SQLException {
        Path killed = killedNode();
        Path data = Files.createDirectories(directory.resolve("moved/n1"));
        Path source = kind.equals("cp") ? directory.resolve("n1") : killed;
        Path database = copy(kind, source.resolve("raft.db"), data.resolve("raft.db"));
        Files.copy(killed.resolve("raft.db-saves"), data.resolve("raft.db-saves"));
        String checkpoint = "PRAGMA wal_checkpoint(TRUNCATE)";
        for (int start = 0; start < 2; start++) {
            try (SingleNode node = new SingleNode(data)) {
                assertTellsCopyFromBackup(node, database, "started" + start);
                sqlite(database, "CREATE TABLE a" + start + " (x)", "CREATE TABLE b" + start + " (x)", checkpoint);
                assertTellsCopyFromBackup(node, database, "changed" + start);
                sqlite(database, "VACUUM", "ANALYZE", checkpoint);
                assertTellsCopyFromBackup(node, database, "tidied" + start);
            }
        }
    }

    @Test
    void refusesPlainCopyThatWasTidiedUp() throws StoreException, IOException, SQLException {
        Path copy = Files.copy(killedNode().resolve("raft.db"), directory.resolve("copy.db"));
        for (int times = 0; times < 3; times++) {
            assertRefused(sqlite(copy, "VACUUM", "ANALYZE", "VACUUM"), " --as-is");
        }
    }

    @Test
    void refusesPlainCopyWithUnreadableNumberOfSaves() throws StoreException, IOException {
        Path copy = Files.copy(killedNode().resolve("raft.db"), directory.resolve("copy.db"));
        Files.writeString(directory.resolve("copy.db-saves"), "");
        assertRefused(copy, " --as-is");
    }

    /** The files of an earlier copy are still there when a later one replaces the database. */
    @ParameterizedTest
    @ValueSource(strings = {"cp", "vacuum into", ".backup"})
    void refusesLogOfAnEarlierCopy(String kind) throws StoreException, IOException, SQLException {
        Path killed = killedNode();
        try (SingleNode node = new SingleNode(directory.resolve("n1"))) {
            assertNull(node.put(0, "later"));
        }
        Path copy = copy(kind, directory.resolve("n1/raft.db"), directory.resolve("copy.db"));
        Files.copy(killed.resolve("raft.db-wal"), directory.resolve("copy.db-wal"));
        Files.copy(killed.resolve("raft.db-saves"), directory.resolve("copy.db-saves"));
        assertRefused(copy, "copy.db-wal is older");
        assertRefused(copy, "copy.db-wal is older", "--as-is");
        Files.delete(directory.resolve("copy.db-wal"));
        try (SingleNode node = restored(copy, "restored")) {
            assertEquals(KEYS + 1, node.keys());
        }
    }

    @Test
    void refusesPlainCopyBesideNumberOfSavesOfAnEarlierCopy() throws StoreException, IOException {
        Path data = directory.resolve("n1");
        try (SingleNode node = new SingleNode(data)) {
            assertNull(node.put(0, "copied"));
        }
        Files.copy(data.resolve("raft.db-saves"), directory.resolve("copy.db-saves"));
        try (SingleNode node = new SingleNode(data)) {
            assertNull(node.put(0, "later"));
            assertRefused(Files.copy(data.resolve("raft.db"), directory.resolve("copy.db")), " --as-is");
        }
    }

    @Test
    void warnsIfNothingShowsThatTheLogIsWhole() throws StoreException, IOException {
        Path database = killedNode().resolve("raft.db");
        assertNull(DatabaseFiles.warning(database));
        Files.writeString(database.resolveSibling("raft.db-saves"), "");
        assertTrue(String.valueOf(DatabaseFiles.warning(database)).contains("raft.db-wal was cut short"));
        Files.delete(database.resolveSibling("raft.db-wal"));
        assertTrue(String.valueOf(DatabaseFiles.warning(database)).contains("raft.db-wal was removed"));
    }

    /** Makes a stopped node's database one that an earlier version has left: in WAL mode, and without a mark. */
    private Path ofEarlierVersion(int version) throws StoreException, IOException, SQLException {
        return sqlite(
                killedNode().resolveSibling("n1/raft.db"),
                "PRAGMA user_version = " + version,
                "PRAGMA schema_version = 3",
                "PRAGMA journal_mode = WAL");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void doubtsBackupOfEarlierVersionUnlessItNeedsNoLog(int version) throws StoreException, IOException, SQLException {
        Path database = ofEarlierVersion(version);
        assertRestoresAll(vacuumInto(database, directory.resolve("vacuumed.db")), "vacuumed");
        Path backup = onlineBackup(database, directory.resolve("backup.db"));
        assertRefused(backup, "an earlier version");
        assertRefused(backup, " --as-is");
        try (SingleNode node = restored(backup, "as-is", "--as-is")) {
            assertEquals(KEYS, node.keys());
        }
    }

    @Test
    void marksFileOfEarlierVersionBeforeFirstWrite() throws StoreException, IOException, SQLException {
        Path database = ofEarlierVersion(2);
        try (SingleNode node = new SingleNode(database.getParent())) {
            assertTellsCopyFromBackup(node, database, "upgraded");
        }
    }

    /** The mark would be only in the write-ahead log, so the file itself would still look like a backup. */
    @Test
    @Tag("real-time") // SQLite waits three seconds for the reader
    void doesNotStartWhileReaderKeepsMarkOutOfFile() throws StoreException, IOException, SQLException {
        Path killed = killedNode();
        Path data = Files.createDirectories(directory.resolve("moved/n1"));
        Path database = onlineBackup(killed.resolve("raft.db"), data.resolve("raft.db"));
        Files.copy(killed.resolve("raft.db-saves"), data.resolve("raft.db-saves"));
        try (Connection reader = Sqlite.connect(database);
                Statement statement = reader.createStatement()) {
            statement.execute("BEGIN");
            statement.execute("SELECT count(*) FROM log");
            for (int start = 0; start < 2; start++) {
                StoreException refusal = assertThrows(StoreException.class, () -> new SingleNode(data).close());
                assertTrue(String.valueOf(refusal.getMessage()).contains("another program"), refusal::toString);
            }
        }
        try (SingleNode node = new SingleNode(data)) {
            assertTellsCopyFromBackup(node, database, "later");
        }
    }

    @Test
    void saysWhatDumpLoses() throws StoreException, IOException, SQLException {
        Path dumped = vacuumInto(killedNode().resolve("raft.db"), directory.resolve("dumped.db"));
        String refusal = restore(sqlite(dumped, "PRAGMA application_id = 0", "PRAGMA user_version = 0"), "refused");
        assertTrue(refusal.contains(".dump"), refusal);
        sqlite(dumped, refusal.replaceAll(".*\"(PRAGMA .*)\".*", "$1").split("; "));
        assertRestoresAll(dumped, "restored");
    }

    @Test
    void restoresDirectoryOfStoppedNode() throws StoreException, IOException {
        assertRestoresAll(killedNode(), "restored");
    }

    @Test
    void saysWhatIsWrongWithOtherFiles() throws IOException, SQLException {
        Path packed = directory.resolve("backup.gz");
        new GZIPOutputStream(Files.newOutputStream(packed)).close();
        assertRefused(packed, "gunzip");
        // sqlite3 creates the database that it is asked to back up, unless it has -readonly.
        assertRefused(
                vacuumInto(directory.resolve("missing.db"), directory.resolve("empty.db")), "without a node's tables");
    }

    /** Its files could change while they are copied. */
    @Test
    void refusesDatabaseOfRunningNode() throws StoreException, IOException {
        try (SingleNode node = new SingleNode(directory.resolve("n1"))) {
            assertNull(node.put(0, "k"));
            assertRefused(directory.resolve("n1/raft.db"), "in use by its node");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,a", "a,../b", "a,..", "a b", "1,2,3,4,5,6,7,8,9,10"})
    void refusesNamesThatNoNodeCanHave(String voters) throws StoreException, IOException {
        assertRefused(killedNode().resolve("raft.db"), "expected", "--voters", voters);
    }

    /** Each cluster opens a session at the same index: the old one, and two that are restored from the same backup. */
    @Test
    void neverGivesOutSessionAgain() throws StoreException, IOException {
        Path backup = killedNode().resolve("raft.db");
        List<Long> earlier = new ArrayList<>();
        try (SingleNode old = new SingleNode(directory.resolve("n1"))) {
            earlier.add(old.openSession());
        }
        for (String data : List.of("first", "second")) {
            long session;
            try (SingleNode node = restored(backup, data)) {
                session = node.openSession();
                assertNull(node.put(session, "new"));
                for (long stale : earlier) {
                    assertNotEquals(stale, session);
                    assertEquals(Reason.NO_SESSION, node.put(stale, "old"));
                }
                earlier.add(session);
            }
            try (SingleNode restarted = new SingleNode(directory.resolve(data).resolve("n1"))) {
                assertNull(restarted.put(session, "repeated"));
                assertEquals(KEYS + 1, restarted.keys());
            }
        }
    }
}
