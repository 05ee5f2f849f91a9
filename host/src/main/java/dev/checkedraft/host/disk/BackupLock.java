package dev.checkedraft.host.disk;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Makes a node's start and a backup of that node in the same JVM mutually exclusive. A start opens SQLite's files
 * directly, and closing them releases all of the process's POSIX locks on them, including those of a backup's
 * connection.
 */
final class BackupLock implements AutoCloseable {

    private static final Map<String, ReadWriteLock> BY_DATABASE = new ConcurrentHashMap<>();

    private final Lock held;

    private BackupLock(Lock held) {
        this.held = held;
    }

    static BackupLock forStart(Path database) throws IOException {
        return take(of(database).writeLock(), database + ": a backup");
    }

    static BackupLock forBackup(Path database) throws IOException {
        return take(of(database).readLock(), database + ": the node's start");
    }

    private static ReadWriteLock of(Path database) throws IOException {
        return BY_DATABASE.computeIfAbsent(database.toRealPath().toString(), path -> new ReentrantReadWriteLock(true));
    }

    private static BackupLock take(Lock lock, String holder) throws IOException {
        try {
            if (!lock.tryLock(LockWait.MAX_MINUTES, TimeUnit.MINUTES)) {
                throw new IOException(
                        holder + " has not ended in " + LockWait.MAX_MINUTES + " minutes: try again later");
            }
            return new BackupLock(lock);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    @Override
    public void close() {
        held.unlock();
    }
}
