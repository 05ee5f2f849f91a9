package dev.checkedraft.host.replica;

import dev.checkedraft.host.message.PeerMessage.Forward;
import dev.checkedraft.host.replica.MemoryBudget.Use;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A FIFO queue of requests at a leader. Under overload, it sheds the requests that would be answered too late, so that
 * no work is wasted on them.
 */
final class RequestQueue {
    static final class Waiting {
        final Forward request;
        final Origin origin;
        final long arrival;

        /**
         * For a read, the index that must be applied before it is answered; {@code Long.MAX_VALUE} until leadership is
         * confirmed.
         */
        long readIndex = Long.MAX_VALUE;

        Waiting(Forward request, Origin origin, long arrival) {
            this.request = request;
            this.origin = origin;
            this.arrival = arrival;
        }

        long number() {
            return request.id().number();
        }

        private long timeout() {
            return TimeUnit.MILLISECONDS.toNanos(request.timeoutMillis());
        }

        /**
         * Whether the sender has given up, or less than a quarter of the timeout is left for executing the request and
         * replying.
         */
        private boolean isTooLate(long now) {
            return now - arrival > timeout() - timeout() / 4 || origin.isAbandoned(number());
        }
    }

    private final MemoryBudget budget;
    private final Use use;
    private final Deque<Waiting> queue = new ArrayDeque<>();

    RequestQueue(MemoryBudget budget, Use use) {
        this.budget = budget;
        this.use = use;
    }

    /**
     * Adds a request. Returns false instead if there is no memory, or the queue's delay already exceeds half the
     * request's timeout.
     */
    boolean offer(Waiting waiting) {
        Waiting first = queue.peekFirst();
        if (!budget.hasRoom(use) || (first != null && waiting.arrival - first.arrival > waiting.timeout() / 2)) {
            return false;
        }
        queue.addLast(waiting);
        budget.add(use, MemoryBudget.sizeOf(waiting.request.text()));
        return true;
    }

    /** Removes the requests at the head of the queue that are too late, and passes each to {@code refuse}. */
    void shed(long now, Consumer<Waiting> refuse) {
        while (!queue.isEmpty() && queue.getFirst().isTooLate(now)) {
            refuse.accept(take());
        }
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    Waiting first() {
        return queue.getFirst();
    }

    Waiting take() {
        Waiting first = queue.removeFirst();
        budget.release(use, MemoryBudget.sizeOf(first.request.text()));
        return first;
    }

    void clear() {
        while (!isEmpty()) {
            take();
        }
    }
}
