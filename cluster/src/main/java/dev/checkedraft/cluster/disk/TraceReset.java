package dev.checkedraft.cluster.disk;

import dev.checkedraft.cluster.disk.Store.Changes;
import dev.checkedraft.cluster.disk.Store.TraceTail;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.StateField;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Replaces the traces of a cluster by new ones that start from the nodes' current state. No node may run, so that no
 * message is in transit whose sending only the old traces report.
 */
public final class TraceReset {
    private static final String NEW_TRACE_FILE = "trace-first";

    private TraceReset() {}

    /**
     * Starts new traces, and deletes the old ones.
     *
     * @param cluster the cluster's name
     * @param directories the data directories of all nodes, by name
     * @throws StoreException if a node runs, voters have changed, or a file cannot be written; in the last case, repeat
     *     the call
     */
    public static void reset(String cluster, Map<String, Path> directories, Voters voters) throws StoreException {
        List<String> servers = List.copyOf(directories.keySet());
        Map<String, SqliteStore> stores = new LinkedHashMap<>();
        try {
            Map<String, Map<String, Object>> initial = new LinkedHashMap<>();
            for (Map.Entry<String, Path> node : directories.entrySet()) {
                SqliteStore store = SqliteStore.open(
                        node.getValue(),
                        new NodeIdentity(cluster, node.getKey(), voters.sets().get(0)));
                stores.put(node.getKey(), store);
                Map<String, Object> state = state(node.getValue(), store.state(), voters);
                if (!state.isEmpty()) {
                    initial.put(node.getKey(), state);
                }
            }
            byte[] header = TraceHeaderFile.beginning(servers, initial);
            for (Map.Entry<String, SqliteStore> node : stores.entrySet()) {
                Path directory = directories.getOrDefault(node.getKey(), Path.of(""));
                reset(directory, node.getValue(), header);
            }
        } finally {
            for (SqliteStore store : stores.values()) {
                store.close();
            }
        }
    }

    private static Map<String, Object> state(Path directory, DurableState state, Voters voters) throws StoreException {
        Snapshot snapshot = state.snapshot();
        boolean hasInitialVoters = (snapshot == null || snapshot.voters().equals(voters))
                && state.log().stream().allMatch(entry -> entry.voters() == null);
        if (!hasInitialVoters) {
            throw new StoreException(
                    directory + ": expected the cluster's initial voters, found others: cannot start new traces");
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        long first = snapshot == null ? 0 : snapshot.index();
        long last = first + state.log().size();
        if (state.hardState().currentTerm() > 0) {
            fields.put(StateField.CURRENT_TERM.label(), state.hardState().currentTerm());
        }
        String vote = state.hardState().votedFor();
        if (vote != null) {
            fields.put(StateField.VOTED_FOR.label(), Optional.of(vote));
        }
        if (first > 0) {
            fields.put(StateField.COMMIT_INDEX.label(), first);
        }
        if (last > 0) {
            long lastTerm = state.log().isEmpty()
                    ? (snapshot == null ? 0 : snapshot.term())
                    : state.log().get(state.log().size() - 1).term();
            fields.put(StateField.LOG.label(), new LogSize(last, lastTerm));
        }
        return fields;
    }

    private static void reset(Path directory, SqliteStore store, byte[] header) throws StoreException {
        try {
            Path first = directory.resolve(NEW_TRACE_FILE);
            Files.write(first, header);
            store.save(new Changes(null, List.of(), new TraceTail(1, header.length, 0, DiskFiles.checksum(""))));
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    if (NodeTrace.isTraceFile(file) && !file.equals(first)) {
                        Files.delete(file);
                    }
                }
            }
            Files.move(first, directory.resolve(NodeTrace.file(1)), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new StoreException(directory + ": cannot start a new trace: " + e);
        }
    }
}
