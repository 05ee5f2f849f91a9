package dev.checkedraft.trace;

import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * One server's trace file, which can be continued after the process is killed at any moment.
 *
 * <p>Events are written before their Save, so a kill can leave events whose Save never became durable, but not the reverse. A
 * second file therefore holds <i>marks</i>. A mark says that the trace from some byte offset on is valid only if a certain Save
 * is durable. The next start truncates the trace at the first mark whose Save was lost. Neither file is fsynced or kept open.
 */
final class TraceFile implements TraceSink {
    /** The size of a mark: a Save number and a byte offset in the trace. */
    private static final int MARK_BYTES = 2 * Long.BYTES;

    private final Path trace;
    private final Path marks;
    private final ByteArrayOutputStream newLines = new ByteArrayOutputStream();
    private final ByteArrayOutputStream newMarks = new ByteArrayOutputStream();
    private final TraceWriter writer = TraceWriter.goOn(newLines);
    private long size = 0;

    TraceFile(Path trace) {
        this.trace = trace;
        marks = trace.resolveSibling(trace.getFileName() + ".marks");
    }

    /**
     * Creates the trace, or truncates the events of lost Saves and any partial line. Returns whether any events remain.
     *
     * @param save the number of the last Save that counts as durable
     * @throws IllegalArgumentException if the file has another header
     */
    boolean open(TraceHeader header, long save) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        new TraceWriter(line, header).close();
        byte[] expected = line.toByteArray();
        try (RandomAccessFile file = new RandomAccessFile(trace.toFile(), "rw")) {
            byte[] found = new byte[(int) Math.min(expected.length, file.length())];
            file.readFully(found);
            if (!Arrays.equals(found, Arrays.copyOf(expected, found.length))) {
                throw new IllegalArgumentException(
                        trace + ":1: the existing trace has a different server or header: use a separate file for each"
                                + " server, and the same header across restarts");
            }
            file.write(expected, found.length, expected.length - found.length);
            long end = Math.min(file.length(), firstMarkAfter(save));
            size = endOfLastLine(file, expected.length, end);
            file.setLength(size);
        }
        Files.deleteIfExists(marks);
        return size > expected.length;
    }

    /**
     * The offset in the first mark of a Save after {@code save}; {@code Long.MAX_VALUE} if there is none. A torn last mark is
     * ignored, because its events had not been written yet.
     */
    private long firstMarkAfter(long save) throws IOException {
        ByteBuffer all = ByteBuffer.wrap(Files.exists(marks) ? Files.readAllBytes(marks) : new byte[0]);
        while (all.remaining() >= MARK_BYTES) {
            long needed = all.getLong();
            long position = all.getLong();
            if (needed > save) {
                return position;
            }
        }
        return Long.MAX_VALUE;
    }

    private static long endOfLastLine(RandomAccessFile file, long least, long most) throws IOException {
        for (long end = most; end > least; end--) {
            file.seek(end - 1);
            if (file.read() == '\n') {
                return end;
            }
        }
        return least;
    }

    @Override
    public void accept(TraceEvent event) {
        writer.accept(event);
    }

    /** Records that the events from now on are valid only if this Save becomes durable. */
    void mark(long save) {
        writer.flush();
        newMarks.writeBytes(ByteBuffer.allocate(MARK_BYTES)
                .putLong(save)
                .putLong(size + newLines.size())
                .array());
    }

    /**
     * Deletes the marks, once all marked Saves are durable. If the disk loses such a Save anyway, its events stay in the trace
     * and expose the loss.
     */
    void removeMarks() throws IOException {
        newMarks.reset();
        Files.deleteIfExists(marks);
    }

    /** Hands the new marks to the operating system, and then the new lines. */
    void write() throws IOException {
        writer.flush();
        size += newLines.size();
        append(newMarks, marks);
        append(newLines, trace);
    }

    private static void append(ByteArrayOutputStream bytes, Path file) throws IOException {
        if (bytes.size() > 0) {
            try (OutputStream out = new FileOutputStream(file.toFile(), true)) {
                bytes.writeTo(out);
            }
            bytes.reset();
        }
    }

    @Override
    public String toString() {
        return trace.toString();
    }
}
