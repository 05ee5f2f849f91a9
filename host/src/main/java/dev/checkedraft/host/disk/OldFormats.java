package dev.checkedraft.host.disk;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Save;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Reads and migrates the databases of earlier versions. None of them has the digest of the rows. Versions 2 to 4 hold the
 * state of a bare core instead of a server's header, and may lack the transaction count and the initial voters.
 */
final class OldFormats {
    /** A guess at the initial voters, with advice to append to an error that is based on the guess. */
    record GuessedVoters(List<String> names, String advice) {}

    private OldFormats() {}

    /** The SQL expression for a column that an old database may lack: its name, or NULL. */
    static String column(Connection db, String table, String column) throws SQLException {
        return Sqlite.hasColumn(db, table, column) ? column : "NULL";
    }

    static boolean countsSaves(Connection db) throws SQLException {
        return Sqlite.hasColumn(db, "hard_state", "saves");
    }

    static void addMissingColumns(Connection db) throws SQLException {
        addColumn(db, "owner", "members", "TEXT");
        addColumn(db, "hard_state", "header", "BLOB");
        addColumn(db, "hard_state", "saves", "INTEGER");
    }

    /** Adds the digest of the persisted rows. Earlier releases cannot write the snapshot table afterwards. */
    static void addDigest(Connection db, long digest) throws SQLException {
        if (Sqlite.hasColumn(db, "snapshot", "size") && !Sqlite.hasColumn(db, "snapshot", "digest")) {
            // The default is not NULL, so that a stale page from before this change cannot pass for data without a
            // digest.
            addColumn(db, "snapshot", "digest", "INTEGER NOT NULL DEFAULT 0");
            Sqlite.execute(db, "UPDATE snapshot SET digest = ?", digest);
        }
    }

    private static void addColumn(Connection db, String table, String column, String type) throws SQLException {
        if (!Sqlite.hasColumn(db, table, column)) {
            Sqlite.execute(db, "ALTER TABLE " + table + " ADD COLUMN " + column + " " + type);
        }
    }

    /** The server's state in a database without a header; null if nothing was ever saved. */
    static @Nullable Save state(
            NodeIdentity owner, HardState hardState, StateMachineTable.@Nullable Base base, List<LogEntry> entries) {
        if (hardState.currentTerm() == 0) {
            return null;
        }
        Snapshot snapshot =
                base == null ? null : new Snapshot(base.index(), base.term(), StateMachineTable.voters(base.voters()));
        return owner.stateOf(new DurableState(
                hardState, snapshot, entries.stream().map(OldFormats::ofCore).toList()));
    }

    private static Entry ofCore(LogEntry entry) {
        Voters voters = entry.voters();
        return voters == null
                ? new Entry(entry.term(), new String(entry.bytes(), StandardCharsets.UTF_8))
                : Entry.of(entry.term(), voters);
    }

    /**
     * Guesses the initial voters of a database that does not record them. They are the servers in its trace or, without
     * a trace, the expected voters plus the nodes whose old data is in sibling directories.
     */
    static GuessedVoters guessVoters(Path file, NodeIdentity expected) throws StoreException {
        Path data = file.toAbsolutePath().resolveSibling("");
        List<String> traced = NodeTrace.servers(data);
        if (!traced.isEmpty()) {
            return new GuessedVoters(traced, "");
        }
        Map<String, Path> others = findSiblings(data, expected);
        others.keySet().removeAll(expected.members());
        Set<String> nodes = new TreeSet<>(expected.members());
        nodes.addAll(others.keySet());
        return new GuessedVoters(
                List.copyOf(nodes),
                "; if " + join(others.values()) + " is the data of another cluster, move it to another directory");
    }

    private static String join(Collection<Path> paths) {
        return paths.stream().map(Path::toString).collect(Collectors.joining(" or "));
    }

    /**
     * Finds the cluster's nodes that have equally old data in sibling directories, where {@code raft cluster} puts it.
     * Returns each node's directory, by name.
     */
    private static Map<String, Path> findSiblings(Path data, NodeIdentity owner) throws StoreException {
        Map<String, Path> found = new TreeMap<>();
        try (var siblings = Files.list(data.resolve("..").normalize())) {
            for (Path sibling : siblings.toList()) {
                Path file = sibling.resolve(SqliteStore.FILE);
                if (Files.exists(file)) {
                    oldNode(file, owner.cluster()).forEach(node -> found.put(node, sibling));
                }
            }
        } catch (IOException e) {
            throw new StoreException(data + ": cannot read the sibling directories: " + e);
        }
        return found;
    }

    /**
     * Returns the node that owns this database, if it belongs to the cluster and does not record its members; else
     * nothing.
     */
    private static List<String> oldNode(Path file, String cluster) throws IOException {
        SqliteLibrary.load(file.toAbsolutePath().resolveSibling(""));
        // The database may be in use. It is opened as immutable, since the rows that are read do not change after its
        // creation.
        try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + file.toUri() + "?immutable=1")) {
            return Sqlite.text(db, "SELECT cluster FROM owner").equals(cluster)
                            && !Sqlite.hasColumn(db, "owner", "members")
                    ? List.of(Sqlite.text(db, "SELECT node FROM owner"))
                    : List.of();
        } catch (SQLException e) {
            return List.of(); // not a node's data
        }
    }
}
