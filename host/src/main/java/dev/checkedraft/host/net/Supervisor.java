package dev.checkedraft.host.net;

import dev.checkedraft.host.disk.DistrustMark;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.replica.NodeFailure;
import dev.checkedraft.host.replica.NodeStatus;
import dev.checkedraft.host.replica.Replica;
import dev.checkedraft.host.table.ReplicatedState;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Watches a node's event loop from a separate thread. However the loop ends, the supervisor releases the port and the
 * directory, and reports the cause. If the heap is full, it retries until that succeeds.
 */
public final class Supervisor {
    private static final long PERIOD_MILLIS = 100;
    private static final int RELOAD_PERIODS = 10;
    private static final int RESERVE_BYTES = 1 << 20;
    private static final int MAX_HEAP_PROBES = 50;

    private final NodeLoop loop;
    private final HostOptions options;
    private final CompletableFuture<@Nullable Void> stopped = new CompletableFuture<>();

    /**
     * The last error on the supervisor's own thread. It is the best guess at what killed the event loop, which Netty
     * does not report.
     */
    private @Nullable Throwable lastError = null;

    /** Spare heap, which is released so that the cleanup can run after an OutOfMemoryError. */
    private final AtomicReference<byte @Nullable []> reserve = new AtomicReference<>(new byte[RESERVE_BYTES]);

    private long periods = 0;
    private int heapProbes = 0;
    private boolean hasToldListener = false;
    private boolean hasTriedCheckpoint = false;
    private boolean isCheckpointed = false;

    public Supervisor(NodeLoop loop, HostOptions options) {
        this.loop = loop;
        this.options = options;
    }

    /** Starts the event loop and the supervisor's thread. */
    public void start(NodeLoop.Listener listener) {
        Thread turns = loop.run(listener);
        Thread thread = new Thread(
                () -> supervise(turns, listener),
                "supervisor of " + options.node().id());
        thread.setDaemon(false);
        thread.start();
    }

    /**
     * Completes when the port and the directory have been released; exceptionally, with the cause, if the node has
     * failed.
     */
    public CompletableFuture<@Nullable Void> stopped() {
        return stopped;
    }

    private void supervise(Thread turns, NodeLoop.Listener listener) {
        boolean isRetry = false;
        while (!stopped.isDone()) {
            try {
                if (isRetry) {
                    Thread.sleep(PERIOD_MILLIS);
                }
                turns.join(PERIOD_MILLIS);
                if (turns.isAlive()) {
                    watch(listener);
                } else {
                    cleanUp(listener);
                }
                isRetry = false;
            } catch (Throwable e) { // No other thread would clean up.
                lastError = e;
                isRetry = true;
            }
        }
    }

    private void watch(NodeLoop.Listener listener) {
        if (loop.isStopping()) {
            makeRoom();
            loop.stop();
        }
        listener.watch();
        Tls tls = options.tls();
        if (tls != null && ++periods % RELOAD_PERIODS == 0) {
            tls.reload(); // Reload even without new connections, so that bad files are logged now and not months later.
        }
    }

    private void cleanUp(NodeLoop.Listener listener) throws InterruptedException {
        makeRoom();
        if (!loop.isStopping()) {
            loop.fail(new IllegalStateException(
                    "the node's thread has died of an error, such as an OutOfMemoryError", lastError));
        }
        if (!hasToldListener) {
            listener.ended();
            hasToldListener = true;
        }
        closeReplica(loop.drain());
        Throwable failure = loop.failure();
        if (failure == null) {
            warnOfUnappliedCommands();
            stopped.complete(null);
        } else {
            Throwable cause = failure.getCause() instanceof OutOfMemoryError full ? full : failure;
            if (failure instanceof ReplicatedState.ApplyFailure && !isCheckpointed) {
                options.log()
                        .accept(
                                "stopped without a final checkpoint: about one second of commands will be reapplied on restart");
            }
            options.log().accept(explanation(cause));
            stopped.completeExceptionally(
                    cause instanceof StoreException ? new IOException(cause.getMessage(), cause) : cause);
        }
    }

    /**
     * Makes sure that the cleanup has free heap, since closing a file cannot be retried after it runs out of memory.
     * While the heap is full, this throws OutOfMemoryError, and the caller retries. If the heap stays full, the node's
     * own rows are the likely cause, and releasing the reserve has to be enough.
     */
    private void makeRoom() {
        if (reserve.get() != null && heapProbes++ < MAX_HEAP_PROBES) {
            reserve.set(new byte[RESERVE_BYTES]);
        }
        reserve.set(null);
    }

    private void closeReplica(boolean isDiskDrained) {
        try (Replica replica = loop.replica()) {
            try {
                finishWriting(replica, isDiskDrained);
            } catch (StoreException | IOException e) {
                replica.abandonStore();
                throw e;
            }
        } catch (StoreException | IOException | RuntimeException | Error e) { // the future must end in any case
            loop.fail(e);
        }
    }

    private void finishWriting(Replica replica, boolean isDiskDrained) throws StoreException, IOException {
        Throwable failure = loop.failure();
        if (isDiskDrained
                && !hasTriedCheckpoint
                && (failure == null || failure instanceof ReplicatedState.ApplyFailure)) {
            hasTriedCheckpoint = true;
            Thread.interrupted(); // An interrupt would close the store's files.
            replica.writeLastCheckpoint();
            isCheckpointed = replica.state().isIntact();
        } else if (failure instanceof NodeFailure) {
            DistrustMark.write(options.data(), explanation(failure));
        } else if (failure instanceof StoreException) {
            replica.abandonStore();
        }
    }

    private void warnOfUnappliedCommands() {
        NodeStatus last = loop.status();
        if (last.applied() < last.lastCommand()) {
            options.log()
                    .accept(
                            "has stopped with unapplied commands after index " + last.applied()
                                    + ": the next start may apply them, so restart it with a state machine that gives them the same results");
        }
    }

    private static String explanation(Throwable cause) {
        if (cause instanceof StoreException) {
            return cause.getMessage()
                    + "; the node stops, because it cannot persist its state: fix the cause and restart it";
        } else if (cause instanceof NodeFailure) {
            return String.valueOf(cause.getMessage());
        } else if (cause instanceof ReplicatedState.ApplyFailure) {
            return cause.getMessage() + "; the node stops: start it with a state machine that applies or rejects it";
        } else if (cause instanceof OutOfMemoryError) {
            return "out of memory (all rows must fit in the heap): " + cause.getMessage()
                    + "; give the JVM a larger heap";
        }
        StringWriter stack = new StringWriter();
        cause.printStackTrace(new PrintWriter(stack));
        return "internal error: " + stack.toString().strip();
    }
}
