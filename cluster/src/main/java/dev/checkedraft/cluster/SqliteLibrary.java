package dev.checkedraft.cluster;

import dev.checkedraft.host.disk.DiskFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.sqlite.SQLiteJDBCLoader;

/**
 * Loads SQLite's native library. The driver unpacks it into a directory, which this class deletes at once, because a
 * killed process would leave it behind. Choosing that directory needs a system property, which the host, as a library,
 * must not set.
 */
final class SqliteLibrary {
    private static boolean isLoaded = false;

    private SqliteLibrary() {}

    /**
     * Loads the library through the temporary directory, or through {@code directory} if the former is full or mounted
     * with {@code noexec}.
     */
    static synchronized void load(Path directory) throws IOException {
        if (isLoaded) {
            return;
        }
        try {
            loadFrom(Files.createTempDirectory("raft-sqlite"));
        } catch (Exception e) { // the driver declares that it throws Exception
            try {
                Files.createDirectories(directory);
                loadFrom(Files.createDirectories(directory.resolve("sqlite-library")));
            } catch (Exception again) {
                throw new IOException("cannot load SQLite's library from " + directory + " or "
                        + System.getProperty("java.io.tmpdir")
                        + ": expected free space on a file system that is not mounted with noexec");
            }
        }
        isLoaded = true;
    }

    private static void loadFrom(Path unpacked) throws Exception {
        System.setProperty("org.sqlite.tmpdir", unpacked.toString());
        try {
            SQLiteJDBCLoader.initialize();
        } finally {
            System.clearProperty("org.sqlite.tmpdir");
            DiskFiles.delete(unpacked);
        }
    }
}
