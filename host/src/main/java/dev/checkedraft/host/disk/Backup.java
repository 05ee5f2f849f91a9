package dev.checkedraft.host.disk;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.host.disk.RowChange.Install;
import dev.checkedraft.host.disk.RowChange.Stage;
import dev.checkedraft.host.table.NodeRows;
import dev.checkedraft.host.table.Proposal;
import dev.checkedraft.host.table.ReplicatedState;
import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Save;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A copy of a node's database, with which a new cluster can start. All nodes then have the same rows, as a
 * snapshot without a log.
 *
 * @param owner the node that the copy was made of
 * @param term the term of the new nodes
 * @param lastIndex the index of the last entry
 * @param lastTerm its term
 * @param rows the rows of the new nodes, after this entry
 */
public record Backup(NodeIdentity owner, long term, long lastIndex, long lastTerm, Map<String, String> rows) {
    static final String NO_DATA = "expected the data of a node that has run, found none";

    /**
     * Reads and checks a backup, or the database of a node that has stopped, without changing it.
     *
     * @param directory where a copy has space for a moment
     * @param state a new one, which applies the entries that the saved rows lack
     * @param asIs whether to take a database that may lack its last writes
     */
    public static Backup read(Path file, Path directory, ReplicatedState state, boolean asIs)
            throws StoreException, IOException {
        Files.createDirectories(directory);
        Path copy = Files.createTempDirectory(directory, "backup");
        try {
            DatabaseFiles.copy(file, copy, asIs);
            Map<String, String> rows = new LinkedHashMap<>();
            NodeData data = NodeData.read(copy.resolve(SqliteStore.FILE), null, rows::put);
            return of(data.owner(), data.state(), new Store.Machine(data.applied(), rows), state);
        } catch (StoreException e) {
            // The user does not know the copy.
            String problem = String.valueOf(e.getMessage()).replace(copy.resolve(SqliteStore.FILE) + ": ", "");
            throw new StoreException(problem.startsWith(file + ": ") ? problem : file + ": " + problem);
        } finally {
            DiskFiles.delete(copy);
        }
    }

    /** The backup of what a store had when it was opened. */
    public static Backup of(NodeIdentity owner, Store store, ReplicatedState state) throws StoreException {
        return of(owner, store.state(), store.machine(), state);
    }

    private static Backup of(NodeIdentity owner, @Nullable Save saved, Store.Machine machine, ReplicatedState state)
            throws StoreException {
        if (saved == null || saved.lastIndex() == 0) {
            throw new StoreException(NO_DATA);
        }
        state.load(machine.applied(), machine.rows());
        for (LogEntry entry : saved.entries()) {
            if (entry.isCommand() && entry.index() > state.applied()) {
                state.apply(entry.index(), proposalIn(entry));
            }
        }
        Map<String, String> rows = new LinkedHashMap<>(state.rows().all());
        // This is deterministic, so each machine may restore the backup by itself.
        rows.put(
                NodeRows.RESTORED,
                nameOf(saved, rows.get(NodeRows.CLUSTER_ID)) + state.rows().digest());
        rows.remove(NodeRows.CLUSTER_ID);
        return new Backup(owner, saved.term(), saved.lastIndex(), saved.lastTerm(), rows);
    }

    /** How the row {@link NodeRows#RESTORED} begins in a cluster that is restored from this data. */
    static String nameOf(Save saved, @Nullable String clusterIdRow) {
        return Objects.requireNonNullElse(clusterIdRow, "0 0") + " " + saved.lastIndex() + " " + saved.lastTerm() + " ";
    }

    static Proposal proposalIn(LogEntry command) {
        return Proposal.parse(new String(command.bytes(), StandardCharsets.UTF_8));
    }

    /** The number of the service's rows and of sessions. */
    public int size() {
        return rows.size() - 1;
    }

    /** Fills a new node's store. All nodes of the new cluster must start with the same backup and first voters. */
    public void restore(Store store, NodeIdentity node) throws StoreException {
        Snapshot snapshot = new Snapshot(lastIndex, lastTerm, Voters.of(node.members()));
        Save first = node.server().create(new DurableState(new HardState(term, null), snapshot, List.of()));
        List<Map.Entry<String, String>> all = new ArrayList<>();
        rows.forEach((name, text) -> all.add(Map.entry(name, text)));
        store.save(new Store.Changes(
                first, null, new Install(new Stage(1, all), lastIndex, rows.size(), NodeRows.digestOf(rows))));
    }

    /** Creates a directory for each voter of a new cluster, with the beginning of its trace. */
    public void restore(Path parent, List<String> voters) throws StoreException, IOException {
        for (String id : voters) {
            if (Files.exists(parent.resolve(id))) {
                throw new StoreException(
                        parent.resolve(id) + ": exists already: move it away, or restore into another directory");
            }
        }
        // In another place first, so that a failure leaves no node without its rows.
        Path unfinished = Files.createTempDirectory(parent, "unfinished");
        Map<String, Path> directories = new LinkedHashMap<>();
        try {
            for (String id : voters) {
                Path directory = Files.createDirectory(unfinished.resolve(id));
                directories.put(id, directory);
                NodeIdentity node = new NodeIdentity(owner.cluster(), id, voters);
                try (Store store = SqliteStore.open(directory, node)) {
                    restore(store, node);
                }
            }
            TraceReset.reset(owner.cluster(), directories, Voters.of(voters));
            for (String id : voters) {
                Files.move(unfinished.resolve(id), parent.resolve(id));
                directories.remove(id);
            }
        } finally {
            for (Path directory : directories.values()) {
                DiskFiles.delete(directory);
            }
            Files.delete(unfinished);
        }
        DiskFiles.sync(parent);
    }
}
