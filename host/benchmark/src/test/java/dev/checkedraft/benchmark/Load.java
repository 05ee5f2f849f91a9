package dev.checkedraft.benchmark;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;

/** Sends requests until it is stopped, and counts their outcomes. It keeps no reference to a request. */
final class Load {
    private static final Executor AFTER_BACKOFF = CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS);

    private final Supplier<CompletableFuture<String>> request;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong succeeded = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private volatile boolean isStopped;

    /** The counts at one moment. */
    record Counts(long nanos, long sent, long succeeded) {
        double goodputSince(Counts before) {
            return (succeeded - before.succeeded) * 1e9 / (nanos - before.nanos);
        }

        double offeredSince(Counts before) {
            return (sent - before.sent) * 1e9 / (nanos - before.nanos);
        }
    }

    private Load(Supplier<CompletableFuture<String>> request) {
        this.request = request;
    }

    /** Each client sends its next request as soon as it has a reply. */
    static Load closedLoop(int clients, Supplier<CompletableFuture<String>> request) {
        Load load = new Load(request);
        for (int k = 0; k < clients; k++) {
            load.sendInTurn();
        }
        return load;
    }

    /**
     * Sends at a fixed rate, whether or not there are replies.
     *
     * @param latencies gets the milliseconds of each success. They count from when the request was due, which avoids
     *     coordinated omission
     */
    static Load openLoop(double perSecond, Supplier<CompletableFuture<String>> request, DoubleConsumer latencies) {
        Load load = new Load(request);
        new Thread(() -> load.sendAtRate(perSecond, latencies), "load").start();
        return load;
    }

    private void sendInTurn() {
        if (!isStopped) {
            send(this::sendInTurn, () -> AFTER_BACKOFF.execute(this::sendInTurn));
        }
    }

    private void sendAtRate(double perSecond, DoubleConsumer latencies) {
        long start = System.nanoTime();
        for (long k = 1; !isStopped; k++) {
            long due = start + (long) ((k - 1) * 1e9 / perSecond);
            send(() -> latencies.accept((System.nanoTime() - due) / 1e6), () -> {});
            Timing.waitUntil(start + (long) (k * 1e9 / perSecond));
        }
    }

    private void send(Runnable onSuccess, Runnable onFailure) {
        sent.incrementAndGet();
        // Unlike whenComplete, handle creates no second exception for each refusal.
        var _ = request.get().handle((reply, failure) -> {
            (failure == null ? onSuccess : onFailure).run();
            return (failure == null ? succeeded : failed).incrementAndGet();
        });
    }

    Counts counts() {
        return new Counts(System.nanoTime(), sent.get(), succeeded.get());
    }

    void stop() {
        isStopped = true;
    }

    /** Stops, waits for the open requests, and returns how many of all requests have failed. */
    long drain() {
        stop();
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (succeeded.get() + failed.get() < sent.get()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("requests are still open a minute after the load has ended");
            }
            Timing.pause(Duration.ofMillis(1));
        }
        return failed.get();
    }
}
