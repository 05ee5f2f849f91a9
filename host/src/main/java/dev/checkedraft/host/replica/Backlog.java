package dev.checkedraft.host.replica;

import dev.checkedraft.server.Output;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;

/** The committed entries that are not applied yet, and the reads that wait for them. */
final class Backlog {
    /** A leader takes no more writes while one has waited for so many ticks to be applied. */
    private static final int MAX_WAIT_TICKS = 20;

    /** The memory that a waiting entry takes in addition to its characters, in bytes. */
    private static final int OVERHEAD = 100;

    record Committed(long index, String entry, long tick) {
        int bytes() {
            return OVERHEAD + entry.length();
        }
    }

    private record Waiting(long index, Runnable read) {}

    private final long maxBytes;
    private final Deque<Committed> entries = new ArrayDeque<>();
    private final Deque<Waiting> reads = new ArrayDeque<>();
    private long bytes = 0;
    private long tick = 0;

    /** The index that the rows reach by all entries here. */
    private long lastIndex = 0;

    Backlog(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    void tick() {
        tick++;
    }

    void add(Output output) {
        if (output.restore() != null) {
            entries.clear();
            bytes = 0;
        }
        output.commands().forEach(command -> {
            Committed committed =
                    new Committed(command.index(), new String(command.bytes(), StandardCharsets.UTF_8), tick);
            entries.addLast(committed);
            bytes += committed.bytes();
        });
        lastIndex = output.appliedIndex();
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    long lastIndex() {
        return lastIndex;
    }

    /** The index up to which no command waits. */
    long clearUpTo() {
        return entries.isEmpty() ? lastIndex : entries.getFirst().index - 1;
    }

    Committed take() {
        Committed first = entries.removeFirst();
        bytes -= first.bytes();
        return first;
    }

    boolean isTooLong() {
        return isOverfull() || (!entries.isEmpty() && tick - entries.getFirst().tick > MAX_WAIT_TICKS);
    }

    boolean isOverfull() {
        return bytes > maxBytes;
    }

    /** Lets a read wait until the entry of this index is applied. */
    void addRead(long index, Runnable read) {
        reads.addLast(new Waiting(index, read));
    }

    boolean hasReadUpTo(long applied) {
        return !reads.isEmpty() && reads.getFirst().index <= applied;
    }

    Runnable takeRead() {
        return reads.removeFirst().read;
    }
}
