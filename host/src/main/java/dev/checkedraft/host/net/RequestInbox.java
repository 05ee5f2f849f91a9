package dev.checkedraft.host.net;

import dev.checkedraft.host.replica.Input;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The requests that wait for a node's next turn. Any thread may add them.
 *
 * <p>Clients that were answered together tend to write again at once. Without a delay, the first of these writes would get
 * an fsync to itself, and the others would wait for two. The inbox therefore holds writes until the group is complete, or
 * until the loop's timer releases them. Any other request releases them too, so reads never wait.
 */
final class RequestInbox {
    /** The fewest answered writes for which the inbox waits for a group. A smaller group is not worth the delay. */
    static final int MIN_GROUP = 8;

    /**
     * The most requests in one turn. A larger burst is spread over several turns, so that heartbeats are not delayed.
     */
    static final int MAX_PER_TURN = 2048;

    private final Deque<Input> requests = new ArrayDeque<>();

    /** The number of requests to wait for; 0 if no group is forming. */
    private long groupSize = 0;

    private boolean isReleased = false;

    /** Adds a request, and returns whether a turn is due. */
    synchronized boolean add(Input.Timed timed) {
        requests.addLast(timed);
        isReleased |= !(timed.request() instanceof Input.Write);
        return isDue();
    }

    /**
     * Expects a new write for each write that a turn has answered. Returns whether a new group starts, for which the
     * caller must set a timer.
     */
    synchronized boolean expect(long answeredWrites) {
        boolean begins = groupSize == 0 && answeredWrites >= MIN_GROUP;
        if (begins || groupSize > 0) {
            groupSize += answeredWrites;
        }
        return begins;
    }

    /** Stops waiting for the group, and returns whether a turn is due. */
    synchronized boolean release() {
        groupSize = 0;
        isReleased = !requests.isEmpty();
        return isReleased;
    }

    synchronized boolean isDue() {
        return !requests.isEmpty() && (isReleased || requests.size() >= groupSize);
    }

    /** Moves the requests for one turn to {@code turn}, if they are due. */
    synchronized void drainTo(List<Input> turn) {
        if (isDue()) {
            for (int count = 0; count < MAX_PER_TURN && !requests.isEmpty(); count++) {
                turn.add(requests.removeFirst());
            }
            release();
        }
    }
}
