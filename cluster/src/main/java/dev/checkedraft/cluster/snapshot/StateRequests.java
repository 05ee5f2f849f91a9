package dev.checkedraft.cluster.snapshot;

import dev.checkedraft.cluster.snapshot.SnapshotMessage.StateRequest;
import dev.checkedraft.core.RaftNode;
import java.util.HashMap;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The nodes with an empty disk that have asked a leader for the cluster's state, and do not have it yet. */
final class StateRequests {
    /** After so many ticks without a request, the node has ended. */
    private static final int TIMEOUT_TICKS = 30;

    private final RaftNode core;
    private final Map<String, Accepted> accepted = new HashMap<>();

    /**
     * A request that this leader answers.
     *
     * @param term the leader's term
     * @param index the index of an entry that was appended after the request arrived. The state that is sent includes it
     * @param last the tick at which the request was last repeated
     */
    record Accepted(long start, long term, long index, long last) {}

    StateRequests(RaftNode core) {
        this.core = core;
    }

    /** Whether this request, or an earlier copy of it, was accepted. */
    boolean isAccepted(StateRequest request, long tick) {
        Accepted before = get(request.from(), tick);
        if (before == null || before.start != request.start()) {
            return false;
        }
        accepted.put(request.from(), new Accepted(before.start, before.term, before.index, tick));
        return true;
    }

    void accept(StateRequest request, long index, long tick) {
        accepted.put(request.from(), new Accepted(request.start(), core.currentTerm(), index, tick));
    }

    /** The request of a node that still needs the state; null if there is none. */
    @Nullable
    Accepted get(String peer, long tick) {
        Accepted request = accepted.get(peer);
        if (request != null
                && (!core.isLeader()
                        || request.term != core.currentTerm()
                        || tick - request.last > TIMEOUT_TICKS
                        || core.matchIndex(peer) >= request.index)) {
            accepted.remove(peer);
            return null;
        }
        return request;
    }
}
