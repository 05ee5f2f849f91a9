package dev.checkedraft.report;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Reads a pipe through a second thread, so that a stopped validation does not wait for a silent writer. */
final class StoppablePipe extends InputStream {
    /** The most that a pipe holds. Anything beyond this was written after the stop. */
    private static final int CAPACITY = 1 << 20;

    /** After the stop, a pipe counts as empty once a read has waited for so many polls. */
    private static final int SILENT_POLLS = 10;

    private final Callable<InputStream> opener;
    private final boolean awaitsWriters;
    private final BooleanSupplier isStopped;
    private final ExecutorService reader = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "reads a pipe");
        thread.setDaemon(true);
        return thread;
    });

    /** Opened by the second thread, since opening a named pipe waits for a writer. */
    private volatile @Nullable InputStream in;

    private long readSinceStop;

    /** @param awaitsWriters whether to wait for another writer when one closes the pipe */
    StoppablePipe(Callable<InputStream> opener, boolean awaitsWriters, BooleanSupplier isStopped) {
        this.opener = opener;
        this.awaitsWriters = awaitsWriters;
        this.isStopped = isStopped;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] buffer, int from, int length) throws IOException {
        if (readSinceStop > CAPACITY) {
            throw new LiveFiles.Unread("stopped while more input was arriving");
        }
        if (reader.isShutdown()) {
            return -1;
        }
        byte[] chunk = new byte[length]; // an abandoned read must not write to the caller's buffer
        Future<Integer> reading = reader.submit(() -> readBlocking(chunk));
        for (int polls = 0; polls < SILENT_POLLS; polls += isStopped.getAsBoolean() ? 1 : 0) {
            try {
                int count = reading.get(LiveFiles.POLL_NANOS, TimeUnit.NANOSECONDS);
                System.arraycopy(chunk, 0, buffer, from, Math.max(0, count));
                readSinceStop += isStopped.getAsBoolean() ? count : 0;
                return count;
            } catch (TimeoutException e) {
                // Nothing has arrived yet.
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
        close();
        return -1;
    }

    private int readBlocking(byte[] chunk) throws Exception {
        InputStream pipe = in == null ? opener.call() : in;
        in = pipe;
        int count = pipe.read(chunk);
        while (count < 0 && awaitsWriters) {
            TimeUnit.NANOSECONDS.sleep(LiveFiles.POLL_NANOS);
            count = pipe.read(chunk);
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        reader.shutdownNow();
        InputStream pipe = in;
        if (pipe != null) {
            pipe.close();
        }
    }
}
