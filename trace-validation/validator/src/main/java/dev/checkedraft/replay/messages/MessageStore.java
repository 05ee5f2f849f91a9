package dev.checkedraft.replay.messages;

import dev.checkedraft.replay.tlc.PackedMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Stores all messages sent so far. The most recent {@code capacity} are stored in full, or fewer if they take too much
 * memory. Older messages are evicted to a Bloom filter. A message that was sent again gets a second chance before
 * eviction.
 *
 * <p>Handlers in {@code Raft.tla} only test whether a message is in {@code messages}, and only add to that set. So it
 * is sound to keep the set here, and to give TLC only the messages that an event may have handled.
 */
public final class MessageStore {
    private final int capacity;

    /** A hash table with linear probing. Its length is a power of two, and it is at most half full. */
    private @Nullable PackedMessage[] table = new @Nullable PackedMessage[64];

    /**
     * The hash of the message in each slot of {@link #table}. Comparing hashes first avoids a cache miss for most
     * messages.
     */
    private int[] hashes = new int[64];

    /** The stored messages in eviction order, oldest first. */
    private final ArrayDeque<PackedMessage> order = new ArrayDeque<>();

    /** The messages by kind and recipient, oldest first; built on first use. */
    private @Nullable Map<Integer, ArrayDeque<PackedMessage>> index;

    private @Nullable BloomFilter evicted;

    /** The number of messages added. */
    private int added;

    /** The most recent additions that {@link #undo} may still undo, oldest first. */
    private final ArrayDeque<PackedMessage> undoable = new ArrayDeque<>();

    /** Whether any message has a {@code leaderCommit} that the replay has guessed, because the trace omits it. */
    private boolean assumesCommits;

    /** Whether additions can be undone. */
    private boolean mayUndo;

    /** The estimated size of the stored messages, in bytes. */
    private long bytes;

    private long maxBytes = Long.MAX_VALUE;

    public MessageStore(int capacity) {
        if (capacity < 1) {
            throw new IllegalArgumentException("expected a positive capacity, found " + capacity);
        }
        this.capacity = capacity;
    }

    public int size() {
        return order.size();
    }

    /** The stored message that equals this one, apart from a guessed commit index; null if there is none. */
    public @Nullable PackedMessage find(PackedMessage packet) {
        PackedMessage stored = table[slot(packet)];
        if (stored != null || !assumesCommits || packet.isResponse()) {
            return stored;
        }
        List<PackedMessage> similar = matching(packet, 1);
        return similar.isEmpty() ? null : similar.get(0);
    }

    /** The slot of a message in the table, or the free slot where it belongs. */
    private int slot(PackedMessage packet) {
        int hash = packet.hashCode();
        int k = hash & (table.length - 1);
        for (PackedMessage there = table[k];
                there != null && !(hashes[k] == hash && there.equals(packet));
                there = table[k]) {
            k = (k + 1) & (table.length - 1);
        }
        return k;
    }

    /** Whether a message that {@link #find} does not find may have been sent and then evicted. */
    public boolean mayHaveForgotten(PackedMessage packet) {
        BloomFilter old = evicted;
        return old != null && (!packet.isComplete() || old.mayContain(packet.contentHash()));
    }

    /** The stored messages that match a pattern with unknown fields, most recent first; at most {@code limit}. */
    public List<PackedMessage> matching(PackedMessage pattern, int limit) {
        return matching(pattern, limit, 0);
    }

    /** Like {@link #matching(PackedMessage, int)}, but ignores the first {@code skipped} messages ever added. */
    public List<PackedMessage> matching(PackedMessage pattern, int limit, int skipped) {
        List<PackedMessage> matching = new ArrayList<>();
        Iterator<PackedMessage> newestFirst = bucket(pattern).descendingIterator();
        while (newestFirst.hasNext() && matching.size() < limit) {
            PackedMessage packet = newestFirst.next();
            PackedMessage fits = packet.ordinal >= skipped ? packet.as(pattern) : null;
            if (fits != null) {
                matching.add(fits);
            }
        }
        return matching;
    }

    /** All messages stored in full, most recent first. */
    public List<PackedMessage> newestFirst() {
        return new ArrayList<>(order.reversed());
    }

    private ArrayDeque<PackedMessage> bucket(PackedMessage packet) {
        Map<Integer, ArrayDeque<PackedMessage>> buckets = index;
        if (buckets == null) {
            buckets = new HashMap<>();
            for (PackedMessage sent : order) {
                buckets.computeIfAbsent(key(sent), k -> new ArrayDeque<>()).add(sent);
            }
            index = buckets;
        }
        return buckets.computeIfAbsent(key(packet), k -> new ArrayDeque<>());
    }

    private static int key(PackedMessage packet) {
        return packet.kind.code * 64 + packet.get(PackedMessage.TO);
    }

    /** Adds a message that was sent. */
    public void add(PackedMessage packet) {
        int slot = slot(packet);
        PackedMessage known = table[slot];
        assumesCommits |= packet.isCommitAssumed;
        if (known != null) {
            known.sentAgain = true;
            known.isCommitAssumed |= packet.isCommitAssumed;
            return;
        }
        bytes += MemoryEstimates.of(packet);
        boolean isMoved = false;
        while (order.size() == capacity || (bytes > maxBytes && !order.isEmpty())) {
            evictOldest();
            isMoved = true;
        }
        if (2 * (order.size() + 1) > table.length) {
            grow();
            isMoved = true;
        }
        packet.ordinal = added++;
        put(packet, packet.hashCode(), isMoved ? slot(packet) : slot);
        enqueue(packet);
        if (mayUndo) {
            undoable.addLast(packet);
        }
    }

    /** The number of messages added and not undone. */
    public int added() {
        return added;
    }

    /** Makes all additions from now on undoable. */
    public void keepUndo() {
        mayUndo = true;
    }

    /** Makes the first {@code firm} additions permanent. */
    public void forgetUndo(int firm) {
        while (added - undoable.size() < firm) {
            undoable.removeFirst();
        }
    }

    /** Makes all past and future additions permanent. */
    public void forgetUndo() {
        undoable.clear();
        mayUndo = false;
    }

    /** Undoes all but the first {@code left} additions. Messages that were evicted in the meantime are not restored. */
    public void undo(int left) {
        while (added > left) {
            PackedMessage packet = undoable.removeLast();
            added--;
            if (table[slot(packet)] != null) {
                bytes -= MemoryEstimates.of(packet);
                remove(packet);
                order.removeLastOccurrence(packet);
                if (index != null) {
                    bucket(packet).removeLastOccurrence(packet);
                }
            }
        }
    }

    /** Limits the estimated memory of the stored messages from now on; the most recent ones are kept. */
    public void limit(long most) {
        maxBytes = most;
        while (bytes > maxBytes && order.size() > 1) {
            evictOldest();
        }
    }

    private void enqueue(PackedMessage packet) {
        order.addLast(packet);
        if (index != null) {
            bucket(packet).addLast(packet);
        }
    }

    private void evictOldest() {
        while (true) {
            PackedMessage oldest = order.removeFirst();
            if (index != null) {
                bucket(oldest).removeFirst();
            }
            if (!oldest.sentAgain) {
                remove(oldest);
                bytes -= MemoryEstimates.of(oldest);
                BloomFilter old = evicted == null ? new BloomFilter(maxBytes / 8) : evicted;
                old.add(oldest.contentHash());
                evicted = old;
                return;
            }
            oldest.sentAgain = false;
            enqueue(oldest);
        }
    }

    // --------------------------------------------------------------------------------------------------------- table

    private void put(PackedMessage packet, int hash, int slot) {
        table[slot] = packet;
        hashes[slot] = hash;
    }

    private void grow() {
        @Nullable PackedMessage[] old = table;
        int[] oldHashes = hashes;
        // Grow in large steps: rehashing takes most of the time spent here for a long trace.
        table = new @Nullable PackedMessage[4 * old.length];
        hashes = new int[table.length];
        for (int from = 0; from < old.length; from++) {
            PackedMessage packet = old[from];
            if (packet != null) {
                int k = oldHashes[from] & (table.length - 1);
                while (table[k] != null) {
                    k = (k + 1) & (table.length - 1);
                }
                put(packet, oldHashes[from], k);
            }
        }
    }

    /** Removes a message from the hash table, and shifts back the later messages in its probe sequence. */
    private void remove(PackedMessage packet) {
        int mask = table.length - 1;
        int hole = slot(packet);
        int k = hole;
        while (true) {
            k = (k + 1) & mask;
            PackedMessage next = table[k];
            if (next == null) {
                table[hole] = null;
                return;
            }
            int home = hashes[k] & mask;
            // Move the message only if the hole lies between its home slot and its current slot.
            if (((k - home) & mask) >= ((k - hole) & mask)) {
                put(next, hashes[k], hole);
                hole = k;
            }
        }
    }
}
