package dev.checkedraft.host;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Runs users' callbacks outside the event loop. The callbacks of one turn are handed over as a batch, since waking a
 * thread for each would cost more than running it.
 */
final class Callbacks implements Executor {
    /** The size of the host's own pool: this many callbacks may block before others have to wait. */
    private static final int THREADS = 16;

    private final Executor ownThreads;
    private final Executor threads;

    /** Whether callbacks are batched. They are not with a user's executor, which gets one task per callback. */
    private final boolean batches;

    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isThreadComing = new AtomicBoolean();

    /**
     * Creates the executor for one node.
     *
     * @param executor the user's executor; null to use the host's own pool
     */
    Callbacks(@Nullable Executor executor, String node) {
        ownThreads = ownThreads(node);
        threads = executor == null ? ownThreads : executor;
        batches = executor == null;
    }

    /** Creates the host's own pool. Its threads exit when idle, so it need not be shut down. */
    private static Executor ownThreads(String node) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("callbacks of " + node, true));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    /**
     * Runs a task, on the host's own pool if the user's executor rejects it. A full or terminated executor must neither
     * stop the node nor leave a future incomplete.
     */
    @Override
    public void execute(Runnable task) {
        try {
            threads.execute(task);
        } catch (RuntimeException e) {
            ownThreads.execute(task);
        }
    }

    /** Adds a task that may wait for the next {@link #flush}. */
    void add(Runnable task) {
        if (batches) {
            waiting.add(task);
        } else {
            execute(task);
        }
    }

    void flush() {
        if (!waiting.isEmpty() && isThreadComing.compareAndSet(false, true)) {
            try {
                execute(this::runAll);
            } catch (OutOfMemoryError e) {
                isThreadComing.set(false); // The next flush tries again.
                throw e;
            }
        }
    }

    /**
     * Runs the waiting tasks. Any task may block, so before each one, another thread is started if more tasks are
     * waiting.
     */
    private void runAll() {
        isThreadComing.set(false);
        for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
            try {
                flush();
            } finally {
                task.run();
            }
        }
    }
}
