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
    /** The limits on when a transaction counts as hung. The upper one is below the server's own. */
    private static final int MIN_HUNG_TICKS = 12;

    private static final int MAX_HUNG_TICKS = 55;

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

    /** For how long the disk has been working on this transaction, and about how long the slowest recent one took. */
    private long waitedTicks = 0;

    private long usualTicks = 0;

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
            usualTicks = Math.max(waitedTicks, usualTicks * 3 / 4);
            waitedTicks = 0;
            metrics.transactions.increment();
            open.removeFirst().run();
        }
    }

    /** Throws what a transaction has failed with, if one has. */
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

    /** Whether the current transaction has lasted through a whole tick. */
    boolean isSlow() {
        return waitedTicks > 0;
    }

    /** Whether it takes much longer than usual. If all disks are slow, another leader would be no better. */
    boolean isHung() {
        return waitedTicks >= Math.min(MAX_HUNG_TICKS, Math.max(MIN_HUNG_TICKS, 2 * usualTicks));
    }

    boolean isIdle() {
        return open.isEmpty();
    }
}
