package dev.checkedraft.host.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A file lock that keeps other nodes out of a data directory. Closing any channel on the lock file would release all of
 * this process's locks on it, so a JVM opens only one such channel at a time.
 */
final class DirectoryLock implements Closeable {
    /** The directories that this JVM has locked, and whether each lock is shared. */
    private static final Map<String, Boolean> TAKEN = new ConcurrentHashMap<>();

    /**
     * Channels that must never be closed, not even by the garbage collector, since that would release another node's
     * lock.
     */
    private static final Set<FileChannel> KEPT_OPEN = ConcurrentHashMap.newKeySet();

    private final String directory;
    private final FileChannel file;

    private DirectoryLock(String directory, FileChannel file) {
        this.directory = directory;
        this.file = file;
    }

    /** Takes the lock for a node. */
    static DirectoryLock take(Path directory) throws IOException, StoreException {
        DirectoryLock lock = tryLock(directory, false, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (lock == null) {
            boolean isSharedHere = TAKEN.getOrDefault(directory.toRealPath().toString(), false);
            try (@Nullable DirectoryLock reader = share(directory)) {
                throw reader == null && !isSharedHere
                        ? new StoreException(directory + ": in use by another node")
                        : new LockWait.LockedException(directory + ": in use by a restore");
            }
        }
        return lock;
    }

    /**
     * Takes a shared lock, which keeps a node from starting while its files are read. Returns null if the node is
     * running.
     */
    static @Nullable DirectoryLock share(Path directory) throws IOException {
        return tryLock(directory, true, StandardOpenOption.READ);
    }

    private static @Nullable DirectoryLock tryLock(Path directory, boolean isShared, OpenOption... options)
            throws IOException {
        String real = directory.toRealPath().toString();
        if (TAKEN.putIfAbsent(real, isShared) != null) {
            return null;
        }
        FileChannel file;
        try {
            file = FileChannel.open(directory.resolve(DatabaseFiles.LOCK), options);
        } catch (IOException e) {
            TAKEN.remove(real);
            throw e;
        }
        DirectoryLock lock = new DirectoryLock(real, file);
        try {
            if (file.tryLock(0, Long.MAX_VALUE, isShared) != null) {
                return lock;
            }
        } catch (OverlappingFileLockException e) {
            // A node in another class loader holds the lock, and would lose it if this channel were closed.
            KEPT_OPEN.add(file);
            TAKEN.remove(real);
            return null;
        } catch (IOException e) {
            lock.close();
            throw e;
        }
        lock.close();
        return null;
    }

    @Override
    public void close() throws IOException {
        if (file.isOpen()) {
            try {
                file.close();
            } finally {
                TAKEN.remove(directory);
            }
        }
    }
}
