package dev.checkedraft.host;

import dev.checkedraft.host.net.NodeLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Receives the event loop's notifications. It flushes callbacks, expires open requests, and calls the user's
 * {@code onLeaderChange} listener.
 */
final class NodeEvents implements NodeLoop.Listener {
    private final OpenRequests requests;
    private final Callbacks callbacks;
    private final Supplier<HostStatus> status;
    private final Consumer<HostStatus> listener;
    private final Consumer<String> log;

    /** Completes when the listener has been called for all changes so far. Chaining on it keeps the calls in order. */
    private CompletableFuture<?> told = CompletableFuture.completedFuture(true);

    NodeEvents(
            OpenRequests requests,
            Callbacks callbacks,
            Supplier<HostStatus> status,
            Consumer<HostStatus> listener,
            Consumer<String> log) {
        this.requests = requests;
        this.callbacks = callbacks;
        this.status = status;
        this.listener = listener;
        this.log = log;
    }

    @Override
    public void turnEnded() {
        callbacks.flush();
    }

    @Override
    public void leaderChanged() {
        HostStatus now = status.get();
        told = told.handle((none, thrown) -> true).thenRunAsync(() -> tell(now), callbacks);
    }

    private void tell(HostStatus now) {
        try {
            listener.accept(now);
        } catch (Throwable e) { // whatever a listener throws
            log.accept("the listener of onLeaderChange has thrown " + e);
        }
    }

    @Override
    public void watch() {
        requests.expire();
    }

    @Override
    public void ended() {
        requests.nodeStopped();
        leaderChanged();
    }
}
