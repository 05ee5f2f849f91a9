package dev.checkedraft.server;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message.AppendEntries;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The AppendEntries that have overtaken earlier ones on their way to a follower. The core would refuse them, and the
 * leader would send all its entries in flight again. So they wait a moment for the earlier ones, as if the network were
 * slower. If those do not come, they were lost, and the refusal tells the leader so.
 */
final class EarlyAppends {
    private final Settings settings;
    private final Core core;
    private final Queue<Body.Append> waiting = new PriorityQueue<>(
            Comparator.comparingLong(append -> append.message().prevLogIndex()));

    private long bytes = 0;

    /** The tick since which the log has lacked what the first one needs. */
    private long since = 0;

    /** The last term in which an AppendEntries was accepted. Before that, a gap is no sign of overtaking. */
    private long matchedTerm = 0;

    EarlyAppends(Settings settings, Core core) {
        this.settings = settings;
        this.core = core;
    }

    void accepted(long term) {
        matchedTerm = term;
    }

    /** Keeps an AppendEntries if it is early, and there is room. Returns whether it does. */
    boolean hold(Body.Append append, long tick) {
        AppendEntries m = append.message();
        boolean isEarly = m.prevLogIndex() > core.lastIndex() && m.term() == matchedTerm && m.term() == core.term();
        if (!isEarly || settings.reorderTicks() == 0 || bytes >= settings.maxBytesInFlight()) {
            return false;
        }
        since = waiting.isEmpty() ? tick : since;
        waiting.add(append);
        bytes += sizeOf(m);
        return true;
    }

    /** Removes and returns one that fits now or has waited long enough; null if there is none. */
    Body.@Nullable Append take(long tick) {
        Body.Append first = waiting.peek();
        if (first == null) {
            return null;
        }
        if (first.message().prevLogIndex() <= core.lastIndex()) {
            since = tick;
        } else if (tick - since < settings.reorderTicks()) {
            return null;
        }
        bytes -= sizeOf(first.message());
        return waiting.remove();
    }

    private static long sizeOf(AppendEntries m) {
        long size = Command.sizeOf("");
        for (Entry entry : m.entries()) {
            size += Command.sizeOf(entry.value());
        }
        return size;
    }
}
