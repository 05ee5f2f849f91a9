package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Runs TLC several times at once, each with one worker, in the order of the tests that wait for them. On two cores that
 * beats one TLC with two workers: most runs are short, and TLC's start is not parallel.
 */
final class TlcPool {
    /** A run's heap of 1 GB, its memory outside the heap, and room for the pool of another test JVM. */
    private static final long BYTES_PER_RUN = 3L << 30;

    private TlcPool() {}

    /** What to do with the result of a run. */
    interface Verdict<R> {
        void check(R result) throws Exception;
    }

    /**
     * A test for each item, which runs it and checks the result.
     *
     * @param name an item's name, which is the test's
     * @param run called in threads of their own, as many at a time as the machine has processors and memory for
     * @param verdict called by the test
     */
    static <T, R> Stream<DynamicTest> test(
            List<T> items, Function<T, String> name, Function<T, Callable<R>> run, Function<T, Verdict<R>> verdict) {
        assertTrue(!items.isEmpty() || ProjectSpec.isFiltered(), "there is nothing to check");
        ExecutorService executor = Executors.newFixedThreadPool(size());
        List<DynamicTest> tests = items.stream()
                .map(item -> {
                    Future<R> result = executor.submit(run.apply(item));
                    return DynamicTest.dynamicTest(
                            name.apply(item), () -> verdict.apply(item).check(resultOf(result)));
                })
                .toList();
        executor.shutdown();
        return tests.stream();
    }

    private static int size() {
        long memory =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        return (int) Math.max(1, Math.min(Runtime.getRuntime().availableProcessors(), memory / BYTES_PER_RUN));
    }

    private static <R> R resultOf(Future<R> future) throws Exception {
        try {
            return future.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Exception cause) {
                throw cause;
            }
            throw e;
        }
    }
}
