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
 * The contents of a backup, ready to start a new cluster. Every new node gets the same rows, as a snapshot with an
 * empty log.
 *
 * @param owner the node that was backed up
 * @param term the term in which the new nodes start
 * @param lastIndex the index of the backup's last entry
 * @param lastTerm the term of that entry
 * @param rows the rows of the new nodes, with all entries applied
 */
public record Backup(NodeIdentity owner, long term, long lastIndex, long lastTerm, Map<String, String> rows) {
    static final String NO_DATA = "expected the data of a node that has run, found none";

    /**
     * Reads and validates a backup, or the database of a stopped node, without changing it.
     *
     * @param directory where to put a temporary copy
     * @param state an empty state, which applies the entries that the persisted rows do not yet reflect
     * @param asIs whether to accept a database that may lack its last writes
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
            // Name the user's file in the message, not the temporary copy.
            String problem = String.valueOf(e.getMessage()).replace(copy.resolve(SqliteStore.FILE) + ": ", "");
            throw new StoreException(problem.startsWith(file + ": ") ? problem : file + ": " + problem);
        } finally {
            DiskFiles.delete(copy);
        }
    }

    /** The backup of the state that a store had when it was opened. */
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
        // This row is deterministic, so each machine can restore the backup independently.
        rows.put(
                NodeRows.RESTORED,
                nameOf(saved, rows.get(NodeRows.CLUSTER_ID)) + state.rows().digest());
        rows.remove(NodeRows.CLUSTER_ID);
        return new Backup(owner, saved.term(), saved.lastIndex(), saved.lastTerm(), rows);
    }

    /** The prefix of the row {@link NodeRows#RESTORED} in a cluster that is restored from this data. */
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

    /**
     * Writes this backup into a new node's store. All nodes of the new cluster need the same backup and initial voters.
     */
    public void restore(Store store, NodeIdentity node) throws StoreException {
        Snapshot snapshot = new Snapshot(lastIndex, lastTerm, Voters.of(node.members()));
        Save first = node.server().create(new DurableState(new HardState(term, null), snapshot, List.of()));
        List<Map.Entry<String, String>> all = new ArrayList<>();
        rows.forEach((name, text) -> all.add(Map.entry(name, text)));
        store.save(new Store.Changes(
                first, null, new Install(new Stage(1, all), lastIndex, rows.size(), NodeRows.digestOf(rows))));
    }

    /**
     * Creates a data directory under {@code parent} for each voter of a new cluster, including the header of its trace.
     */
    public void restore(Path parent, List<String> voters) throws StoreException, IOException {
        for (String id : voters) {
            if (Files.exists(parent.resolve(id))) {
                throw new StoreException(
                        parent.resolve(id) + ": exists already: move it away, or restore into another directory");
            }
        }
        // Build the directories elsewhere first, so that a failure leaves no node without its rows.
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
