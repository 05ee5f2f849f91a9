package dev.checkedraft.host.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The number of transactions that a node's database must have, in a file beside it. It is written after each sync, so
 * the database never has fewer, also after a crash or power failure. SQLite alone cannot tell that its write-ahead log
 * was damaged, truncated or removed: it takes the rest for a transaction that a crash has interrupted.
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
        DiskFiles.sync(directory); // A missing file counts as removed, and an earlier start may not have got this far.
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

    /** The number, and its checksum. */
    private static ByteBuffer record(long saves) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).putLong(0, saves);
        return bytes.putLong(Long.BYTES, DiskFiles.checksum(bytes.slice(0, Long.BYTES)));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
