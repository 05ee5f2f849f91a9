package dev.checkedraft.host.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A lower bound on the number of transactions in a node's database, kept in a file beside it. It is written after each
 * commit is synced, so the database never has fewer, even after a crash or power failure.
 *
 * <p>It reveals a damaged, truncated or removed write-ahead log. SQLite alone would mistake the missing part for a
 * transaction that a crash has interrupted.
 */
final class SaveCount implements Closeable {
    static final String FILE = SqliteStore.FILE + "-saves";

    private static final int BYTES = 2 * Long.BYTES;

    /** The file is fsynced only with WAL checkpoints: after a power failure, it may have an earlier number. */
    private final FileChannel file;

    SaveCount(Path directory) throws IOException {
        Path path = directory.resolve(FILE);
        if (!Files.exists(path)) {
            Files.createFile(path);
        }
        // Always sync: a missing file counts as removed, and an earlier start may have crashed before this point.
        DiskFiles.sync(directory);
        file = FileChannel.open(path, StandardOpenOption.WRITE);
    }

    /** The file with the count of a database. */
    static Path of(Path database) {
        return database.resolveSibling(database.getFileName() + "-saves");
    }

    /** The last number written; 0 if there is none, or the file is damaged. */
    static long read(Path file) throws IOException {
        return Files.exists(file) ? number(DiskFiles.read(file, 0, BYTES)) : 0;
    }

    private static long number(ByteBuffer bytes) {
        return bytes.remaining() == BYTES && bytes.equals(record(bytes.getLong(0))) ? bytes.getLong(0) : 0;
    }

    void write(long saves) throws IOException {
        DiskFiles.write(file, record(saves), 0);
    }

    void sync() throws IOException {
        file.force(false);
    }

    /** The file's contents: the count, followed by its checksum. */
    private static ByteBuffer record(long saves) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).putLong(0, saves);
        return bytes.putLong(Long.BYTES, DiskFiles.checksum(bytes.slice(0, Long.BYTES)));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
