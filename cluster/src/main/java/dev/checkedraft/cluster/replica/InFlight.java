package dev.checkedraft.cluster.replica;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.RaftNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the entries in flight to each follower. The core always offers all entries that a follower has not
 * acknowledged. Those in flight are left out, unless the follower rejects later ones, or acknowledges nothing for a
 * while.
 */
final class InFlight {
    /** After so many ticks without progress, entries count as lost. */
    private static final int TIMEOUT_TICKS = 10;

    private final Map<String, Window> sent = new HashMap<>();

    /**
     * The entries in flight to one follower.
     *
     * @param last the index of the last entry
     * @param since the tick of the first send or the last acknowledgement
     */
    private record Window(long term, long last, long since) {}

    /** Returns the message without the entries in flight, if it starts with some of them. */
    AppendEntries withoutInFlight(AppendEntries append, RaftNode core, long tick) {
        Window before = sent.get(append.to());
        if (before == null
                || before.term != append.term()
                || before.last <= append.prevLogIndex()
                || before.last < core.snapshot().index()
                || tick - before.since >= TIMEOUT_TICKS) {
            sent.remove(append.to());
            return append;
        }
        List<Entry> log = core.log();
        int first = Math.toIntExact(before.last - core.snapshot().index());
        return new AppendEntries(
                append.term(),
                append.from(),
                append.to(),
                before.last,
                core.termAt(before.last),
                log.subList(first, Math.min(log.size(), first + AppendSize.MAX_ENTRIES)),
                append.leaderCommit());
    }

    /** Records a message that is sent now. */
    void add(AppendEntries append, long tick) {
        if (!append.entries().isEmpty()) {
            long last = append.prevLogIndex() + append.entries().size();
            Window before = sent.get(append.to());
            sent.put(append.to(), new Window(append.term(), last, before == null ? tick : before.since));
        }
    }

    /** Handles a follower's response. Returns whether entries have to be sent again. */
    boolean answered(AppendEntriesResponse response, long tick) {
        Window before = sent.get(response.from());
        if (before == null || before.term != response.term()) {
            return false;
        }
        if (response.success() && response.matchIndex() < before.last) {
            sent.put(response.from(), new Window(before.term, before.last, tick));
        } else {
            sent.remove(response.from());
        }
        return !response.success();
    }
}
