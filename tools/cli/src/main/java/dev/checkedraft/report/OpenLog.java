package dev.checkedraft.report;

import dev.checkedraft.trace.FirstLine;
import dev.checkedraft.trace.TraceSource;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * One open file of a {@link RotatedFile}, which stays readable after it is renamed or deleted. To detect a truncation
 * even if the file has grown again, each poll rereads the file's first bytes and the bytes last read.
 */
final class OpenLog implements Closeable {
    /** The number of bytes to reread at the start of the file, and before the read position. */
    private static final int SAMPLE = 1024;

    final Object identity;
    private final FileChannel file;
    private long position;

    /** The size at the last {@link #poll}, which is where reading stops. */
    private long size;

    private boolean isFinal;
    private byte[] first = new byte[0];
    private byte[] lastRead = new byte[0];

    /** Whether a truncation has been noticed, and not yet {@linkplain #takeTruncation taken}. */
    private boolean isTruncated;

    private OpenLog(Object identity, FileChannel file) {
        this.identity = identity;
        this.file = file;
    }

    /** Opens the file that has this name now. */
    static OpenLog open(Path path) throws IOException {
        while (true) {
            Object identity = GrowingFile.identity(path);
            FileChannel file = FileChannel.open(path);
            try {
                if (identity.equals(GrowingFile.identity(path))) {
                    return new OpenLog(identity, file);
                }
            } catch (IOException e) {
                file.close();
                throw e;
            }
            file.close(); // It was rotated meanwhile, so the channel may be of either file.
        }
    }

    /** Notes the current size. After a truncation, reading starts over with the new contents. */
    void poll() throws IOException {
        long now = file.size();
        if (now < size || !hasAt(0, first) || !hasAt(position - lastRead.length, lastRead)) {
            isTruncated = true;
            position = 0;
            first = new byte[0];
            lastRead = new byte[0];
            size = isFinal ? 0 : now;
        } else if (!isFinal) {
            size = now;
        }
        if (first.length < Math.min(SAMPLE, size)) {
            first = bytesAt(0, (int) Math.min(SAMPLE, size));
        }
    }

    private boolean hasAt(long offset, byte[] expected) throws IOException {
        return Arrays.equals(expected, bytesAt(offset, expected.length));
    }

    private byte[] bytesAt(long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        file.read(bytes, offset);
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    /** Reads the next bytes; returns 0 if there are none, or if the file turns out to be truncated. */
    int read(ByteBuffer into) throws IOException {
        ByteBuffer window = into.slice().limit((int) Math.min(into.remaining(), size - position));
        int count = Math.max(0, file.read(window, position));
        poll(); // after the read, to be sure that the bytes continue the earlier ones
        if (isTruncated) {
            return 0;
        }
        int fresh = Math.min(count, SAMPLE);
        int old = Math.min(lastRead.length, SAMPLE - fresh);
        lastRead = Arrays.copyOfRange(lastRead, lastRead.length - old, lastRead.length + fresh);
        window.get(count - fresh, lastRead, old, fresh);
        position += count;
        return count;
    }

    /** Whether the file was truncated since the last call. */
    boolean takeTruncation() {
        boolean was = isTruncated;
        isTruncated = false;
        return was;
    }

    boolean isTruncated() {
        return isTruncated;
    }

    long size() {
        return size;
    }

    /** The kind of the file's first line, as of the last {@link #poll}. */
    FirstLine firstLine() {
        return first.length == 0 ? FirstLine.UNKNOWN : FirstLine.of(TraceSource.of("", first));
    }

    boolean hasUnread() {
        return position < size;
    }

    /** Ignores what is written from now on, and anything beyond this size. */
    void end(long limit) {
        size = Math.max(position, Math.min(size, limit));
        isFinal = true;
    }

    void rewind() {
        position = 0;
        lastRead = new byte[0];
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
