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
 * Keeps other nodes out of a directory. Closing any channel of the file would end all locks of this process on it. So a JVM
 * opens one at a time.
 */
final class DirectoryLock implements Closeable {
    /** The directories that this JVM has locked, and whether each lock is shared. */
    private static final Map<String, Boolean> TAKEN = new ConcurrentHashMap<>();

    /** Channels that not even the garbage collector may close. */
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

    /** Keeps a node from starting while its files are read. Returns null if it runs. */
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
            // A node of another class loader has it, and would lose it if this channel were closed.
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
