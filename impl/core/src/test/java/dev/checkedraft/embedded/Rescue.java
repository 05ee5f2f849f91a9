package dev.checkedraft.embedded;

import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Save;
import java.util.List;

/** Founds a new cluster with what one server of {@link Counters} has saved. */
final class Rescue {
    /** Takes the state machine as it is on disk, with its index; one in memory is empty, at index 0. */
    static Save firstState(Save left, long counter, long index, Counters.Node node) {
        if (left.snapshot() != null) { // the state machine may not have restored it yet
            counter = node.snapshots.get(left.snapshot());
            index = left.snapshotIndex();
        }
        for (LogEntry entry : left.entries()) {
            if (entry.index() > index && entry.isCommand()) counter += entry.bytes()[0];
        }
        return RaftServer.builder("b", List.of("b"))
                .clusterName("counters, after the fire")
                .create(left.lastIndex(), node.store(counter));
    }
}
