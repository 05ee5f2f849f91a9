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

/** A node's transactions, from when it submits them until it has seen that they are durable. */
final class DiskQueue {
    private final Store store;
    private final @Nullable NodeTrace trace;
    private final @Nullable Executor thread;
    private final Metrics metrics;

    /** What to do when each of the open transactions is durable. */
    private final Deque<Runnable> open = new ArrayDeque<>();

    /** How many of them the disk thread has finished. */
    private final AtomicInteger finished = new AtomicInteger();

    /** After a failure, nothing more is written. */
    private volatile @Nullable Throwable failure = null;

    private long waitedTicks = 0;

    /** @param thread null to write each transaction when it is submitted */
    DiskQueue(Store store, @Nullable NodeTrace trace, @Nullable Executor thread, Metrics metrics) {
        this.store = store;
        this.trace = trace;
        this.thread = thread;
        this.metrics = metrics;
    }

    void submit(@Nullable Save save, @Nullable RowChange rows, Runnable whenDurable) throws StoreException {
        Changes changes = changes(save, rows);
        open.addLast(whenDurable);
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
        } catch (StoreException | RuntimeException | Error e) { // The node's thread throws it.
            failure = e;
        }
    }

    /** Acts on the transactions that have become durable. */
    void poll() throws StoreException {
        throwFailure();
        for (int count = finished.getAndSet(0); count > 0; count--) {
            waitedTicks = 0;
            metrics.transactions.increment();
            open.removeFirst().run();
        }
    }

    private void throwFailure() throws StoreException {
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

    /** For how many ticks the disk has been working on one transaction. */
    long waitedTicks() {
        return waitedTicks;
    }

    boolean isIdle() {
        return open.isEmpty();
    }
}
