package dev.checkedraft.conform.explore;

import dev.checkedraft.core.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The history variables of {@code spec/RaftProperties.tla}, to which the safety properties refer. No server stores
 * them, but states with different histories must not be merged.
 *
 * @param leaders the leader of each term that had one
 * @param committed all entries ever committed, by index, each with the current term of the first server to commit it
 */
record GlobalHistory(SortedMap<Long, String> leaders, List<Committed> committed) {
    record Committed(Entry entry, long term) {}

    static final GlobalHistory EMPTY = new GlobalHistory(new TreeMap<>(), List.of());

    /** The history after a server reached a state; null if its term now has two leaders (Election Safety). */
    @Nullable
    GlobalHistory after(NodeState state) {
        SortedMap<Long, String> newLeaders = new TreeMap<>(leaders);
        if (state.isLeader()
                && !state.id().equals(newLeaders.computeIfAbsent(state.currentTerm(), term -> state.id()))) {
            return null;
        }
        List<Committed> newCommitted = new ArrayList<>(committed);
        while (newCommitted.size() < state.commitIndex()) {
            newCommitted.add(new Committed(state.log().get(newCommitted.size()), state.currentTerm()));
        }
        return new GlobalHistory(newLeaders, newCommitted);
    }
}
