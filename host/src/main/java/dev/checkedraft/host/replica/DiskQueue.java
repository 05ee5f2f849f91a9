package dev.checkedraft.host.replica;

import dev.checkedraft.host.disk.NodeTrace;
import dev.checkedraft.host.disk.RowChange;
import dev.checkedraft.host.disk.RowChange.Checkpoint;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.Store.Changes;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.server.Save;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Runs a node's transactions in order on the disk thread, and runs each one's callback on the node's thread once it is
 * durable. It also detects a slow or hung disk.
 */
final class DiskQueue {
    /** The range of the threshold for {@link #isHung}. The maximum is below the server's own limit for a slow disk. */
    private static final int MIN_HUNG_TICKS = 12;

    private static final int MAX_HUNG_TICKS = 55;

    private final Store store;
    private final @Nullable NodeTrace trace;
    private final @Nullable Executor thread;
    private final Metrics metrics;

    /** The callbacks of the submitted transactions, oldest first, until {@link #poll} runs them. */
    private final Deque<Runnable> callbacks = new ArrayDeque<>();

    /** The number of transactions that the disk thread has finished since the last {@link #poll}. */
    private final AtomicInteger finished = new AtomicInteger();

    /** The first failure of a transaction; null if there is none. Nothing is written after it. */
    private volatile @Nullable Throwable failure = null;

    /** How long the disk has been working on the current transaction. */
    private long waitedTicks = 0;

    /** Roughly how long the slowest recent transaction took. */
    private long usualTicks = 0;

    /**
     * Creates an empty queue.
     *
     * @param thread the disk thread; null to write each transaction synchronously when it is submitted
     */
    DiskQueue(Store store, @Nullable NodeTrace trace, @Nullable Executor thread, Metrics metrics) {
        this.store = store;
        this.trace = trace;
        this.thread = thread;
        this.metrics = metrics;
    }

    void submit(@Nullable Save save, @Nullable RowChange rows, Runnable whenDurable) throws StoreException {
        Changes changes = changes(save, rows);
        callbacks.addLast(whenDurable);
        if (thread == null) {
            write(changes);
            poll();
        } else {
            thread.execute(() -> write(changes));
        }
    }

    private Changes changes(@Nullable Save save, @Nullable RowChange rows) throws StoreException {
        return new Changes(save, trace == null ? null : trace.prepare(), rows);
    }

    private void write(Changes changes) {
        try {
            if (failure == null) {
                store.save(changes);
                finished.incrementAndGet();
            }
        } catch (StoreException | RuntimeException | Error e) { // Rethrown on the node's thread.
            failure = e;
        }
    }

    /** Runs the callbacks of the transactions that have become durable, or throws if a transaction has failed. */
    void poll() throws StoreException {
        throwFailure();
        for (int count = finished.getAndSet(0); count > 0; count--) {
            usualTicks = Math.max(waitedTicks, usualTicks * 3 / 4);
            waitedTicks = 0;
            metrics.transactions.increment();
            callbacks.removeFirst().run();
        }
    }

    /** Rethrows the exception of a failed transaction, if there is one. */
    void throwFailure() throws StoreException {
        Throwable thrown = failure;
        if (thrown instanceof StoreException e) {
            throw e;
        } else if (thrown instanceof RuntimeException e) {
            throw e;
        } else if (thrown instanceof Error e) {
            throw e;
        }
    }

    /** Writes a last checkpoint on the calling thread. The disk thread must have run all its tasks. */
    void writeLast(Checkpoint checkpoint) throws StoreException {
        throwFailure();
        store.save(changes(null, checkpoint));
    }

    void tick() {
        waitedTicks += isIdle() ? 0 : 1;
    }

    /** Whether the current transaction has been running since before the last tick. */
    boolean isSlow() {
        return waitedTicks > 0;
    }

    /**
     * Whether the current transaction is taking much longer than recent ones. The limit is relative because, if all
     * disks are slow, another leader would do no better.
     */
    boolean isHung() {
        return waitedTicks >= Math.min(MAX_HUNG_TICKS, Math.max(MIN_HUNG_TICKS, 2 * usualTicks));
    }

    boolean isIdle() {
        return callbacks.isEmpty();
    }
}
