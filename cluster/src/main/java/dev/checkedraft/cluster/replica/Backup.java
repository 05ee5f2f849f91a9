package dev.checkedraft.cluster.replica;

import dev.checkedraft.cluster.disk.DatabaseFiles;
import dev.checkedraft.cluster.disk.DiskFiles;
import dev.checkedraft.cluster.disk.NodeIdentity;
import dev.checkedraft.cluster.disk.SqliteStore;
import dev.checkedraft.cluster.disk.Store;
import dev.checkedraft.cluster.disk.StoreException;
import dev.checkedraft.cluster.kv.KvStore;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A copy of a node's database, with which a new cluster can start. All nodes then have the same keys and sessions, as a
 * snapshot without a log.
 *
 * @param owner the node that the copy was made of
 * @param term the term of the new nodes
 * @param lastIndex the index of the last entry
 * @param lastTerm its term
 * @param rows the rows of the new nodes, with the keys and sessions after this entry
 */
public record Backup(NodeIdentity owner, long term, long lastIndex, long lastTerm, Map<String, String> rows) {
    /**
     * Reads and checks a backup, or the database of a node that has stopped, without changing it.
     *
     * @param directory where a copy has space for a moment
     */
    public static Backup read(Path file, Path directory) throws StoreException, IOException {
        return read(file, directory, false);
    }

    /** The same; with {@code asIs}, also a database that may lack its last writes. */
    public static Backup read(Path file, Path directory, boolean asIs) throws StoreException, IOException {
        // Without siblings, which a store of the first version would take for the other nodes.
        Path parent = Files.createTempDirectory(Files.createDirectories(directory), "backup");
        Path copy = Files.createDirectory(parent.resolve("copy"));
        try {
            DatabaseFiles.copy(file, copy, asIs);
            NodeIdentity owner = SqliteStore.owner(copy);
            List<String> members = owner.members().isEmpty() ? List.of(owner.node()) : owner.members();
            NodeIdentity opened = new NodeIdentity(owner.cluster(), owner.node(), members);
            try (Store store = SqliteStore.open(copy, opened, false)) {
                return of(owner, store);
            }
        } catch (StoreException e) {
            // The user does not know the copy.
            String problem = String.valueOf(e.getMessage()).replace(copy.resolve(SqliteStore.FILE) + ": ", "");
            throw new StoreException(problem.startsWith(file + ": ") ? problem : file + ": " + problem);
        } finally {
            DiskFiles.delete(copy);
            Files.delete(parent);
        }
    }

    /** The backup of what a store had when it was opened. */
    public static Backup of(NodeIdentity owner, Store store) throws StoreException {
        DurableState state = store.state();
        List<Entry> log = state.log();
        Snapshot first = state.snapshot();
        long index = first == null ? 0 : first.index();
        if (index + log.size() == 0) {
            throw new StoreException("expected the data of a node that has run, found none");
        }
        long lastTerm = log.isEmpty() && first != null
                ? first.term()
                : log.get(log.size() - 1).term();
        KvStore machine = new KvStore();
        Store.Machine saved = store.machine();
        machine.load(saved.applied(), saved.rows());
        for (Entry entry : log) {
            index++;
            if (index > machine.applied()) {
                machine.apply(index, entry);
            }
        }
        return new Backup(owner, state.hardState().currentTerm(), index, lastTerm, KvStore.restored(machine.rows()));
    }

    /** The number of keys and sessions. */
    public int size() {
        return rows.size() - KvStore.restored(Map.of()).size();
    }

    /** Fills a new node's store. All nodes of the new cluster must start with the same backup and voters. */
    public void restore(Store store, List<String> voters) throws StoreException {
        Snapshot snapshot = new Snapshot(lastIndex, lastTerm, Voters.of(voters));
        store.save(new Store.Changes(
                new HardState(term, null),
                List.of(),
                null,
                new Store.Checkpoint(snapshot, true, lastIndex, new HashMap<>(rows), rows.size())));
    }
}
