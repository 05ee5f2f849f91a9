package dev.checkedraft.report;

import dev.checkedraft.spec.substitute.NotEvaluated;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Runs work on several threads. A worker's exception is rethrown as the cause of an {@link IllegalStateException},
 * except that a {@link NotEvaluated} is rethrown as it is.
 */
public final class Workers {
    private Workers() {}

    /** Runs the same work on each thread, and waits for all. */
    public static void run(int threads, Runnable work) throws InterruptedException {
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            List<Future<?>> workers = Stream.<Future<?>>generate(() -> pool.submit(work))
                    .limit(threads)
                    .toList();
            for (Future<?> worker : workers) {
                worker.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof NotEvaluated edit ? edit : new IllegalStateException(e.getCause());
        } finally {
            pool.shutdownNow();
        }
    }

    /** Runs a task once for each number from 0 to {@code count}, exclusive. */
    public static void forEach(int threads, int count, IntConsumer task) throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        run(threads, () -> {
            for (int k = next.getAndIncrement(); k < count && !Thread.interrupted(); k = next.getAndIncrement()) {
                task.accept(k);
            }
        });
    }
}
