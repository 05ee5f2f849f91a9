package dev.checkedraft.nodesim;

import dev.checkedraft.schedule.Setup;
import java.util.ArrayList;
import java.util.List;

/** Decides which restarted nodes of a run have lost their disk: one at a time, so that a majority still has all writes. */
final class DiskReplacements {
    /** The option for runs in which disks are replaced. */
    static final String NEW_DISKS = "new-disks";

    private final Setup setup;
    private final List<ReplicaDisk> disks = new ArrayList<>();

    DiskReplacements(Setup setup) {
        this.setup = setup;
    }

    ReplicaDisk add(ReplicaDisk disk) {
        disks.add(disk);
        return disk;
    }

    /**
     * Whether to replace the disk of a node that restarts. Its log and votes are then missing until it has the state of a
     * leader. So that the spec's server can be in the same state afterwards, that leader must be of a later term: any
     * majority of the others has a node that knows one.
     */
    boolean replaces(ReplicaDisk disk, long step) {
        int others = disks.size() - 1;
        int majority = disks.size() / 2 + 1;
        long later = disks.stream().filter(other -> other.term() > disk.term()).count();
        return setup.options().contains(NEW_DISKS)
                && (setup.seed() + step) % 3 != 0
                && disk.term() > 0
                && disks.stream().noneMatch(ReplicaDisk::isWaiting)
                && later > others - majority;
    }
}
