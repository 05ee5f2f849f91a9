package dev.checkedraft.cluster.replica;

import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.RaftNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Collects the AppendEntries of a turn. At its end, the leader sends only the last one to each follower, without
 * entries that are already in flight.
 */
final class AppendBatch {
    /** The last message to each peer, which makes earlier ones unnecessary. */
    private final Map<String, AppendEntries> last = new LinkedHashMap<>();

    private final InFlight inFlight = new InFlight();

    void add(AppendEntries append) {
        last.put(append.to(), append);
    }

    /** Handles a follower's response. Returns whether entries have to be sent again. */
    boolean answered(AppendEntriesResponse response, long tick) {
        return inFlight.answered(response, tick);
    }

    /**
     * Returns the messages to send now; none of a term that the node no longer leads. Entries that are left out count
     * as lost.
     *
     * @param isSilent whether a peer gets no entries until it is heard from again
     */
    List<AppendEntries> take(RaftNode core, Predicate<String> isSilent, long tick) {
        List<AppendEntries> sent = new ArrayList<>();
        for (AppendEntries append : last.values()) {
            if (!core.isLeader() || append.term() != core.currentTerm()) {
                continue;
            }
            if (isSilent.test(append.to())) {
                sent.add(AppendSize.heartbeat(append));
            } else {
                AppendEntries rest = AppendSize.limited(inFlight.withoutInFlight(append, core, tick));
                inFlight.add(rest, tick);
                sent.add(rest);
            }
        }
        last.clear();
        return sent;
    }
}
