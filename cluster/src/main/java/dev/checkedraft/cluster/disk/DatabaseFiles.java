package dev.checkedraft.cluster.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The files that make up a node's database. Unless the node was stopped on request, its last transactions are only in
 * the write-ahead log.
 */
public final class DatabaseFiles {
    /** The file that a node locks while it runs. */
    static final String LOCK = "lock";

    private static final String SAVES = "-saves";

    /** What SQLite and {@link SaveCount} append to the name of a database for the files that belong to it. */
    private static final List<String> SUFFIXES = List.of("", "-wal", "-journal", SAVES);

    private DatabaseFiles() {}

    private static Path beside(Path database, String suffix) {
        return database.resolveSibling(database.getFileName() + suffix);
    }

    /** Whether a database was in use, and has neither its write-ahead log nor the number of its transactions. */
    static boolean isIncomplete(Path database) throws IOException {
        return WriteAheadLog.isUsedBy(database)
                && WriteAheadLog.isEmpty(WriteAheadLog.of(database))
                && !Files.exists(beside(database, SAVES));
    }

    /** The refusal of a database that {@link #isIncomplete}. */
    static StoreException incomplete(Path database) {
        return new StoreException(database + ": may have lost saved data: " + database.getFileName() + "-wal and "
                + database.getFileName() + SAVES
                + " are missing: put them beside it; to use it without the last writes,"
                + " copy it with VACUUM INTO of sqlite3");
    }

    /**
     * Copies a database with all its files into a directory, as that of a node.
     *
     * @throws StoreException if its node runs, or it may lack transactions
     */
    public static void copy(Path database, Path directory) throws IOException, StoreException {
        Path file = database.toRealPath();
        Path lockFile = file.resolveSibling(LOCK);
        boolean isOfNode = file.endsWith(SqliteStore.FILE) && Files.exists(lockFile);
        // In a node's directory, the store decides: it knows the data of earlier versions.
        if (!isOfNode && isIncomplete(file)) {
            throw incomplete(database);
        }
        try (@Nullable FileChannel lock = isOfNode ? FileChannel.open(lockFile) : null) {
            if (lock != null && !isFree(lock)) {
                throw new StoreException(database + ": in use by its node: stop the node, or make a backup with"
                        + " VACUUM INTO of sqlite3");
            }
            for (String suffix : SUFFIXES) {
                if (Files.exists(beside(file, suffix))) {
                    Path copy = Files.copy(beside(file, suffix), directory.resolve(SqliteStore.FILE + suffix));
                    copy.toFile().setWritable(true); // a backup may be read-only
                }
            }
        }
    }

    /** Takes a shared lock, which keeps the node from starting until the channel is closed. */
    private static boolean isFree(FileChannel lock) throws IOException {
        try {
            return lock.tryLock(0, Long.MAX_VALUE, true) != null;
        } catch (OverlappingFileLockException e) {
            return false; // the node runs in this JVM
        }
    }
}
