package dev.checkedraft.host.disk;

import static org.junit.jupiter.api.Assertions.assertThrowsExactly;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A directory that is locked within the same JVM. */
class DirectoryLockTest {
    @Test
    void startMayWaitForARestoreButNotForANode(@TempDir Path directory) throws IOException, StoreException {
        DirectoryLock node = DirectoryLock.take(directory);
        try (node) {
            assertThrowsExactly(StoreException.class, () -> DirectoryLock.take(directory));
        }
        DirectoryLock restore = DirectoryLock.share(directory);
        try (restore) {
            assertThrowsExactly(LockWait.LockedException.class, () -> DirectoryLock.take(directory));
        }
        DirectoryLock.take(directory).close();
    }
}
