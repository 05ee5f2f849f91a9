package dev.checkedraft.validate;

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

    /** Whether the thread has read all that is written, and waits for more. */
    private boolean isPaused;

    private boolean hasEnded;

    /** Whether a stop has ended the trace, and not its writer or an error. */
    private boolean isCutOff;

    /** Whether the run may see an end that a stop has caused. */
    private boolean isEndReleased;

    /** What the thread has thrown after the queued events; null if nothing. */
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
        Thread thread = new Thread(this::read, "reads " + source.name());
        thread.setDaemon(true);
        thread.start();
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

    /** Returns false if nobody needs the event. */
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

    /** Waits until a condition on the traces of a run holds. */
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

    /** Whether {@link #next} can return at once. */
    boolean isReady() {
        synchronized (lock) {
            return !queue.isEmpty() || (hasEnded && (!isCutOff || isEndReleased));
        }
    }

    /** Waits while the thread is still reading, so that the speed of the threads does not decide the order of the events. */
    @Override
    public boolean hasArrived() throws IOException {
        await(lock, () -> !queue.isEmpty() || hasEnded || (isPaused && !isEndReleased));
        return isReady();
    }

    /** Lets the run see the end of a stopped trace. From now on, every event and the end count as arrived, and are waited for. */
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

    /** Throws what the thread has thrown, if anything. */
    void throwFailure() throws IOException {
        synchronized (lock) {
            if (failure instanceof IOException e) {
                throw e;
            } else if (failure instanceof RuntimeException e) {
                throw e;
            } else if (failure instanceof Error e) {
                throw e;
            }
        }
    }

    /** Makes the thread end without reading the rest. */
    void abandon() {
        source.stop();
        update(() -> isAbandoned = true);
    }
}
