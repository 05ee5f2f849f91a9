package dev.checkedraft.host.net;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The thread that runs a node's transactions, so that reads and heartbeats do not wait for an fsync. */
final class DiskThread implements Executor {
    private final LongSupplier clock;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Thread thread = null;
    private volatile boolean isClosing = false;
    private volatile boolean isBusy = false;
    private volatile long busySince = 0;

    DiskThread(LongSupplier clock) {
        this.clock = clock;
    }

    /** Starts to run the tasks, including those that were submitted earlier. */
    void start(String name, Runnable afterEach, Thread.UncaughtExceptionHandler onDeath) {
        Thread started = new Thread(() -> run(afterEach), name);
        started.setUncaughtExceptionHandler(onDeath);
        thread = started;
        started.start();
    }

    @Override
    public void execute(Runnable transaction) {
        tasks.add(transaction);
        Thread running = thread;
        if (running != null) {
            LockSupport.unpark(running);
        }
    }

    private void run(Runnable afterEach) {
        while (!isClosing || !tasks.isEmpty()) {
            Thread.interrupted(); // An interrupt would close the store's files.
            Runnable transaction = tasks.poll();
            if (transaction == null) {
                LockSupport.park(this);
                continue;
            }
            busySince = clock.getAsLong();
            isBusy = true;
            transaction.run();
            isBusy = false;
            afterEach.run();
        }
    }

    /** For how long the current transaction has run, in nanoseconds; 0 if there is none. */
    long busyNanos(long now) {
        return isBusy ? now - busySince : 0;
    }

    /** Lets the thread finish its queue, and waits until it has ended. Returns whether all tasks have run. */
    boolean drain() throws InterruptedException {
        isClosing = true;
        Thread running = thread;
        if (running != null) {
            LockSupport.unpark(running);
            running.join();
        }
        return tasks.isEmpty() && !isBusy;
    }
}
