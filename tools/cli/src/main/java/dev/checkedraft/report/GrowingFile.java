package dev.checkedraft.report;

import dev.checkedraft.trace.TraceRotation;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.function.Consumer;

/** A file that is read while another process writes it. No method waits, and only one thread at a time may call them. */
interface GrowingFile extends Closeable {
    /**
     * Opens a file for reading from its start.
     *
     * @param gaps is told the reason whenever a read passes a place where lines may be missing
     */
    static GrowingFile open(Path path, Consumer<String> gaps) throws IOException {
        return TraceRotation.isOfNode(path) && !path.toString().endsWith(".gz")
                ? new NodePart(path, gaps)
                : new RotatedFile(path, gaps);
    }

    /** An identifier of the file that now has this name, which survives a rename: on Unix, its inode. */
    static Object identity(Path path) throws IOException {
        return Objects.requireNonNullElse(
                Files.readAttributes(path, BasicFileAttributes.class).fileKey(), path);
    }

    /** Notices whether the file was replaced or truncated. Call this regularly, since a new file may come and go between reads. */
    void poll() throws IOException;

    /** Reads the next bytes, and returns their number: 0 if more may be written, and -1 after the {@link #end}. */
    int read(ByteBuffer into) throws IOException;

    /** Fixes the end of the file at its current size, or at {@code limit} if that is less. Returns the final size. */
    long end(long limit) throws IOException;

    /** Makes the next read start at the first byte again. Returns false if the bytes that were read are gone. */
    boolean rewind() throws IOException;
}
