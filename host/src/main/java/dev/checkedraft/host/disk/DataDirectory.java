package dev.checkedraft.host.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A node's data directory, locked and validated. Its data is not modified until a store is opened on it. */
public final class DataDirectory implements Closeable {
    private final Path path;
    private final NodeIdentity owner;
    private final DirectoryLock lock;
    private final NodeData data;
    private final @Nullable Consumer<String> log;

    private DataDirectory(
            Path path, NodeIdentity owner, DirectoryLock lock, NodeData data, @Nullable Consumer<String> log) {
        this.path = path;
        this.owner = owner;
        this.lock = lock;
        this.data = data;
        this.log = log;
    }

    /**
     * Locks and validates a directory, which may be empty or missing.
     *
     * @throws StoreException if the data belongs to another node, is damaged or distrusted, or is in use
     */
    public static DataDirectory check(Path path, NodeIdentity owner) throws StoreException {
        try {
            Files.createDirectories(path);
            DirectoryLock lock = DirectoryLock.take(path);
            try {
                return new DataDirectory(path, owner, lock, read(path, owner), null);
            } catch (IOException | StoreException | RuntimeException | Error e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            throw new StoreException(path + ": cannot be opened: " + e);
        }
    }

    private static NodeData read(Path path, NodeIdentity owner) throws IOException, StoreException {
        Path file = path.resolve(SqliteStore.FILE);
        Path inner = path.resolve(owner.node());
        if (Files.exists(file)) {
            DistrustMark.checkAbsent(path, "move this directory away and start the node with an empty one");
            BackupLock backups = BackupLock.forStart(file);
            try (backups) {
                WriteAheadLog.invalidateIndex(file);
            }
            return NodeData.read(file, owner, (name, text) -> {});
        } else if (Files.exists(inner.resolve(SqliteStore.FILE))) {
            throw new StoreException(
                    path + ": expected the directory of one node, found that of a cluster: use " + inner);
        } else if (Files.exists(WriteAheadLog.of(file))
                || Files.exists(SaveCount.of(file))
                || Files.exists(path.resolve(NodeTrace.file(1)))) {
            throw new StoreException(file + ": missing, although this node ran here before");
        }
        return NodeData.empty(owner);
    }

    /**
     * This directory, with a log for its store's warnings. Opening the store waits for another program's lock only if
     * there is a log.
     */
    public DataDirectory withLog(Consumer<String> lines) {
        return new DataDirectory(path, owner, lock, data, lines);
    }

    /** Checks that the directory has the trace of all earlier runs. */
    public void checkTrace() throws StoreException {
        NodeTrace.check(path, data.state(), data.hardState().tail());
    }

    /** Checks that the database is not a backup, which only a node without peers can safely start from. */
    public void checkIsNoBackup() throws StoreException {
        if (data.isBackup()) {
            throw new StoreException(
                    path.resolve(SqliteStore.FILE) + ": is a backup, and may lack votes and writes that"
                            + " other nodes rely on: give this node an empty directory, or restore the whole cluster");
        }
    }

    /** The voters as far as this directory knows. Some may have been removed while the node was down. */
    public Set<String> voters() {
        return data.voters();
    }

    public Path path() {
        return path;
    }

    NodeIdentity owner() {
        return owner;
    }

    NodeData data() {
        return data;
    }

    @Nullable
    Consumer<String> log() {
        return log;
    }

    DirectoryLock lock() {
        return lock;
    }

    /** Unlocks the directory. Closing a store that was opened on it also unlocks it. */
    @Override
    public void close() throws IOException {
        lock.close();
    }
}
