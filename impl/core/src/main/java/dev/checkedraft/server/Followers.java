package dev.checkedraft.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The servers to which a leader replicates. */
final class Followers {
    private final Settings settings;
    private final Core core;
    private final List<Follower> all = new ArrayList<>();

    /** For each follower that is no longer wanted, the tick from which it gets nothing. */
    private final Map<String, Long> leaving = new HashMap<>();

    Followers(Settings settings, Core core) {
        this.settings = settings;
        this.core = core;
    }

    List<Follower> all() {
        return all;
    }

    @Nullable
    Follower named(String name) {
        for (int k = 0; k < all.size(); k++) {
            if (all.get(k).name().equals(name)) {
                return all.get(k);
            }
        }
        return null;
    }

    /** Replicates to these servers. One that is no longer among them gets entries a while longer, to learn of that. */
    void keep(Set<String> wanted, long tick) {
        for (String name : wanted) {
            leaving.remove(name);
            if (!name.equals(core.id()) && named(name) == null) {
                all.add(new Follower(name, settings, core, tick));
            }
        }
        for (Follower follower : List.copyOf(all)) {
            String name = follower.name();
            if (!wanted.contains(name)
                    && tick >= leaving.computeIfAbsent(name, key -> tick + settings.maxElectionTimeout())) {
                all.remove(follower);
                leaving.remove(name);
            }
        }
    }

    /** The names of this leader and of the followers of which something holds. */
    Set<String> withLeader(Predicate<Follower> holds) {
        Set<String> names = new TreeSet<>(Set.of(core.id()));
        all.stream().filter(holds).forEach(follower -> names.add(follower.name()));
        return names;
    }

    Map<String, Long> matchIndexes() {
        Map<String, Long> indexes = new TreeMap<>();
        all.forEach(follower -> indexes.put(follower.name(), follower.matchIndex()));
        return indexes;
    }
}
