package dev.checkedraft.cluster.sim;

import dev.checkedraft.host.disk.Backup;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.table.NodeRows;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.Server;
import dev.checkedraft.sim.ServerProvider;
import dev.checkedraft.trace.TraceSink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;

/** Nodes whose backups are restored wrongly, to check that the simulator finds that. */
abstract sealed class PlantedBackups implements ServerProvider, Backups.Reader {
    @Override
    public IntFunction<Server.Disk> disks(Setup setup, TraceSink sink) {
        return ReplicaProvider.disks(setup, sink, this);
    }

    /** Only the database's main file is read, as if it was complete. */
    public static final class WithoutLog extends PlantedBackups {
        @Override
        public String option() {
            return "backup-without-log";
        }

        @Override
        public Backup read(Path directory) throws StoreException, IOException {
            byte[] database = Files.readAllBytes(directory.resolve(SqliteStore.FILE));
            database[18] = 1;
            database[19] = 1;
            try {
                Path alone = Files.write(directory.resolve("alone.db"), database);
                return Backup.read(alone, directory, SimulatedService.newState(), true);
            } catch (StoreException e) {
                return super.read(directory); // it is empty, which anybody would notice
            }
        }
    }

    /** The restored cluster numbers its sessions by indexes, as the old one did. */
    public static final class SameNumbers extends PlantedBackups {
        @Override
        public String option() {
            return "backup-with-same-numbers";
        }

        @Override
        public Backup read(NodeIdentity owner, Store store) throws StoreException {
            Backup right = super.read(owner, store);
            Map<String, String> rows = new HashMap<>(right.rows());
            rows.remove(NodeRows.RESTORED);
            return new Backup(owner, right.term(), right.lastIndex(), right.lastTerm(), rows);
        }
    }
}
