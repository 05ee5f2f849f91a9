package dev.checkedraft.host.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Owns the lifecycle of a node's SQLite database: create, open, commit, WAL checkpoint, close, and abandon after a failure.
 *
 * <p>A failed fsync cannot be retried: Linux marks the pages clean, and may drop them from its cache. By default, SQLite
 * runs WAL checkpoints inside a commit and inside a close, ignores their errors, and tries again later. So this class
 * runs them itself, and writes nothing after an error.
 *
 * <p>The class also relies on these behaviors, from SQLite's documentation (pragma.html, wal.html, walformat.html and
 * fileformat2.html at sqlite.org) and its source code. The members' comments have the others.
 *
 * <ul>
 *   <li>With {@code synchronous=NORMAL}, SQLite fsyncs the WAL before a WAL checkpoint, the database after a complete
 *       one, and the WAL header before reuse. It does not fsync commits, so this class does.
 *   <li>The first connection rebuilds the WAL index, and so does any that finds its header invalid. A start clears that
 *       header, since a connected reader would preserve an index that a failed fsync has made wrong.
 *   <li>If a change of the journal mode fails, SQLite rolls it back before it reports the error.
 *   <li>SQLite ignores unknown pragmas. So each setting is read back, and a start fails if one had no effect.
 * </ul>
 *
 * <p>A WAL checkpoint stalls writes for four fsyncs, which sets the tail latency. Each node therefore draws its own
 * intervals ({@link SyncPolicy}), so that followers rarely stall together.
 */
final class Database implements AutoCloseable {
    /** The statements of one transaction. */
    @FunctionalInterface
    interface Transaction {
        void run(Connection db) throws SQLException;
    }

    /** Values of {@code PRAGMA synchronous}. With NORMAL, SQLite fsyncs WAL checkpoints, and leaves commits to us. */
    private static final int OFF = 0;

    private static final int NORMAL = 1;

    /**
     * The {@code synchronous} level for changing the journal mode. That uses a rollback journal, which only this level
     * makes atomic and durable.
     */
    private static final int EXTRA = 3;

    /** After a large transaction, the WAL shrinks to this size, which is above its usual one. */
    private static final int MAX_WAL_BYTES = 8 << 20;

    /** A warning is logged if a reader lets the WAL grow to this many frames, which is 64 MiB. */
    private static final int LONG_WAL_FRAMES = 16_384;

    /** The number of free pages, of 4 KB each, below which the database is never vacuumed. */
    private static final int MIN_FREE_PAGES = 2_000;

    /**
     * How often a transaction checks that the WAL is still the same file. Every transaction checks that the WAL exists.
     */
    private static final long KEY_CHECK_NANOS = 10_000_000;

    /**
     * How long a stopping node waits for another program's lock. Together with SQLite's busy timeout, this is less than
     * {@code RaftHost.close} waits.
     */
    private static final long STOP_WAIT_NANOS = 5_000_000_000L;

    private final Path file;
    private final Path walFile;
    private final SyncPolicy policy;
    private final Connection db;

    /**
     * A read-only connection that protects the WAL: while it is open, closing {@link #db} neither checkpoints nor
     * deletes the WAL.
     */
    private final Connection walKeeper;

    private final FileChannel wal;

    /** Identifies the file that {@link #wal} has open; null if the platform cannot. */
    private final @Nullable Object walKey;

    private final SaveCount saveCount;
    private final Consumer<String> log;
    private @Nullable PreparedStatement emptyWrite = null;
    private volatile boolean isStopping = false;
    private volatile long stoppingSince = 0;
    private boolean hasReportedLongWal = false;
    private long nextKeyCheck = System.nanoTime();

    /** A WAL checkpoint is due when the WAL has this many frames. */
    private int checkpointFrames;

    /** Whether writes are allowed. It is false during each write, so it stays false if a write throws anything. */
    private boolean mayWrite = true;

    private Database(
            Path file,
            SyncPolicy policy,
            Connection db,
            Connection walKeeper,
            FileChannel wal,
            SaveCount saveCount,
            Consumer<String> log)
            throws IOException {
        this.file = file;
        this.policy = policy;
        this.db = db;
        this.walKeeper = walKeeper;
        this.wal = wal;
        this.saveCount = saveCount;
        this.log = log;
        walFile = WriteAheadLog.of(file);
        walKey = DiskFiles.keyOf(walFile);
        checkpointFrames = policy.checkpointFrames().getAsInt();
    }

    /** Creates a database under another name first, so that a crash leaves no incomplete one. */
    static void create(Path file, Transaction schema) throws IOException, SQLException {
        Path created = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(created);
        try (Connection db = Sqlite.connect(created)) {
            setSynchronous(db, EXTRA);
            Sqlite.setPragma(db, "journal_mode", "off");
            db.setAutoCommit(false);
            schema.run(db);
            FileMark.set(db);
            db.commit();
        }
        Files.move(created, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Opens a validated database for writing, and makes all of it durable, however the previous run ended.
     *
     * @param saves the number of transactions that the validation found
     * @param migration runs before the first {@link #commit}
     */
    static Database open(Path file, long saves, SyncPolicy policy, Transaction migration, Consumer<String> log)
            throws IOException, StoreException {
        SaveCount saveCount = null;
        Connection walKeeper = null;
        Connection db = null;
        FileChannel wal = null;
        Database opened = null;
        BackupLock backups = BackupLock.forStart(file);
        try (backups) {
            DiskFiles.syncAncestors(directoryOf(file));
            // The other files imply that a database exists, so the database's directory entry must be durable first.
            DiskFiles.sync(directoryOf(file));
            saveCount = new SaveCount(directoryOf(file));
            DiskFiles.rewrite(WriteAheadLog.of(file));
            WriteAheadLog.invalidateIndex(file);
            // Read the mark before SQLite opens the file, since closing the file later would release SQLite's locks.
            boolean isMarked = FileMark.isIn(file);

            walKeeper = Sqlite.connectReadOnly(file);
            if (HardStateRow.savesIn(walKeeper) != saves) {
                throw new StoreException(file + ": has changed since it was validated: start the node again");
            }
            db = Sqlite.connect(file);
            enterWalMode(db, policy);
            Sqlite.readHeader(walKeeper); // A connection holds on to the WAL from its first read in that mode.
            wal = FileChannel.open(WriteAheadLog.of(file), StandardOpenOption.READ, StandardOpenOption.WRITE);
            DiskFiles.sync(directoryOf(file)); // SQLite also fsyncs the name of a new WAL, but ignores a failure.

            Database database = new Database(file, policy, db, walKeeper, wal, saveCount, log);
            database.prepare(migration, isMarked, saves);
            opened = database;
            return opened;
        } catch (SQLException e) {
            throw Sqlite.refusal(file, e);
        } finally {
            if (opened == null) {
                DiskFiles.closeQuietly(db, walKeeper, wal, saveCount);
            }
        }
    }

    private static void enterWalMode(Connection db, SyncPolicy policy) throws SQLException {
        Sqlite.setPragma(db, "wal_autocheckpoint", 0);
        Sqlite.setPragma(db, "journal_size_limit", MAX_WAL_BYTES);
        setSynchronous(db, policy.syncsDatabase() ? EXTRA : OFF);
        Sqlite.setPragma(db, "journal_mode", "wal");
        setSynchronous(db, policy.syncsDatabase() ? NORMAL : OFF);
    }

    private static void setSynchronous(Connection db, int level) throws SQLException {
        Sqlite.setPragma(db, "synchronous", level);
        Sqlite.setPragma(db, "fullfsync", 1); // On macOS, a plain fsync leaves the data in the disk's cache.
    }

    private void prepare(Transaction migration, boolean isMarked, long saves)
            throws SQLException, IOException, StoreException {
        syncWal(); // Sync first: the count must not get ahead of transactions that a killed process left unsynced.
        saveCount.write(saves);
        syncSaveCount();
        emptyWal();
        db.setAutoCommit(false);
        migration.run(db);
        db.setAutoCommit(true);
        emptyWal();
        if (isMostlyFree()) {
            Sqlite.vacuumIfSpaceAllows(db);
            emptyWal();
        }
        if (!isMarked || !FileMark.isIn(db)) {
            mark();
        }
        // Write something, so that a running node's WAL is never empty. That tells a complete copy of its files from an
        // incomplete one.
        Sqlite.execute(db, "PRAGMA user_version = " + Sqlite.text(db, "PRAGMA user_version"));
        policy.fsync().sync(wal);
        db.setAutoCommit(false);
    }

    private boolean isMostlyFree() throws SQLException {
        long free = Long.parseLong(Sqlite.text(db, "PRAGMA freelist_count"));
        return free > MIN_FREE_PAGES && free > Long.parseLong(Sqlite.text(db, "PRAGMA page_count")) / 2;
    }

    /**
     * Writes the {@link FileMark} and checkpoints it into the database file. Until then, a copy of that file would pass
     * for a backup.
     */
    private void mark() throws SQLException, IOException, StoreException {
        db.setAutoCommit(false);
        FileMark.set(db);
        db.setAutoCommit(true);
        if (!emptyWal()) {
            throw new LockWait.LockedException(file + ": cannot be opened while another program reads it");
        }
    }

    /** The connection, for reading and for preparing statements. Only a {@link #commit} may write with it. */
    Connection connection() {
        return db;
    }

    /**
     * Runs a transaction and makes it durable. If this throws, the database is abandoned.
     *
     * @param saves the number of transactions, including this one
     */
    void commit(long saves, Transaction transaction) throws SQLException, IOException, StoreException {
        if (!mayWrite) {
            throw new StoreException(file + ": cannot write after a failure or a close: start the node again");
        }
        mayWrite = false;
        LockWait.retry(
                log, () -> isStopping && System.nanoTime() - stoppingSince > STOP_WAIT_NANOS, this::takeWriteLock);
        transaction.run(db);
        db.commit();
        policy.fsync().sync(wal);
        checkHasWal();
        saveCount.write(saves);
        if (WriteAheadLog.hasFrames(wal, checkpointFrames)) {
            checkpointOrWarn();
        }
        mayWrite = true;
    }

    /**
     * Takes SQLite's write lock with a statement that changes no rows. SQLite does not wait for that lock once a
     * transaction has read, so every transaction begins with this. The driver's {@code BEGIN IMMEDIATE} mode would hold
     * the lock between transactions.
     */
    private int takeWriteLock() throws SQLException, StoreException {
        try {
            if (emptyWrite == null) {
                emptyWrite = db.prepareStatement("DELETE FROM owner WHERE 0");
            }
            return emptyWrite.executeUpdate();
        } catch (SQLException e) {
            if (!Sqlite.isBusy(e)) {
                throw e;
            }
            DiskFiles.closeQuietly(emptyWrite);
            emptyWrite = null; // The driver finalizes a statement after SQLITE_PROTOCOL.
            db.rollback(); // End any earlier read's snapshot, which the other program's write makes stale.
            throw new LockWait.LockedException(file + ": cannot write: the database is locked");
        }
    }

    private void checkpointOrWarn() throws SQLException, IOException {
        if (checkpoint("PASSIVE")) {
            syncSaveCount();
            checkpointFrames = policy.checkpointFrames().getAsInt();
            hasReportedLongWal = false;
        } else if (!hasReportedLongWal && WriteAheadLog.hasFrames(wal, LONG_WAL_FRAMES)) {
            hasReportedLongWal = true;
            log.accept(walFile
                    + ": the WAL exceeds 64 MiB, and grows until a backup or another reader ends its transaction");
        }
    }

    /**
     * Checks that the WAL has not been deleted or replaced. A process loses its POSIX locks on a file when it closes
     * any descriptor of that file. Another SQLite program then considers the database unused and deletes the WAL, and
     * later commits would go to an unlinked file.
     */
    private void checkHasWal() throws IOException, StoreException {
        // Reading the attributes makes Linux give the next write a new timestamp, which slows its fsync.
        boolean comparesKey = System.nanoTime() - nextKeyCheck >= 0;
        if (comparesKey) {
            nextKeyCheck = System.nanoTime() + KEY_CHECK_NANOS;
        }
        if (comparesKey ? !Objects.equals(walKey, DiskFiles.keyOf(walFile)) : !Files.exists(walFile)) {
            throw new StoreException(
                    walFile + ": was removed while the node ran: read a node's database only with sqlite3 -readonly");
        }
    }

    /**
     * Checkpoints and truncates the WAL. Returns false if a reader prevents that. The frames of an interrupted
     * transaction would waste space, and could look like later transactions after the next crash.
     */
    private boolean emptyWal() throws SQLException, IOException {
        boolean isEmpty = checkpoint("TRUNCATE");
        syncWal(); // Otherwise, a power failure could leave the next header in front of the old frames.
        return isEmpty;
    }

    private void syncWal() throws IOException {
        if (policy.syncsDatabase()) {
            wal.force(true);
        }
    }

    /** Copies the WAL into the database file. Returns false if a reader has kept it from finishing. */
    private boolean checkpoint(String mode) throws SQLException {
        try (Statement statement = db.createStatement();
                ResultSet result = statement.executeQuery("PRAGMA wal_checkpoint(" + mode + ")")) {
            return result.next()
                    && !result.getBoolean("busy")
                    && result.getLong("checkpointed") == result.getLong("log");
        }
    }

    /**
     * Fsyncs the {@link SaveCount}. After a WAL checkpoint, only that count can reveal a stale database page with the
     * term and vote.
     */
    private void syncSaveCount() throws IOException {
        if (policy.syncsDatabase()) {
            saveCount.sync();
        }
    }

    /** See {@link Store#beginStop}. */
    void beginStop() {
        if (!isStopping) {
            stoppingSince = System.nanoTime();
            isStopping = true;
        }
    }

    /** Forbids all further writes. Closing then leaves the files as a killed process does. */
    void abandon() {
        mayWrite = false;
    }

    @Override
    public void close() throws SQLException, IOException {
        // Resources close from last to first, so the keeper outlasts the connection that can write.
        try (saveCount;
                wal;
                walKeeper;
                db) {
            if (mayWrite) {
                mayWrite = false;
                db.setAutoCommit(true);
                syncSaveCount();
                if (checkpoint("PASSIVE")) {
                    leaveWalMode();
                }
            }
        }
    }

    /**
     * Leaves WAL mode at a clean shutdown, so that the database file shows that it is complete by itself. If another
     * program has the database open, the WAL stays.
     */
    private void leaveWalMode() throws SQLException {
        walKeeper.close();
        setSynchronous(db, policy.syncsDatabase() ? EXTRA : OFF);
        try {
            Sqlite.setPragma(db, "journal_mode", "delete");
        } catch (SQLException e) {
            if (!Sqlite.isBusy(e)) {
                throw e;
            }
        }
    }

    private static Path directoryOf(Path file) {
        return file.toAbsolutePath().resolveSibling("");
    }
}
