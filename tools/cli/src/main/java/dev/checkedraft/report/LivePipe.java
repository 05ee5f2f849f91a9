package dev.checkedraft.report;

import dev.checkedraft.concurrent.Daemons;
import dev.checkedraft.trace.PipeSource;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A stoppable trace source for standard input or a named pipe. A read from a pipe cannot be interrupted, so a second
 * thread does the reading. After {@link #stop}, the trace ends once the pipe is empty.
 */
final class LivePipe extends PipeSource {
    /** The maximum capacity of a pipe, in bytes. Any more that are read after the stop were written after it. */
    private static final int CAPACITY = 1 << 20;

    /** After the stop, the pipe counts as empty once a read has waited for this many polls. */
    private static final int SILENT_POLLS = 10;

    /** The total number of polls after the stop before reading ends even though data keeps arriving. */
    private static final int MAX_POLLS_SINCE_STOP = 40;

    /** The pipe's name on the command line. */
    final String argument;

    private final Opener opener;
    private final boolean awaitsWriters;
    private final ExecutorService reader =
            Executors.newSingleThreadExecutor(task -> Daemons.create("reads a pipe", task));

    /** The pipe's stream. The second thread opens it, since opening a named pipe blocks until there is a writer. */
    private volatile @Nullable InputStream pipe;

    private volatile boolean isStopped;
    private long readSinceStop;
    private int pollsSinceStop;

    /**
     * Creates the source without opening the pipe.
     *
     * @param argument the name of a named pipe, or - for standard input
     * @param awaitsWriters whether to wait for another writer when one closes the pipe
     * @param kept the maximum number of bytes to buffer, so that the trace can be replayed against a spec variant
     */
    LivePipe(String argument, Opener opener, boolean awaitsWriters, int kept) {
        super(argument.equals("-") ? "standard input" : argument, kept);
        this.argument = argument;
        this.opener = opener;
        this.awaitsWriters = awaitsWriters;
    }

    @Override
    public boolean isFollowed() {
        return awaitsWriters;
    }

    @Override
    public void stop() {
        isStopped = true;
    }

    @Override
    public boolean isStopped() {
        return isStopped;
    }

    @Override
    protected @Nullable String whyEndedEarly() {
        return keepsArriving() ? "stopped while more input was arriving" : null;
    }

    private boolean keepsArriving() {
        return readSinceStop > CAPACITY || pollsSinceStop > MAX_POLLS_SINCE_STOP;
    }

    @Override
    protected InputStream openOnce() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] buffer, int from, int length) throws IOException {
                return keepsArriving() || reader.isShutdown() ? -1 : readOrWait(buffer, from, length);
            }

            @Override
            public void close() throws IOException {
                closePipe();
            }
        };
    }

    private int readOrWait(byte[] buffer, int from, int length) throws IOException {
        byte[] chunk = new byte[length]; // an abandoned read must not write to the caller's buffer
        Future<Integer> reading = reader.submit(() -> readBlocking(chunk));
        boolean hasPaused = false;
        for (int polls = 0; polls < SILENT_POLLS; polls += isStopped ? 1 : 0) {
            try {
                int count = reading.get(LiveValidation.POLL_NANOS, TimeUnit.NANOSECONDS);
                System.arraycopy(chunk, 0, buffer, from, Math.max(0, count));
                if (isStopped && count > 0) {
                    readSinceStop += count;
                    pollsSinceStop += polls;
                }
                return count;
            } catch (TimeoutException e) {
                if (!hasPaused) {
                    pause();
                }
                hasPaused = true;
            } catch (ExecutionException e) {
                if (e.getCause() instanceof IOException cause) {
                    throw cause;
                } else if (e.getCause() instanceof Error cause) {
                    throw cause;
                }
                throw new IllegalStateException(e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
        }
        closePipe();
        return -1;
    }

    private int readBlocking(byte[] chunk) throws IOException, InterruptedException {
        InputStream opened = pipe;
        InputStream in = opened == null ? opener.open() : opened;
        pipe = in;
        int count = in.read(chunk);
        while (count < 0 && awaitsWriters) {
            TimeUnit.NANOSECONDS.sleep(LiveValidation.POLL_NANOS);
            count = in.read(chunk);
        }
        return count;
    }

    private void closePipe() throws IOException {
        reader.shutdownNow();
        InputStream in = pipe;
        if (in != null) {
            in.close();
        }
    }
}
