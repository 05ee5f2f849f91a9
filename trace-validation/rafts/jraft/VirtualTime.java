package jraft;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The virtual clock of a server, with its scheduled tasks and a seeded random generator. */
final class VirtualTime {
    /** A scheduled task. Tasks for the same time run in the order in which they were scheduled. */
    record Due(long at, long order, Runnable run) {}

    private final PriorityQueue<Due> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Due::at).thenComparingLong(Due::order));
    private final Random random;
    private long now = 0;
    private long order = 0;

    VirtualTime(long seed) {
        random = new Random(seed);
    }

    synchronized long now() {
        return now;
    }

    /** A random number from 0 to this bound, exclusive. */
    synchronized int random(int bound) {
        return random.nextInt(bound);
    }

    synchronized Due after(long millis, Runnable run) {
        Due due = new Due(now + millis, order++, run);
        tasks.add(due);
        return due;
    }

    /** Cancels a task. Returns whether it was still scheduled. */
    synchronized boolean cancel(Due due) {
        return tasks.remove(due);
    }

    /** Advances the time, and runs the tasks that become due. */
    void advance(long millis) {
        long end = now() + millis;
        for (Due next = next(end); next != null; next = next(end)) {
            next.run.run();
        }
    }

    /** Removes and returns the next task that is due by then; null if there is none. */
    private synchronized @Nullable Due next(long end) {
        boolean isDue = !tasks.isEmpty() && tasks.element().at <= end;
        now = isDue ? tasks.element().at : end;
        return isDue ? tasks.remove() : null;
    }
}
