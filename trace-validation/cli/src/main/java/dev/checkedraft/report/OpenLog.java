package dev.checkedraft.report;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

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

    /** The file's size before the truncation, if all of it had been read; else negative. */
    private long readBeforeTruncation = -1;

    /** Whether the file was seen intact after the server had moved on to a later file. */
    private boolean wasIntactWhenComplete;

    private boolean isDiscarded;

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
        if (isDiscarded) {
            return;
        }
        long now = file.size();
        if (now < size || !hasAt(0, first) || !hasAt(position - lastRead.length, lastRead)) {
            if (!isTruncated) {
                readBeforeTruncation = hasUnread() ? -1 : size;
            }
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

    /**
     * Like {@link #poll}, for a file that is known to have lost the followed name.
     *
     * @param isComplete whether a later file has data. Until then, the server may still append to this one
     */
    void pollRenamed(boolean isComplete) throws IOException {
        poll();
        wasIntactWhenComplete |= isComplete && !isTruncated;
    }

    /**
     * Whether this file, which is truncated or overwritten, had been read to its end.
     *
     * @param compressedSize the original size of the file's compressed copy, modulo 2^32; negative if there is none
     */
    boolean wasReadToEnd(long compressedSize) {
        return readBeforeTruncation >= 0
                && (compressedSize < 0 ? wasIntactWhenComplete : (int) compressedSize == (int) readBeforeTruncation);
    }

    /** Treats the file as empty from now on. */
    void discard() {
        isDiscarded = true;
        size = 0;
    }

    /** Whether a discarded file ends with a new line of JSON, because the server still writes to it. */
    boolean isWrittenAfterDiscard() throws IOException {
        if (!isDiscarded) {
            return false;
        }
        long now = file.size();
        String end = new String(bytesAt(Math.max(0, now - 3), 3), ISO_8859_1);
        return now != readBeforeTruncation && (end.endsWith("}\n") || end.endsWith("}\r\n"));
    }

    /** Whether this file is a copy of another, or of its first lines. Compares only samples from both ends. */
    boolean isCopyOf(OpenLog original) throws IOException {
        long tail = Math.max(0, size - SAMPLE);
        // Any two files start with the same few bytes.
        boolean isLongEnough = size == original.size || tail > 0 || new String(first, ISO_8859_1).contains("\n");
        return size > 0
                && isLongEnough
                && original.hasAt(0, first)
                && original.hasAt(tail, bytesAt(tail, (int) (size - tail)));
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
