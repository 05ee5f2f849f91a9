package dev.checkedraft.report;

import dev.checkedraft.trace.PartFinder;
import dev.checkedraft.trace.TraceRotation;
import dev.checkedraft.trace.TraceSource;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The trace source for {@code validate --follow}: a {@link GrowingFile}, and the trace's later parts as they appear. A
 * read at the end of the data waits for more. {@link #stop} ends the trace after the data written so far.
 */
final class FollowedTrace extends TraceSource implements Closeable {
    /** The number of waits between two searches for a missing part, each of which lists the directory. */
    private static final int WAITS_PER_GAP_CHECK = 20;

    /** An open file of the trace. */
    private record Open(Path path, GrowingFile file) {}

    /** The end of the trace: the last part that existed at {@link #stop}, and its size then. */
    private record End(Path part, long size) {}

    private final Path path;
    private final Runnable wait;

    // The fields below are guarded by this object's lock.

    /** The first file, which stays open so that the trace can be read again; null until it is opened. */
    private @Nullable Open first;

    /** The file that is being read. */
    private @Nullable Open current;

    private boolean wasOpened;

    /** The size of each part when the reader moved on to the next, to detect a part that grows afterwards. */
    private final Map<Path, Long> finishedParts = new HashMap<>();

    private @Nullable Path lastFinishedPart;

    private volatile @Nullable Path unreadNeighbor;

    /** Where the trace ends; null until {@link #stop}. */
    private volatile @Nullable End end;

    /** An error in {@link #poll} or {@link #stop}. The next read throws it, so that only this trace fails. */
    private @Nullable IOException failure;

    /** Creates a source for the trace that starts in {@code path}. {@code wait} pauses briefly for more data. */
    FollowedTrace(Path path, Runnable wait) {
        super(path.toString());
        this.path = path;
        this.wait = wait;
    }

    @Override
    public boolean isRereadable() {
        return true;
    }

    @Override
    public boolean isFollowed() {
        return true;
    }

    @Override
    public boolean isStopped() {
        return end != null;
    }

    private Open first() throws IOException {
        Open opened = first;
        if (opened == null) {
            opened = openFile(path);
            first = opened;
            current = opened;
        }
        return opened;
    }

    private Open openFile(Path file) throws IOException {
        return new Open(file, GrowingFile.open(file, reason -> reportGap(file, reason)));
    }

    /** Opens the first file if necessary, and notices a rotation. Call this regularly, also while the reader is busy. */
    synchronized void poll() {
        try {
            if (failure == null && end == null) {
                Open file = current;
                (file == null ? first() : file).file.poll();
            }
        } catch (IOException e) {
            failure = e;
        }
    }

    @Override
    public synchronized @Nullable InputStream open() throws IOException {
        throwFailure();
        Open file = first();
        if (wasOpened && !file.file.rewind()) {
            return null;
        }
        wasOpened = true;
        return startReading(file);
    }

    @Override
    public synchronized @Nullable Part partAfter(String name) throws IOException {
        Path file = Path.of(name);
        PartFinder parts = new PartFinder();
        Path next = parts.next(file);
        End last = end;
        if (last != null && TraceRotation.number(name) >= TraceRotation.number(last.part.toString())) {
            next = null;
        } else if (next == null) {
            parts.checkNoGapAfter(file);
            if (gap() == null) {
                reportGap(file, "the next part was removed before it was read: validate the trace again");
            }
        }
        if (next == null) {
            unreadNeighbor = parts.unreadableNeighbor(file);
            for (Path part : List.copyOf(finishedParts.keySet())) {
                checkNotGrown(part);
            }
            return null;
        }
        Open opened = openFile(next);
        if (last != null) {
            opened.file.end(next.equals(last.part) ? last.size : Long.MAX_VALUE);
        }
        return new Part(next.toString(), startReading(opened));
    }

    /** A file that is named like the trace's next part, but does not start like one; null if there is none. */
    @Nullable
    Path unreadNeighbor() {
        return unreadNeighbor;
    }

    @Override
    protected @Nullable String whyEndedEarly() {
        return TraceRotation.hasEnded(path)
                ? "the node has stopped tracing; for a verdict on its earlier steps, omit --follow"
                : null;
    }

    /** Ends the trace at its current size. Lists the parts first, so that all but the last have their final size. */
    @Override
    public synchronized void stop() {
        if (end != null) {
            return;
        }
        try {
            Open file = current;
            file = file == null ? first() : file;
            List<Path> later = new PartFinder().after(file.path);
            long size = file.file.end(Long.MAX_VALUE);
            Path last = later.isEmpty() ? file.path : later.getLast();
            end = new End(last, later.isEmpty() ? size : Files.size(last));
        } catch (IOException e) {
            failure = e;
            end = new End(path, 0);
        }
    }

    private void throwFailure() throws IOException {
        if (failure != null) {
            throw failure;
        }
    }

    private InputStream startReading(Open file) throws IOException {
        closeLaterPart();
        current = file;
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] buffer, int from, int length) throws IOException {
                return length == 0 ? 0 : readOrWait(file, ByteBuffer.wrap(buffer, from, length));
            }
        };
    }

    private int readOrWait(Open file, ByteBuffer into) throws IOException {
        for (long waits = 0; ; waits++) {
            int count = readWritten(file, into);
            if (count != 0) {
                return count;
            }
            if (waits == 0) {
                pause();
            }
            if (waits % WAITS_PER_GAP_CHECK == WAITS_PER_GAP_CHECK - 1) {
                new PartFinder().checkNoGapAfter(file.path);
            }
            if (!isStopped()) {
                wait.run();
            }
        }
    }

    /** Reads the bytes written so far. Returns 0 if more may be written, and -1 at the end of the part. */
    private synchronized int readWritten(Open file, ByteBuffer into) throws IOException {
        throwFailure();
        Path previous = lastFinishedPart;
        if (previous != null) {
            checkNotGrown(previous);
        }
        int count = file.file.read(into);
        if (count != 0) {
            return count;
        }
        Path next = new PartFinder().next(file.path);
        if (next == null || sizeOf(next) == 0) {
            return 0;
        }
        // A part is complete once the next part has data.
        finishedParts.put(file.path, file.file.end(Long.MAX_VALUE));
        lastFinishedPart = file.path;
        return file.file.read(into);
    }

    private void checkNotGrown(Path part) throws IOException {
        if (sizeOf(part) > finishedParts.getOrDefault(part, Long.MAX_VALUE)) {
            reportGap(
                    part, "this part grew after the next had begun, so its last lines were skipped: validate it again");
        }
    }

    /** The size of a part; 0 if it has been compressed or deleted. */
    private static long sizeOf(Path part) throws IOException {
        try {
            return Files.size(part);
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    private void closeLaterPart() throws IOException {
        Open file = current;
        if (file != null && !file.path.equals(path)) {
            file.file.close();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        end = new End(path, 0);
        closeLaterPart();
        if (first != null) {
            first.file.close();
        }
    }
}
