package dev.checkedraft.server;

import java.util.ArrayDeque;
import java.util.Deque;

/** The entries that are on their way to one follower, and the limit on their size. */
final class Window {
    /** Entries that were sent in one packet: the index of the last, and their size. */
    private record Batch(long last, long bytes) {}

    private final Settings settings;
    private final Deque<Batch> inFlight = new ArrayDeque<>();
    private long bytesInFlight = 0;

    /** It is halved by a loss, after which all entries in flight are sent again, and then regrows. */
    private long limit;

    private boolean isThrottled = false;

    Window(Settings settings) {
        this.settings = settings;
        limit = settings.maxBytesInFlight();
    }

    /** How many more bytes may be sent; 0 or less if none. */
    long room() {
        long most = isThrottled ? (settings.maxBytesInFlight() + 1) / 2 : settings.maxBytesInFlight();
        return Math.min(limit, most) - bytesInFlight;
    }

    /** While it is throttled, only half of {@link ServerBuilder#maxBytesInFlight} is used. */
    void throttle(boolean throttles) {
        isThrottled = throttles;
    }

    void sent(long last, long bytes) {
        inFlight.addLast(new Batch(last, bytes));
        bytesInFlight += bytes;
    }

    void acknowledged(long index) {
        while (!inFlight.isEmpty() && inFlight.getFirst().last() <= index) {
            long bytes = inFlight.removeFirst().bytes();
            bytesInFlight -= bytes;
            limit = Math.min(limit + bytes, settings.maxBytesInFlight());
        }
    }

    void lost() {
        if (bytesInFlight > 0) {
            limit = Math.min(limit, Math.max(bytesInFlight / 2, settings.maxPacketBytes()));
        }
        inFlight.clear();
        bytesInFlight = 0;
    }
}
