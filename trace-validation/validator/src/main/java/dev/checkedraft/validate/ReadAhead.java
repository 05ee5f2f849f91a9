package dev.checkedraft.validate;

import dev.checkedraft.concurrent.Daemons;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceReader;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Reads a trace in a separate thread, ahead of its validation. It suits only complete traces: events are handed over in
 * batches, so an event may have to wait for later ones. The number of bytes read ahead is limited.
 *
 * @param <T> the result of converting an event, which happens in the reading thread
 */
final class ReadAhead<T> implements Closeable {
    /** The maximum number of lines in a batch; long lines make it smaller. */
    private static final int BATCH = 64;

    private static final int BATCH_BYTES = 1 << 14;

    /**
     * The maximum number of bytes read ahead. An event takes about ten times the memory of its line. With this limit,
     * all events read ahead fit into the processors' caches.
     */
    private static final int AHEAD_BYTES = 1 << 17;

    /** How often to check that the reading thread is alive while waiting for it. */
    private static final int ALIVE_SECONDS = 1;

    /** Consecutive events of the trace. In the last batch, {@code failure} is the exception that the reader threw, if any. */
    private record Batch<T>(
            List<T> events,
            List<TraceLocation> lines,
            int bytes,
            boolean isLast,
            @Nullable Throwable failure) {}

    private final TraceReader reader;
    private final Function<TraceEvent, T> convert;
    private final BlockingQueue<Batch<T>> queue = new LinkedBlockingQueue<>();

    /** The number of bytes that may still be read ahead. */
    private final Semaphore capacity = new Semaphore(AHEAD_BYTES);

    private final Thread thread;

    private Batch<T> batch = new Batch<>(List.of(), List.of(), 0, false, null);
    private int next = 0;

    @SuppressWarnings("nullness:methodref.receiver.bound") // the thread starts later
    private ReadAhead(TraceReader reader, Function<TraceEvent, T> convert) {
        this.reader = reader;
        this.convert = convert;
        thread = Daemons.create("reads " + reader.name(), this::read);
    }

    /** Starts reading. The reader must not be used until this object is closed. */
    static <T> ReadAhead<T> of(TraceReader reader, Function<TraceEvent, T> convert) {
        ReadAhead<T> ahead = new ReadAhead<>(reader, convert);
        ahead.thread.start();
        return ahead;
    }

    private void read() {
        try {
            Batch<T> made;
            do {
                made = readBatch();
                capacity.acquire(made.bytes);
                queue.put(made);
            } while (!made.isLast);
        } catch (InterruptedException e) {
            // Closed by the consumer, which does not need the rest.
            Thread.currentThread().interrupt();
        }
    }

    private Batch<T> readBatch() {
        List<T> events = new ArrayList<>(BATCH);
        List<TraceLocation> lines = new ArrayList<>(BATCH);
        int bytes = 0;
        try {
            while (events.size() < BATCH && bytes < BATCH_BYTES) {
                TraceEvent event = reader.next();
                if (event == null) {
                    return new Batch<>(events, lines, 0, true, null);
                }
                lines.add(new TraceLocation(reader.name(), reader.line()));
                events.add(convert.apply(event));
                bytes += reader.lineBytes();
            }
            return new Batch<>(events, lines, Math.min(bytes, AHEAD_BYTES), false, null);
        } catch (IOException | RuntimeException | Error e) {
            return new Batch<>(events, lines, 0, true, e);
        }
    }

    /**
     * Returns the next event, or null at the end of the trace. An exception of the reader is thrown after the events
     * before it.
     */
    @Nullable
    T next() throws IOException {
        while (next == batch.events.size()) {
            if (batch.isLast) {
                ArrivingTrace.rethrow(batch.failure);

                return null;
            }
            try {
                capacity.release(batch.bytes);
                batch = take();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
            next = 0;
        }
        return batch.events.get(next++);
    }

    /** Waits for the next batch. Throws if the reading thread has died without delivering its last batch. */
    private Batch<T> take() throws InterruptedException {
        while (true) {
            boolean alive = thread.isAlive();
            Batch<T> next = queue.poll(ALIVE_SECONDS, TimeUnit.SECONDS);
            if (next != null) {
                return next;
            }
            if (!alive) {
                throw new IllegalStateException("the thread that reads " + reader.name() + " died");
            }
        }
    }

    /** The location of the event that {@link #next} has just returned. */
    TraceLocation where() {
        return batch.lines.get(next - 1);
    }

    /** Stops the thread, and returns once it no longer uses the reader. */
    @Override
    public void close() {

        thread.interrupt();
        boolean interrupted = false;
        while (thread.isAlive()) {
            queue.clear();
            try {
                thread.join(100);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
