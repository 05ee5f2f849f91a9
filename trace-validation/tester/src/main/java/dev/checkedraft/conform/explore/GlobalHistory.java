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
 * @param committed all entries ever committed, by index, each with the term of the first server to know of it
 */
record GlobalHistory(SortedMap<Long, String> leaders, List<Committed> committed) {
    record Committed(Entry entry, long term) {}

    static final GlobalHistory EMPTY = new GlobalHistory(new TreeMap<>(), List.of());

    /**
     * The history after a server reached a state.
     *
     * @return null if the term already had a different leader, which violates Election Safety
     */
    @Nullable
    GlobalHistory after(NodeState state) {
        SortedMap<Long, String> ledBy = new TreeMap<>(leaders);
        if (state.isLeader() && !state.id().equals(ledBy.computeIfAbsent(state.currentTerm(), term -> state.id()))) {
            return null;
        }
        List<Committed> all = new ArrayList<>(committed);
        while (all.size() < state.commitIndex()) {
            all.add(new Committed(state.log().get(all.size()), state.currentTerm()));
        }
        return new GlobalHistory(ledBy, all);
    }
}
