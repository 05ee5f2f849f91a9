package dev.checkedraft.validate;

import dev.checkedraft.concurrent.Daemons;
import dev.checkedraft.replay.messages.MemoryEstimates;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceInput;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.trace.TraceSource;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * One trace of a {@link LiveMerge}. Its own thread reads the source into a queue, so that a silent server holds up neither the
 * validation of the other traces nor the servers that write them.
 */
final class ArrivingTrace implements MergedTrace {
    final TraceSource source;

    /** The lock that all traces of the run share. It guards the fields below, and is notified of each change. */
    private final Object lock;

    private final long maxBytes;
    private final Queue<Line> queue = new ArrayDeque<>();

    /** The estimated memory of the queued events. */
    private long bytes;

    private @Nullable TraceHeader header;

    /** Whether the reader thread has caught up with the trace's writer, and waits for more lines. */
    private boolean isPaused;

    private boolean hasEnded;

    /** Whether the trace ended because its source was stopped, rather than at its real end or with an error. */
    private boolean isCutOff;

    /** Whether {@link #releaseEnd} was called. Until then, the merge is not told that a stopped trace has ended. */
    private boolean isEndReleased;

    /** The reader thread's exception, to rethrow once the queued events are consumed; null if there is none. */
    private @Nullable Throwable failure;

    private boolean isAbandoned;

    /** @param maxBytes the most memory for queued events; beyond it, the thread stops reading until there is room */
    ArrivingTrace(TraceSource source, Object lock, long maxBytes) {
        this.source = source;
        this.lock = lock;
        this.maxBytes = maxBytes;
    }

    void start() {
        source.onPause(() -> update(() -> isPaused = true));
        Daemons.start("reads " + source.name(), this::read);
    }

    private void read() {
        try (TraceInput input = TraceInput.open(source)) {
            TraceReader reader = input.trace();
            update(() -> header = reader.header());
            MergedTrace lines = MergedTrace.of(reader);
            Line line = lines.next();
            while (line != null && enqueue(line)) {
                line = lines.next();
            }
        } catch (Throwable e) { // rethrown by next()
            update(() -> failure = e);
        } finally {
            update(() -> {
                hasEnded = true;
                isCutOff = source.isStopped() && (failure == null || isCutOffBeforeHeader());
            });
        }
    }

    /**
     * Queues an event, after waiting for room. Returns false if the trace was abandoned, so that reading should stop.
     */
    private boolean enqueue(Line line) throws IOException {
        synchronized (lock) {
            isPaused = false;
            await(lock, () -> bytes <= maxBytes || isAbandoned);
            queue.add(line);
            bytes += MemoryEstimates.of(line.event());
            lock.notifyAll();
            return !isAbandoned;
        }
    }

    private void update(Runnable change) {
        synchronized (lock) {
            change.run();
            lock.notifyAll();
        }
    }

    /** Waits on the lock that the traces of a run share, until the condition holds. */
    static void await(Object lock, BooleanSupplier condition) throws InterruptedIOException {
        synchronized (lock) {
            try {
                while (!condition.getAsBoolean()) {
                    lock.wait();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }
    }

    /** The header; null if it has not arrived. */
    @Nullable
    TraceHeader header() {
        synchronized (lock) {
            return header;
        }
    }

    /** Whether the thread has finished, at the end of the source or with an error. */
    boolean hasEnded() {
        synchronized (lock) {
            return hasEnded;
        }
    }

    /** Whether the trace was stopped while it was still empty, or in the middle of its first line. */
    private boolean isCutOffBeforeHeader() {
        synchronized (lock) {
            return hasEnded && header == null && source.unreadEnd() != null;
        }
    }

    /** Whether the merge can proceed with this trace: an event is queued, or the trace has an end that it may see. */
    boolean isReady() {
        synchronized (lock) {
            return !queue.isEmpty() || (hasEnded && (!isCutOff || isEndReleased));
        }
    }

    /**
     * Whether an event or the end is ready. First waits for the reader thread to catch up with the writer, so that
     * thread timing does not decide the order of events.
     */
    @Override
    public boolean hasArrived() throws IOException {
        await(lock, () -> !queue.isEmpty() || hasEnded || (isPaused && !isEndReleased));
        return isReady();
    }

    /**
     * Lets the merge see the end of a stopped trace. From now on, {@link #hasArrived} waits for an event or the end.
     */
    void releaseEnd() {
        update(() -> isEndReleased = true);
    }

    @Override
    public @Nullable Line next() throws IOException {
        synchronized (lock) {
            await(lock, () -> !queue.isEmpty() || hasEnded);
            Line line = queue.poll();
            if (line != null) {
                bytes -= MemoryEstimates.of(line.event());
                lock.notifyAll();
            } else if (!isCutOffBeforeHeader()) {
                throwFailure();
            }
            return line;
        }
    }

    /** Rethrows the reader thread's exception, if there was one. */
    void throwFailure() throws IOException {
        synchronized (lock) {
            rethrow(failure);
        }
    }

    /** Throws what a reader's thread has caught, unless that is null. */
    static void rethrow(@Nullable Throwable failure) throws IOException {
        if (failure instanceof IOException e) {
            throw e;
        } else if (failure instanceof RuntimeException e) {
            throw e;
        } else if (failure instanceof Error e) {
            throw e;
        }
    }

    /** Stops the source, and makes the reader thread exit without reading the rest of the trace. */
    void abandon() {
        source.stop();
        update(() -> isAbandoned = true);
    }
}
