package dev.checkedraft.cluster.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.sqlite.SQLiteJDBCLoader;

/**
 * Loads SQLite's native library. The driver unpacks it into a directory, which is deleted at once, because a killed
 * process would leave it behind.
 */
final class SqliteLibrary {
    private static boolean isLoaded = false;

    private SqliteLibrary() {}

    /**
     * Loads the library from a directory below this one, or from the temporary directory if this one is full or mounted
     * with {@code noexec}.
     */
    static synchronized void load(Path directory) throws IOException {
        if (isLoaded) {
            return;
        }
        try {
            loadFrom(Files.createDirectories(directory.resolve("sqlite-library")));
        } catch (Exception e) { // as the driver declares
            try {
                loadFrom(Files.createTempDirectory("raft-sqlite"));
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
