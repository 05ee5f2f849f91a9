package dev.checkedraft.host.replica;

import dev.checkedraft.host.message.PeerMessage.Forward;
import dev.checkedraft.host.replica.MemoryBudget.Use;
import dev.checkedraft.host.table.Result;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.checkerframework.checker.nullness.qual.Nullable;

/** What a leader remembers about the requests from one incarnation of a node, so that it executes each request once. */
final class Origin {
    final String node;
    private final MemoryBudget budget;

    /** The sender's lowest unanswered request number. Requests with lower numbers are forgotten and ignored. */
    private long oldestOpen = 0;

    /**
     * A sparse bit set of the request numbers that have arrived, in 64-bit words. Unlike a cached result, a bit is
     * never dropped while the sender may still be waiting.
     */
    private final NavigableMap<Long, Long> seen = new TreeMap<>();

    private final NavigableMap<Long, Result> results = new TreeMap<>();

    /** The latest deadline of any request from this sender, in nanoseconds. Cached results are dropped after it. */
    private long lastDeadline;

    Origin(String node, MemoryBudget budget, long now) {
        this.node = node;
        this.budget = budget;
        lastDeadline = now;
    }

    /** Records a request. Returns whether this is its first copy, and its sender may still be waiting for it. */
    boolean isNew(Forward request, long now) {
        if (request.oldestOpen() > oldestOpen) {
            oldestOpen = request.oldestOpen();
            seen.headMap(oldestOpen / Long.SIZE).clear();
            drop(results.headMap(oldestOpen));
        }
        long number = request.id().number();
        if (isAbandoned(number) || hasSeen(number)) {
            return false;
        }
        lastDeadline = now + Math.max(lastDeadline - now, TimeUnit.MILLISECONDS.toNanos(request.timeoutMillis()));
        seen.put(number / Long.SIZE, word(number) | bit(number));
        return true;
    }

    boolean isAbandoned(long number) {
        return number < oldestOpen;
    }

    boolean hasSeen(long number) {
        return (word(number) & bit(number)) != 0;
    }

    /**
     * Lets the next copy of a request count as new. Safe only for a read, or a write that was neither appended nor
     * answered.
     */
    void forget(long number) {
        seen.replace(number / Long.SIZE, word(number) & ~bit(number));
    }

    private long word(long number) {
        return seen.getOrDefault(number / Long.SIZE, 0L);
    }

    private static long bit(long number) {
        return 1L << (number % Long.SIZE);
    }

    /** Caches a result, to answer resent copies of its request. Returns false if there is no memory for it. */
    boolean keep(long number, Result result) {
        boolean hasRoom = budget.hasRoom(Use.RESULTS);
        if (hasRoom && results.putIfAbsent(number, result) == null) {
            budget.add(Use.RESULTS, MemoryBudget.sizeOf(result.text()));
        }
        return hasRoom;
    }

    @Nullable
    Result result(long number) {
        return results.get(number);
    }

    void dropExpiredResults(long now) {
        if (now - lastDeadline > 0) {
            dropResults();
        }
    }

    void dropResults() {
        drop(results);
    }

    private void drop(Map<Long, Result> some) {
        some.values().forEach(result -> budget.release(Use.RESULTS, MemoryBudget.sizeOf(result.text())));
        some.clear();
    }
}
