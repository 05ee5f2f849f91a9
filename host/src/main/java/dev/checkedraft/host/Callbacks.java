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

/** Runs users' callbacks. Those of a turn start together, since waking a thread for each costs more than running it. */
final class Callbacks implements Executor {
    /** So many callbacks may block before others have to wait. */
    private static final int THREADS = 16;

    private final Executor ownThreads;
    private final Executor threads;

    /** A user's executor gets a task for each callback. */
    private final boolean batches;

    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isThreadComing = new AtomicBoolean();

    /** @param executor null for threads of the host's own */
    Callbacks(@Nullable Executor executor, String node) {
        ownThreads = ownThreads(node);
        threads = executor == null ? ownThreads : executor;
        batches = executor == null;
    }

    /** They end when they are idle, so they need not be stopped. */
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

    /** An executor that is full or has been shut down must neither stop the node nor leave a future open. */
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

    /** A task may block, so one more thread is on its way as long as others wait. */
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
