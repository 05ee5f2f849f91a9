package dev.checkedraft.host.net;

import dev.checkedraft.host.disk.DataDirectory;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.replica.Seams;
import dev.checkedraft.host.snapshot.MemoryLimits;
import java.nio.file.Path;

/** The parts of a host that tests replace. The defaults are those for production. */
public interface HostEnvironment extends Seams {
    default DataDirectory checkDirectory(Path data, NodeIdentity owner) throws StoreException {
        return DataDirectory.check(data, owner);
    }

    default Store openStore(DataDirectory directory) throws StoreException {
        return SqliteStore.open(directory, true, SqliteStore.Fsync.REAL);
    }

    /** The limits for a node that may use {@code memory} bytes of the heap. */
    default MemoryLimits limits(long memory) {
        return MemoryLimits.of(memory);
    }

    /**
     * The clock for detecting a stalled node, timing out requests, and limiting the waits of {@code close}, in
     * nanoseconds.
     */
    default long supervisionTime() {
        return System.nanoTime();
    }

    /** The real delay until the next tick when the node asks for {@code nanos} nanoseconds. */
    default long tickDelay(long nanos) {
        return nanos;
    }

    /** The clock for connection timeouts, in nanoseconds. */
    default long connectionTime() {
        return System.nanoTime();
    }
}
