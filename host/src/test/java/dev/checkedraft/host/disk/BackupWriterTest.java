package dev.checkedraft.host.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.host.RaftHost;
import dev.checkedraft.host.table.Assignments;
import dev.checkedraft.host.table.NodeRows;
import dev.checkedraft.host.table.ReplicatedState;
import dev.checkedraft.host.table.Sessions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which earlier backups a node's data may replace. */
class BackupWriterTest {
    private static final NodeIdentity OWNER = new NodeIdentity("c", "a", List.of("a"));

    @TempDir
    Path directory;

    /** @param description the rows of restore and ID, with colons for spaces or 0 for none, and the last term and index */
    private Path database(String name, String description) throws StoreException {
        return database(name, description, Map.of("key of", name));
    }

    private Path database(String name, String description, Map<String, String> clientRows) throws StoreException {
        String[] fields = description.split(" ", -1);
        Map<String, String> rows = new TreeMap<>(clientRows);
        if (!fields[0].equals("0")) {
            rows.put(NodeRows.RESTORED, fields[0].replace(':', ' '));
        }
        if (!fields[1].equals("0")) {
            rows.put(NodeRows.CLUSTER_ID, fields[1].replace(':', ' '));
        }
        try (Store store = SqliteStore.open(directory.resolve(name), OWNER, false)) {
            new Backup(OWNER, 9, Long.parseLong(fields[3]), Long.parseLong(fields[2]), rows).restore(store, OWNER);
        }
        return directory.resolve(name).resolve(SqliteStore.FILE);
    }

    @ParameterizedTest
    @CsvSource({
        "0 7:2 2 5, 0 7:2 2 5,",
        "0 7:2 2 5, 0 7:2 2 6,",
        "0 7:2 2 5, 0 7:2 3 6,",
        "0 7:2 2 5, 0 7:2 3 4, rolled back",
        "0 7:2 2 5, 0 7:2 3 5, rolled back",
        "0 0 2 5, 0 7:6 3 7,",
        "0 7:2 2 5, 7:2:5:2:1 8:7 3 7,",
        "0 7:2 2 5, 0 7:2 2 4, newer data",
        "0 7:2 2 5, 0 7:2 1 6, rolled back",
        "0 7:2 2 5, 0 8:2 3 6, another cluster",
        "0 7:2 2 5, 0 0 3 6, another cluster",
        "0 7:2 2 5, 0 0 1 9, rolled back",
        "0 7:4 2 5, 0 0 1 3, newer data",
        "0 0 2 5, 0 7:2 3 7, another cluster",
        "0 7:2 2 6, 7:2:5:2:1 8:7 3 7, another cluster",
        "0 9:2 2 5, 7:2:5:2:1 8:7 3 7, another cluster",
        "7:2:5:2:1 0 2 5, 0 7:6 3 7, another cluster"
    })
    void replacesOnlyOlderDataOfItsClusterOrTheBackupThatItCameFrom(String earlier, String source, String refusal)
            throws IOException, StoreException {
        Path file = directory.resolve("backup.db");
        BackupWriter.write(database("earlier", earlier), file);
        Path database = database("source", source);
        if (refusal == null) {
            BackupWriter.write(database, file);
        } else {
            String message = assertThrows(StoreException.class, () -> BackupWriter.write(database, file))
                    .getMessage();
            assertTrue(message.contains(refusal), message);
        }
        assertEquals(refusal == null ? "source" : "earlier", sourceOf(file));
    }

    private String sourceOf(Path backup) throws IOException, StoreException {
        ReplicatedState state = new ReplicatedState(new Assignments(), new Sessions());
        return Backup.read(backup, directory, state, false).rows().get("key of");
    }

    @ParameterizedTest
    @CsvSource({"0 0 2 5, 0 7:6 3 7", "0 7:2 2 5, 7:2:5:2:1 8:7 3 7"})
    void keepsTheBackupFromBeforeAnUpgradeOrRestoreOnce(String earlier, String source)
            throws IOException, StoreException {
        Path file = directory.resolve("backup.db");
        Files.createFile(directory.resolve("backup.db.1"));
        BackupWriter.write(database("earlier", earlier), file);
        Path database = database("source", source);

        BackupWriter.write(database, file);
        BackupWriter.write(database, file);

        assertEquals("earlier", sourceOf(directory.resolve("backup.db.2")));
        assertFalse(Files.exists(directory.resolve("backup.db.3")));
    }

    @Test
    void writesThroughASymbolicLink() throws IOException, StoreException {
        Path file = Files.createFile(directory.resolve("backup.db"));
        BackupWriter.write(database("a", "0 7:2 2 5"), Files.createSymbolicLink(directory.resolve("link"), file));

        assertEquals("a", sourceOf(file));
    }

    @Test
    void distrustedNodeIsNeitherStartedNorBackedUpNorRestored() throws IOException, StoreException {
        Path database = database("a", "0 7:2 2 5");
        Path file = directory.resolve("backup.db");
        DistrustMark.write(directory.resolve("a"), "outvoted");

        assertThrows(StoreException.class, () -> BackupWriter.write(database, file));
        assertFalse(Files.exists(file));
        assertThrows(StoreException.class, () -> sourceOf(database));
        NodeIdentity owner = new NodeIdentity("c", "a", List.of("a"));
        StoreException refusal =
                assertThrows(StoreException.class, () -> DataDirectory.check(directory.resolve("a"), owner));
        assertTrue(refusal.getMessage().contains("has contradicted"), refusal::toString);
    }

    @Test
    void refusesNameWhoseLeftoverLogWouldSpoilTheBackup() throws IOException, StoreException {
        Path database = database("a", "0 7 2 5");
        Files.write(directory.resolve("backup.db-wal"), new byte[100]);
        assertThrows(StoreException.class, () -> BackupWriter.write(database, directory.resolve("backup.db")));
    }

    @Test
    void keepsBackupThatItCannotRead() throws IOException, StoreException, SQLException {
        Path database = database("a", "0 7:2 2 5");
        Path file = Files.createFile(directory.resolve("backup.db"));
        BackupWriter.write(database, file);
        try (Connection db = Sqlite.connect(file)) {
            Sqlite.execute(db, "PRAGMA user_version = " + (NodeData.VERSION + 1));
        }
        assertThrows(StoreException.class, () -> BackupWriter.write(database, file));
    }

    @Test
    void refusesTargetsThatWouldHarmANodeOrTheBackup() throws IOException, StoreException {
        Path database = database("a", "0 7:2 2 5");
        Path dangling = Files.createSymbolicLink(directory.resolve("link"), directory.resolve("missing"));
        for (Path target : List.of(
                database, database("b", "0 7:2 2 5"), directory, dangling, directory.resolve("missing/backup.db"))) {
            assertThrows(IOException.class, () -> BackupWriter.write(database, target));
        }
        try (SaveCount leftOver = new SaveCount(directory)) {
            leftOver.write(2);
        }
        assertThrows(StoreException.class, () -> BackupWriter.write(database, directory.resolve(SqliteStore.FILE)));
    }

    /** A node without a checkpoint, whose log has these entries. */
    private Path logOnly(String cluster, String... entries) throws IOException, StoreException {
        return logOnly(
                cluster, Stream.of(entries).map(entry -> new Entry(1, entry)).toList());
    }

    private Path logOnly(String cluster, List<Entry> log) throws IOException, StoreException {
        NodeIdentity owner = new NodeIdentity(cluster, "a", List.of("a"));
        Path node = Files.createTempDirectory(directory, "node");
        try (Store store = SqliteStore.open(node, owner, false)) {

            store.save(new Store.Changes(owner.stateOf(new DurableState(new HardState(3, null), log)), null, null));
        }
        return node.resolve(SqliteStore.FILE);
    }

    @Test
    void idAndClientDataCountAlsoIfTheyAreOnlyInTheLog() throws IOException, StoreException {
        Path file = directory.resolve("backup.db");
        String write = "@1.1.zzzz write k=v";
        assertThrows(StoreException.class, () -> BackupWriter.write(logOnly("c"), file));
        BackupWriter.write(logOnly("c", "@cluster 9", ""), file);
        assertThrows(StoreException.class, () -> BackupWriter.write(logOnly("c", "@cluster 9"), file));
        BackupWriter.write(logOnly("c", "@cluster 6", write), file);
        Files.delete(file);
        BackupWriter.write(logOnly("c", write), file);
        assertThrows(StoreException.class, () -> BackupWriter.write(logOnly("c", "", "@cluster 8"), file));
        assertThrows(StoreException.class, () -> BackupWriter.write(logOnly("c", "@cluster 8", write), file));
        BackupWriter.write(logOnly("c", write), file);
        BackupWriter.write(logOnly("c", write, "@cluster 7"), file);
        assertThrows(StoreException.class, () -> BackupWriter.write(logOnly("other", write, "@cluster 7"), file));
        BackupWriter.write(logOnly("c", write, "@cluster 7", "@cluster 8"), file);
        Backup read = Backup.read(file, directory, new ReplicatedState(new Assignments(), new Sessions()), false);
        assertEquals(List.of(3L, 3L, 1L), List.of(read.term(), read.lastIndex(), read.lastTerm()));
    }

    @Test
    void nodeThatHasLostItsLogIsNeitherBackedUpNorRestored() throws IOException, StoreException {
        Path database = database("a", "0 7:2 2 5");
        try (SaveCount count = new SaveCount(database.getParent())) {
            count.write(2);
        }
        assertThrows(StoreException.class, () -> BackupWriter.write(database, directory.resolve("backup.db")));
        assertThrows(IOException.class, () -> RaftHost.restore(database, directory, List.of("b"), new Assignments()));
    }

    @Test
    void failedRestoreLeavesNoNode() throws IOException {
        Backup backup = new Backup(OWNER, 1, 1, 1, Map.of());
        assertThrows(IOException.class, () -> backup.restore(directory, List.of("a", "missing/b")));
        try (Stream<Path> left = Files.list(directory)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void longerLogReplacesABackupOnlyIfItHasItsLastCommittedEntry() throws IOException, StoreException {
        Path source = directory.resolve("source");
        try (Store store = SqliteStore.open(source, OWNER, false)) {
            List<Entry> log = List.of(new Entry(1, "@cluster 7"), new Entry(3, ""), new Entry(4, ""));
            store.save(new Store.Changes(OWNER.stateOf(new DurableState(new HardState(4, null), log)), null, null));
        }
        Path file = directory.resolve("backup.db");
        BackupWriter.write(database("other entry", "0 7:1 2 2"), file);
        assertThrows(StoreException.class, () -> BackupWriter.write(source.resolve(SqliteStore.FILE), file));
        Files.delete(file);
        BackupWriter.write(database("same entry", "0 7:1 3 2"), file);
        BackupWriter.write(source.resolve(SqliteStore.FILE), file);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "7:2:5:2:1"})
    void laggingNodeNeverReplacesABackupWhoseRowsWereAllDeleted(String restored) throws IOException, StoreException {
        List<Path> laggingNodes = new ArrayList<>();
        for (String id : List.of("0", "8:6", "9:6")) {
            laggingNodes.add(database("lagging" + laggingNodes.size(), restored + " " + id + " 2 6"));
        }
        for (String id : List.of("0", "8:6")) {
            Path file = Files.createTempFile(directory, "backup", ".db");
            BackupWriter.write(database("drained" + id.charAt(0), restored + " " + id + " 3 8", Map.of()), file);
            for (Path lagging : laggingNodes) {
                assertThrows(StoreException.class, () -> BackupWriter.write(lagging, file));
            }
        }
    }

    @Test
    void emptyTableReplacesDataOnlyIfBothAreKnownToBeOfOneCluster() throws IOException, StoreException {
        Path file = directory.resolve("backup.db");
        BackupWriter.write(logOnly("c", "@1.1.zzzz write k=v"), file);
        Path bootstrapped = database("bootstrapped", "0 7:2 3 4", Map.of());
        assertThrows(StoreException.class, () -> BackupWriter.write(bootstrapped, file));

        Files.delete(file);
        BackupWriter.write(database("restored", "7:2:5:2:1 0 2 5"), file);
        BackupWriter.write(database("drained", "7:2:5:2:1 8:7 3 8", Map.of()), file);
        assertNull(sourceOf(file));
    }

    @Test
    void keepsBackupWhoseLastEntriesALaterTermHasReplaced() throws IOException, StoreException {
        Path file = directory.resolve("backup.db");
        BackupWriter.write(logOnly("c", "@cluster 7", "@1.1.zzzz write of=earlier"), file);
        BackupWriter.write(database("source", "0 7:1 2 2"), file);

        assertEquals("source", sourceOf(file));
        assertEquals("earlier", sourceOf(directory.resolve("backup.db.1")));
    }

    @Test
    void contradictionIsNotReportedAsNewerData() throws IOException, StoreException {
        Path file = directory.resolve("backup.db");
        BackupWriter.write(logOnly("c", "@cluster 7", "@1.1.zzzz write k=1"), file);
        Path rolledBack = logOnly("c", "@cluster 7", "@1.1.zzzz write k=2");

        String message = assertThrows(StoreException.class, () -> BackupWriter.write(rolledBack, file))
                .getMessage();
        assertTrue(message.contains("rolled back"), message);
    }

    @Test
    void forkedLogsAreRefusedInEitherOrder() throws IOException, StoreException {
        Path write = logOnly("c", "@cluster 7", "@1.1.zzzz write k=v");
        Path laterTerm = logOnly("c", List.of(new Entry(1, "@cluster 7"), new Entry(2, "")));
        for (List<Path> order : List.of(List.of(write, laterTerm), List.of(laterTerm, write))) {
            Path file = Files.createTempFile(directory, "backup", ".db");
            BackupWriter.write(order.get(0), file);
            String message = assertThrows(StoreException.class, () -> BackupWriter.write(order.get(1), file))
                    .getMessage();
            assertTrue(message.contains("either may be committed"), message);
        }
    }
}
