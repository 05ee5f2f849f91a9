package dev.checkedraft.host.replica;

import dev.checkedraft.core.Voters;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.NodeTrace;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.disk.TraceOptions;
import dev.checkedraft.host.message.Network;
import dev.checkedraft.host.snapshot.MemoryLimits;
import dev.checkedraft.host.table.Assignments;
import java.nio.file.Path;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Starts replicas on real files. */
final class TracedNodes {
    private TracedNodes() {}

    /** @param options null for no trace */
    static Replica start(Path data, NodeIdentity owner, long start, @Nullable TraceOptions options, Network network)
            throws StoreException {
        List<String> ids = owner.members();
        NodeSettings settings = new NodeSettings(owner, ids, start, 100, MemoryLimits.of(1 << 28), false, true, false);
        Seams clock = new Seams() {
            @Override
            public long nanoTime() {
                return 0;
            }
        };
        Store store = SqliteStore.open(data, owner, false);
        try {
            NodeTrace trace = options == null ? null : NodeTrace.open(data, ids, Voters.of(ids), store, options);
            return Replica.start(
                    settings, new Assignments(), clock, new Replica.Disk(store, trace, null), network, new Metrics());
        } catch (StoreException e) {
            store.close();
            throw e;
        }
    }
}
