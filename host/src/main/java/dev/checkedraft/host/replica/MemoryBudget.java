package dev.checkedraft.host.replica;

import dev.checkedraft.host.service.Table;
import dev.checkedraft.host.snapshot.MemoryLimits;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Accounts for the memory of all of a node's queues and caches. Thread-safe.
 *
 * <p>Each {@link Use} may take at most a third of the budget, and has a small guaranteed reserve, so no use can starve
 * another that it is waiting for. The table, snapshots and the log have separate, fixed shares; see
 * {@link MemoryLimits}.
 */
public final class MemoryBudget {
    /** What the memory is for, and what happens when there is no room. */
    public enum Use {
        /** This node's unanswered client requests. Without room, new requests fail as {@code BUSY}. */
        REQUESTS,
        /** Replies that wait for a callback thread. Without room, commands and queries pause. */
        REPLIES,
        /** Reads in a leader's queue. Without room, new reads fail as {@code BUSY}. */
        READS,
        /** Writes in a leader's queue. Without room, new writes fail as {@code BUSY}. */
        WRITES,
        /** Uncommitted writes in a leader's log. Without room, new writes wait in the leader's queue. */
        UNCOMMITTED,
        /** Results that a leader caches in case a reply is lost. Without room, new results are not cached. */
        RESULTS,
        /** Committed entries that are not yet applied. Without room, the node accepts no new entries. */
        BACKLOG
    }

    /**
     * The longest reply, in characters, that is exempt from backpressure. It takes no more memory than its request did.
     */
    public static final int SHORT_REPLY = 256;

    /** The bytes that a queued item takes in addition to its text. */
    private static final int OVERHEAD = 150;

    private final long share;
    private final Map<Use, AtomicLong> used = new EnumMap<>(Use.class);
    private final AtomicLong total = new AtomicLong();

    MemoryBudget(MemoryLimits limits) {
        share = Math.min(32 << 20, Math.max(1 << 20, limits.keptBytes()));
        for (Use use : Use.values()) {
            used.put(use, new AtomicLong());
        }
    }

    /** An upper bound on the bytes that an item with this text takes. */
    public static int sizeOf(String text) {
        return OVERHEAD + Character.BYTES * text.length();
    }

    /** The most bytes that one use may take. */
    public long share() {
        return share;
    }

    /** Whether one more item may be added. */
    public boolean hasRoom(Use use) {
        long bytes = account(use).get();
        return bytes < share / 16 || (bytes < share && total() < 3 * share);
    }

    /** Whether a use is so far over its share that items must have been added without {@link #hasRoom}. */
    public boolean isOverdrawn(Use use) {
        return account(use).get() >= share + OVERHEAD + Character.BYTES * Table.MAX_LENGTH;
    }

    long used(Use use) {
        return account(use).get();
    }

    public void add(Use use, long bytes) {
        account(use).addAndGet(bytes);
        total.addAndGet(bytes);
    }

    public void release(Use use, long bytes) {
        add(use, -bytes);
    }

    /** The bytes of all uses. */
    public long total() {
        return total.get();
    }

    @SuppressWarnings("nullness:return") // the constructor adds each use
    private AtomicLong account(Use use) {
        return used.get(use);
    }
}
