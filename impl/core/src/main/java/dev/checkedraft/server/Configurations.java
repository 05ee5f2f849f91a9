package dev.checkedraft.server;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The configurations in a server's log, each with the voters that it leads to. The core does not say which set of a
 * joint configuration is the new one, and a new leader must know that to finish the change.
 */
final class Configurations {
    private record Configuration(long index, Voters voters, Set<String> target) {}

    /** The first is that of the snapshot. */
    private final List<Configuration> all = new ArrayList<>();

    Configurations(Snapshot snapshot, Set<String> target) {
        all.add(new Configuration(snapshot.index(), snapshot.voters(), target));
    }

    static void checkTarget(Voters voters, Set<String> target) {
        if (!voters.sets().contains(List.copyOf(target))) {
            throw new IllegalArgumentException("the voters " + voters + " do not lead to " + target);
        }
    }

    void logChanged(LogChange change) {
        while (all.size() > 1 && last().index() >= change.from()) {
            all.remove(all.size() - 1);
        }
        List<Entry> entries = change.entries();
        for (int k = 0; k < entries.size(); k++) {
            Voters voters = entries.get(k).voters();
            if (voters != null) {
                List<List<String>> sets = voters.sets();
                boolean isFirstOld = sets.size() == 2 && last().voters().sets().contains(sets.get(0));
                all.add(new Configuration(change.from() + k, voters, Names.sorted(sets.get(isFirstOld ? 1 : 0))));
            }
        }
    }

    /** Forgets the configurations that were replaced before this index. */
    void compacted(long index) {
        int inForce = 0;
        while (inForce + 1 < all.size() && all.get(inForce + 1).index() <= index) {
            inForce++;
        }
        all.subList(0, inForce).clear();
    }

    private Configuration last() {
        return all.get(all.size() - 1);
    }

    boolean isJoint() {
        return last().voters().sets().size() == 2;
    }

    /** The voters in force or, in joint consensus, the new ones. */
    Set<String> target() {
        return last().target();
    }

    /** The voters in force or, in joint consensus, the old ones. */
    Set<String> source() {
        List<List<String>> sets = last().voters().sets();
        boolean isFirstNew = isJoint() && sets.get(0).equals(List.copyOf(target()));
        return Names.sorted(sets.get(isFirstNew ? 1 : 0));
    }

    /** The {@link #target} at the snapshot's index. */
    Set<String> targetOfSnapshot() {
        return all.get(0).target();
    }
}
