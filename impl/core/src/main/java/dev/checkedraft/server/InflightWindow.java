package dev.checkedraft.server;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A sliding window that limits the unacknowledged bytes sent to one follower.
 *
 * <p>Invariants: {@code inFlight} is in log order, and its sizes add up to {@code bytesInFlight}. That total can exceed
 * the limit, because a batch always has at least one entry.
 */
final class InflightWindow {
    /** The last index and total size of the entries in one AppendEntries. */
    private record Batch(long lastIndex, long bytes) {}

    private final Settings settings;
    private final Deque<Batch> inFlight = new ArrayDeque<>();
    private long bytesInFlight = 0;

    /**
     * The congestion window, from 1 to {@code maxBytesInFlight}. On packet loss it shrinks to half the bytes in flight,
     * but not below one packet. It grows by each acknowledged byte.
     */
    private long limit;

    private boolean isThrottled = false;

    InflightWindow(Settings settings) {
        this.settings = settings;
        limit = settings.maxBytesInFlight();
    }

    /** The number of bytes that may still be sent. It is not positive if the window is full. */
    long available() {
        long maxBytes = isThrottled ? (settings.maxBytesInFlight() + 1) / 2 : settings.maxBytesInFlight();
        return Math.min(limit, maxBytes) - bytesInFlight;
    }

    /** While throttled, the window is capped at half of {@link ServerBuilder#maxBytesInFlight}. */
    void setThrottled(boolean throttled) {
        isThrottled = throttled;
    }

    void onSent(long lastIndex, long bytes) {
        inFlight.addLast(new Batch(lastIndex, bytes));
        bytesInFlight += bytes;
    }

    void onAck(long index) {
        while (!inFlight.isEmpty() && inFlight.getFirst().lastIndex() <= index) {
            long bytes = inFlight.removeFirst().bytes();
            bytesInFlight -= bytes;
            limit = Math.min(limit + bytes, settings.maxBytesInFlight());
        }
    }

    void onLoss() {
        if (bytesInFlight > 0) {
            limit = Math.min(limit, Math.max(bytesInFlight / 2, settings.maxPacketBytes()));
        }
        inFlight.clear();
        bytesInFlight = 0;
    }
}
