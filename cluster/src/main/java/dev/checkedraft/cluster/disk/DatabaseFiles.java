package dev.checkedraft.cluster.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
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

    /** Positions in the header of a database. */
    private static final int CHANGE_COUNTER = 24;

    private static final int SCHEMA_COOKIE = 40;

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

    /**
     * Whether SQLite has made this file as a copy, with {@code .backup} or {@code VACUUM INTO}, so that it is complete.
     * Such a copy starts its change counter anew, which then does not exceed its schema cookie. A node's own file has had
     * more transactions than changes of the schema. See https://sqlite.org/fileformat.html#the_database_header.
     */
    static boolean isCopyBySqlite(Path database) throws IOException {
        ByteBuffer header = DiskFiles.read(database, 0, SCHEMA_COOKIE + Integer.BYTES);
        return header.remaining() == SCHEMA_COOKIE + Integer.BYTES
                && Integer.compareUnsigned(header.getInt(CHANGE_COUNTER), header.getInt(SCHEMA_COOKIE)) <= 0;
    }

    /** Whether a file outside a node's directory looks like a plain copy of a database that was in use. */
    public static boolean isPlainCopy(Path database) throws IOException {
        Path file = database.toRealPath();
        // In a node's directory, the store decides: it knows the data of earlier versions.
        return !isOfNode(file) && isIncomplete(file) && !isCopyBySqlite(file);
    }

    /** Whether a database has a write-ahead log, but not the number that would show that the log was cut short. */
    public static boolean hasUncountedLog(Path database) throws IOException {
        Path file = database.toRealPath();
        return !WriteAheadLog.isEmpty(WriteAheadLog.of(file)) && !Files.exists(beside(file, SAVES));
    }

    private static boolean isOfNode(Path file) {
        return file.endsWith(SqliteStore.FILE) && Files.exists(file.resolveSibling(LOCK));
    }

    /** The refusal of a database that {@link #isIncomplete}. */
    static StoreException incomplete(Path database) {
        return new StoreException(database + ": may have lost saved data: " + database.getFileName() + "-wal and "
                + database.getFileName() + SAVES
                + " are missing: put them beside it; only \"cluster restore --as-is\" does without the last writes");
    }

    /**
     * Copies a database with all its files into a directory, as that of a node.
     *
     * @param asIs whether the copy counts as complete, even if it lacks the last transactions
     * @throws StoreException if its node runs, or it may lack transactions
     */
    public static void copy(Path database, Path directory, boolean asIs) throws IOException, StoreException {
        Path file = database.toRealPath();
        Path lockFile = file.resolveSibling(LOCK);
        boolean isOfNode = isOfNode(file);
        if (!asIs && isPlainCopy(file)) {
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
        if (asIs || (!isOfNode && isIncomplete(file))) {
            Files.write(directory.resolve(SaveCount.FILE), new byte[0]); // expects no transactions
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
