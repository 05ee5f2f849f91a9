package dev.checkedraft.cluster.replica;

import dev.checkedraft.cluster.kv.CommandResult;
import dev.checkedraft.cluster.kv.CommandResult.Reply;
import java.util.Map;
import java.util.TreeMap;

/** Client writes that wait for their entry to be committed. */
final class PendingWrites {
    private static final int MAX_WRITES = 10_000;

    /** The writes, by the index of their entry. */
    private final TreeMap<Long, PendingWrite> waiting = new TreeMap<>();

    private record PendingWrite(Reply reply, long since) {}

    boolean isFull() {
        return waiting.size() >= MAX_WRITES;
    }

    void add(long index, Reply reply, long tick) {
        waiting.put(index, new PendingWrite(reply, tick));
    }

    /** Answers the write whose entry was applied. */
    void applied(long index, CommandResult outcome) {
        PendingWrite write = waiting.remove(index);
        if (write != null) {
            write.reply.answer(outcome);
        }
    }

    /**
     * Answers the writes whose entries, from this index on, were replaced by another leader. Other nodes may still have
     * these entries, and commit them later.
     */
    void replaced(long first) {
        Map<Long, PendingWrite> replaced = waiting.tailMap(first);
        replaced.values().forEach(write -> write.reply.answer(CommandResult.unknown("the leader was replaced")));
        replaced.clear();
    }

    /** Answers the writes that arrived before this tick. */
    void giveUp(long oldest) {
        Map.Entry<Long, PendingWrite> first = waiting.firstEntry();
        while (first != null && first.getValue().since < oldest) {
            first.getValue().reply.answer(CommandResult.unknown("not decided in time"));
            waiting.remove(first.getKey());
            first = waiting.firstEntry();
        }
    }
}
