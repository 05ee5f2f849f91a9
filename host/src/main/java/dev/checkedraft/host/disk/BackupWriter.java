package dev.checkedraft.host.disk;

import dev.checkedraft.host.table.NodeRows;
import dev.checkedraft.host.table.Operation.SetClusterId;
import dev.checkedraft.server.Save;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Writes a backup of a node's database, also while the node runs. It replaces an earlier one only if it can be restored. */
public final class BackupWriter {
    /** What a validated database holds, as far as that decides whether it may replace a backup. */
    private static final class Summary {
        String clusterId = "";
        boolean hasClientData = false;
        @Nullable String restored = null;
        long saves = 0;
        long lastTerm = 0;
        long lastIndex = 0;

        /** Data from before the cluster had an ID may be of any cluster with its origin. */
        boolean isOfClusterOf(Summary earlier) {
            return Objects.equals(restored, earlier.restored) && (earlier.clusterId.isEmpty() || clusterId.equals(earlier.clusterId));
        }

        boolean isBehind(Summary other) {
            return lastTerm == other.lastTerm ? lastIndex < other.lastIndex : lastTerm < other.lastTerm;
        }
    }

    private BackupWriter() {}

    public static void write(Path database, Path backup) throws IOException, StoreException {
        Path target = backup.toAbsolutePath().normalize();
        if (!Files.isRegularFile(database)) {
            throw new IOException(database + ": expected the database of a node, found nothing");
        } else if (Files.isDirectory(target) || !Files.isDirectory(target.resolveSibling(""))) {
            throw new IOException(backup + ": expected the name of a file in a directory that exists");
        } else if (Files.exists(target.resolveSibling(DatabaseFiles.LOCK))
                && Files.exists(target.resolveSibling(SqliteStore.FILE))) {
            throw new IOException(backup + ": expected a file outside the directory of a node");
        }
        checkMayReplace(target, validate(database), database);
        Path unfinished = Files.createTempFile(target.resolveSibling(""), "backup", ".new");
        try {
            copy(database, unfinished);
            validate(unfinished);
            Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
            DiskFiles.sync(target.resolveSibling(""));
        } catch (SQLException e) {
            throw new IOException(database + ": cannot be copied to " + backup + ": " + e.getMessage(), e);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private static Summary validate(Path database) throws IOException, StoreException {
        Summary summary = new Summary();
        NodeData data = NodeData.read(database, null, (name, text) -> {
            summary.hasClientData |= NodeRows.isClientData(name);
            summary.clusterId = name.equals(NodeRows.CLUSTER_ID) ? text : summary.clusterId;
            summary.restored = name.equals(NodeRows.RESTORED) ? text : summary.restored;
        });
        Save state = data.state();
        if (state == null || state.lastIndex() == 0) {
            throw new StoreException(database + ": " + Backup.NO_DATA + ": back up another node");
        }
        summary.hasClientData |= state.entries().stream()
                .anyMatch(
                        entry -> entry.isCommand() && !(Backup.proposalIn(entry).operation() instanceof SetClusterId));
        summary.saves = data.hardState().saves();
        summary.lastTerm = state.lastTerm();
        summary.lastIndex = state.lastIndex();
        return summary;
    }

    private static void checkMayReplace(Path target, Summary source, Path database) throws IOException, StoreException {
        if (!WriteAheadLog.isEmpty(WriteAheadLog.of(target)) || SaveCount.read(SaveCount.of(target)) > source.saves) {
            throw new StoreException(
                    target + ": has the -wal or -saves file of another copy beside it, so the backup could"
                            + " not be restored: choose another name");
        }
        Summary earlier = summaryOfBackup(target);
        if (!earlier.hasClientData || Backup.generation(source.restored) > Backup.generation(earlier.restored)) {
            return;
        } else if (!source.isOfClusterOf(earlier)) {
            // A cluster that has lost all its disks bootstraps again, and is then valid but empty.
            throw new StoreException(target + ": has the data of another cluster than " + database
                    + ": restore that file, move it away, or choose another name");
        } else if (source.isBehind(earlier)) {
            throw new StoreException(target + ": has newer data than " + database + ": back up the leader, or choose another name");
        }
    }

    private static Summary summaryOfBackup(Path backup) throws IOException {
        try {
            return Files.exists(backup) ? validate(backup) : new Summary();
        } catch (StoreException e) {
            return new Summary(); // It is not a usable backup.
        }
    }

    /** Opens the database only through SQLite, since closing it in any other way would release the node's locks. */
    private static void copy(Path database, Path copy) throws SQLException, IOException {
        try (Connection db = Sqlite.connectForCheck(database)) {
            Sqlite.execute(db, "VACUUM INTO ?", copy.toString());
        }
        try (Connection db = Sqlite.connect(copy)) {
            if (StagingTables.dropAll(db)) {
                Sqlite.tryToExecute(db, "VACUUM");
            }
        }
        try (FileChannel written = FileChannel.open(copy, StandardOpenOption.WRITE)) {
            written.force(true);
        }
    }
}
