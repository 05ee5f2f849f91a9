package dev.checkedraft.host.disk;

import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Save;
import dev.checkedraft.server.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The validated content of a node's database or of a backup. {@link #read} is the one check that start, backup and restore
 * share, and it writes nothing.
 *
 * @param owner the node that the database names; without initial voters if an old version has written it
 * @param state null if nothing was ever saved
 * @param applied the index up to which the persisted rows have applied the log
 * @param digest the digest of these rows
 * @param voters the voters according to the log, both old and new ones during a membership change
 * @param isBackup whether it has the {@link BackupMark}
 */
record NodeData(
        NodeIdentity owner,
        @Nullable Save state,
        long applied,
        long digest,
        Set<String> voters,
        HardStateRow hardState,
        LogChecksums log,
        boolean isBackup) {
    /**
     * "raft" in ASCII: the application ID in the database's header, which this class and the {@code file} command
     * check.
     */
    static final int APPLICATION_ID = 0x72616674;

    /**
     * The current database version. Version 3 added snapshots and membership changes, 4 the {@link FileMark}, 5 the
     * server's header, 6 the cluster ID, and 7 the digest of the rows.
     */
    static final int VERSION = 7;

    private static final int OLDEST_VERSION = 2;

    /** The data of a node that has no database yet. */
    static NodeData empty(NodeIdentity owner) {
        return new NodeData(
                owner, null, 0, 0, Set.copyOf(owner.members()), HardStateRow.INITIAL, new LogChecksums(0, 0), false);
    }

    /**
     * Reads and validates a database, also while its node runs.
     *
     * @param expected the node that it must belong to; null for any
     * @param rows receives each persisted row
     * @throws StoreException if the database is damaged, lacks transactions, or belongs to another node
     */
    static NodeData read(Path file, @Nullable NodeIdentity expected, BiConsumer<String, String> rows)
            throws StoreException, IOException {
        boolean isIncomplete = DatabaseFiles.isIncomplete(file);
        checkWriteAheadLog(file);
        // Read the count before the database, which a running node always keeps ahead of the count.
        long synced = SaveCount.read(SaveCount.of(file));
        try (Connection db = Sqlite.connectForCheck(file)) {
            db.setAutoCommit(false); // All queries see the same transaction.
            long saves = HardStateRow.savesIn(db);
            if (isIncomplete && OldFormats.countsSaves(db)) {
                throw DatabaseFiles.incomplete(file);
            } else if (saves < synced) {
                throw new StoreException(
                        file + ": has lost saved data: expected at least " + synced + " transactions, found " + saves
                                + "; " + SqliteStore.FILE + "-wal was damaged, truncated or removed");
            }
            return readTables(db, file, expected, rows);
        } catch (SQLException e) {
            throw Sqlite.refusal(file, e);
        } catch (IllegalArgumentException e) {
            throw new StoreException(file + ": invalid state: " + e.getMessage());
        }
    }

    /**
     * Checks the write-ahead log for damage. A frame that a running node is writing can look damaged, so the damage
     * must show at the same position twice.
     */
    private static void checkWriteAheadLog(Path file) throws IOException, StoreException {
        Path log = WriteAheadLog.of(file);
        long damage = WriteAheadLog.damage(log);
        if (damage >= 0 && damage == WriteAheadLog.damage(log)) {
            throw new StoreException(file + ": has lost saved data: " + SqliteStore.FILE + "-wal is damaged at byte "
                    + damage + ", before intact transactions");
        }
    }

    private static NodeData readTables(
            Connection db, Path file, @Nullable NodeIdentity expected, BiConsumer<String, String> rows)
            throws SQLException, StoreException {
        NodeIdentity owner = readOwner(db, file);
        checkVersion(db, file);
        String integrity = Sqlite.text(db, "PRAGMA integrity_check");
        if (!integrity.equals("ok")) {
            throw mismatch("an undamaged database", integrity, file);
        }
        StateMachineTable.Base base = StateMachineTable.base(db, file);
        LogChecksums log = base == null ? new LogChecksums(0, 0) : new LogChecksums(base.index(), base.logChecksum());
        List<LogEntry> entries = LogTable.read(db, log, file);
        HardStateRow row = HardStateRow.read(db, log, file);
        byte[] header = row.header();
        if (expected != null) {
            checkOwner(expected, owner, header != null || row.hardState().currentTerm() > 0, file);
        }
        long digest = base == null ? 0 : StateMachineTable.read(db, base, file, rows);
        NodeIdentity node = expected != null ? expected : withSomeVoter(owner);
        Save state = header == null ? OldFormats.state(node, row.hardState(), base, entries) : Save.of(header, entries);
        long applied = base == null ? 0 : base.applied();
        Set<String> voters = state == null ? Set.copyOf(node.members()) : votersOf(node.statusOf(state, applied));
        return new NodeData(owner, state, applied, digest, voters, row, log, BackupMark.isIn(db));
    }

    /** Older formats do not store the initial voters. To read such data without a configuration, the node stands in. */
    private static NodeIdentity withSomeVoter(NodeIdentity owner) {
        return owner.members().isEmpty()
                ? new NodeIdentity(owner.cluster(), owner.node(), List.of(owner.node()))
                : owner;
    }

    private static Set<String> votersOf(Status status) {
        Set<String> voters = new TreeSet<>(status.voters());
        Set<String> next = status.nextVoters();
        if (next != null) {
            voters.addAll(next);
        }
        return voters;
    }

    private static NodeIdentity readOwner(Connection db, Path file) throws SQLException, StoreException {
        if (!Sqlite.hasColumn(db, "owner", "node")) {
            throw new StoreException(file + ": expected the database of a node, found one without a node's tables");
        }
        String members =
                Sqlite.text(db, "SELECT coalesce(" + OldFormats.column(db, "owner", "members") + ", '') FROM owner");
        return new NodeIdentity(
                Sqlite.text(db, "SELECT cluster FROM owner"),
                Sqlite.text(db, "SELECT node FROM owner"),
                members.isEmpty() ? List.of() : List.of(members.split(",")));
    }

    /**
     * Checks that the database belongs to this node and cluster, with the same initial voters. With other initial
     * voters, two quorums need not overlap. They may still be corrected while the node has no state.
     */
    private static void checkOwner(NodeIdentity expected, NodeIdentity found, boolean hasState, Path file)
            throws StoreException {
        check("the state of node", expected.node(), found.node(), file);
        check("the state of cluster", expected.cluster(), found.cluster(), file);
        OldFormats.GuessedVoters guess = found.members().isEmpty() ? OldFormats.guessVoters(file, expected) : null;
        List<String> voters = guess == null ? found.members() : guess.names();
        if (hasState && !voters.equals(expected.members())) {
            throw new StoreException(file + ": expected a node of the cluster " + String.join(",", expected.members())
                    + ", found one of " + String.join(",", voters)
                    + ": with other nodes, acknowledged writes could be lost; start the same nodes, or use another data"
                    + " directory; if nodes were added since, give the initial ones as firstVoters"
                    + (guess == null ? "" : guess.advice()));
        }
    }

    private static void checkVersion(Connection db, Path file) throws SQLException, StoreException {
        int application = Integer.parseInt(Sqlite.text(db, "PRAGMA application_id"));
        int version = Integer.parseInt(Sqlite.text(db, "PRAGMA user_version"));
        if (application == 0 && version == 0) {
            throw new StoreException(file + ": expected a database with a version, found none. A copy made by .dump or"
                    + " .clone of sqlite3 loses it: give sqlite3 this file and \"PRAGMA application_id = "
                    + APPLICATION_ID + "; PRAGMA user_version = " + VERSION + "\"");
        }
        if (application != APPLICATION_ID) {
            throw new StoreException(file + ": is not a node's database: expected application_id " + APPLICATION_ID
                    + ", found " + application);
        } else if (version > VERSION) {
            throw new StoreException(file + ": was written by a newer release (database version " + version
                    + "; this release reads up to " + VERSION + "): run that release, or restore an older backup");
        } else if (version < OLDEST_VERSION) {
            throw new StoreException(file + ": database version " + version
                    + " is too old: this release reads versions " + OLDEST_VERSION + " to " + VERSION);
        }
    }

    private static void check(String what, String expected, String found, Path file) throws StoreException {
        if (!expected.equals(found)) {
            throw mismatch(what + " " + expected, found, file);
        }
    }

    private static StoreException mismatch(String expected, String found, Path file) {
        return new StoreException(file + ": expected " + expected + ", found "
                + found.lines().findFirst().orElse("nothing"));
    }
}
