package dev.checkedraft.spec.run;

import dev.checkedraft.spec.result.CheckResult;
import java.nio.file.Path;
import java.time.Duration;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Options for running TLC. Start from {@link #defaults()}.
 *
 * @param workers the number of threads that generate states; with more than one, the counterexample may not be the
 *     shortest
 * @param heap the heap size of TLC's JVM in the format of {@code -Xmx}, such as "4g"; null for the default, a quarter
 *     of the memory
 * @param timeout the time after which TLC is stopped without a verdict; null for none
 * @param metadir the directory for TLC's states and checkpoints, which remain there if a run does not finish; null for
 *     a temporary directory
 * @param recover the checkpoint to continue from, as returned by {@link CheckResult#checkpoint()}, or its
 *     {@code metadir}; null to start from scratch
 * @param brief whether the run is expected to take at most about ten seconds. The JVM then optimizes less, which halves
 *     the time of such runs but makes longer ones slower by a third
 * @param tla2tools the jar to use; null for the one in the system property {@code raft.tla2tools} or, by default, the
 *     one on the class path
 */
public record CheckOptions(
        int workers,
        @Nullable String heap,
        @Nullable Duration timeout,
        @Nullable Path metadir,
        @Nullable Path recover,
        boolean brief,
        @Nullable Path tla2tools) {
    public CheckOptions {
        if (workers < 1) {
            throw new IllegalArgumentException("workers must be at least 1, not " + workers);
        }
        if (heap != null && !heap.matches("\\d+[kmgKMG]?")) {
            throw new IllegalArgumentException("heap must be a size like 4g, not " + heap);
        }
    }

    /** One worker per processor, and the defaults for everything else. */
    public static CheckOptions defaults() {
        return new CheckOptions(Runtime.getRuntime().availableProcessors(), null, null, null, null, false, null);
    }

    public CheckOptions withWorkers(int newWorkers) {
        return new CheckOptions(newWorkers, heap, timeout, metadir, recover, brief, tla2tools);
    }

    public CheckOptions withHeap(@Nullable String newHeap) {
        return new CheckOptions(workers, newHeap, timeout, metadir, recover, brief, tla2tools);
    }

    public CheckOptions withTimeout(@Nullable Duration newTimeout) {
        return new CheckOptions(workers, heap, newTimeout, metadir, recover, brief, tla2tools);
    }

    public CheckOptions withMetadir(@Nullable Path newMetadir) {
        return new CheckOptions(workers, heap, timeout, newMetadir, recover, brief, tla2tools);
    }

    public CheckOptions withRecover(@Nullable Path newRecover) {
        return new CheckOptions(workers, heap, timeout, metadir, newRecover, brief, tla2tools);
    }

    public CheckOptions forBriefRun() {
        return new CheckOptions(workers, heap, timeout, metadir, recover, true, tla2tools);
    }

    public CheckOptions withTla2tools(@Nullable Path newTla2tools) {
        return new CheckOptions(workers, heap, timeout, metadir, recover, brief, newTla2tools);
    }

    /** Whether TLC's checkpoints outlast the run. */
    boolean keepsCheckpoints() {
        return metadir != null || recover != null;
    }

    /** The same options without checkpoints, neither to continue from nor to write. */
    CheckOptions fromTheStart() {
        return withRecover(null).withMetadir(null);
    }
}
