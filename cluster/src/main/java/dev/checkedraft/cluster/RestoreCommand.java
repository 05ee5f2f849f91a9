package dev.checkedraft.cluster;

import dev.checkedraft.cli.StrippedText;
import dev.checkedraft.core.Voters;
import dev.checkedraft.disk.NodeIdentity;
import dev.checkedraft.disk.StoreException;
import dev.checkedraft.disk.TraceReset;
import dev.checkedraft.replica.Backup;
import dev.checkedraft.report.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft cluster restore}: creates the nodes of a new cluster from a backup. */
@Command(
        name = "restore",
        description = {
            "Create the data of a new cluster from a copy of one node's database.",
            "Make the copy while the node runs: sqlite3 raft-data/n1/raft.db \"VACUUM INTO 'backup.db'\"",
            "All nodes of the old cluster must have stopped for good.",
            "Exit codes: 0 done, 2 the backup or DIR cannot be used."
        },
        mixinStandardHelpOptions = true)
final class RestoreCommand implements Callable<Integer> {
    @Parameters(paramLabel = "BACKUP", description = "the copy of a node's database")
    private Path backup = Path.of("");

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "where to create a directory for each node; default: ${DEFAULT-VALUE}")
    private Path data = Path.of("raft-data");

    @Option(
            names = "--voters",
            paramLabel = "ID",
            split = ",",
            converter = StrippedText.class,
            description = "the names of the new cluster's voters; default: the initial voters of the old one")
    private List<String> voters = List.of();

    @Override
    public Integer call() throws IOException {
        if (!Files.isRegularFile(backup)) {
            throw new IllegalArgumentException(backup + ": expected a copy of a node's raft.db, found "
                    + (Files.exists(backup) ? "no file" : "nothing"));
        }
        try {
            restore(Backup.read(backup, data));
            return ExitCode.OK;
        } catch (StoreException e) {
            throw new IllegalArgumentException(backup + ": " + e.getMessage(), e);
        }
    }

    private void restore(Backup saved) throws StoreException {
        List<String> ids = voters.isEmpty() ? saved.owner().members() : voters;
        if (ids.isEmpty()) {
            throw new IllegalArgumentException(backup + ": does not name the cluster's nodes: list them in --voters");
        }
        Map<String, Path> directories = new LinkedHashMap<>();
        for (String id : ids) {
            Path directory = data.resolve(id);
            if (Files.exists(directory)) {
                throw new IllegalArgumentException(
                        directory + ": expected no such directory: move it away, or choose another --data");
            }
            directories.put(id, directory);
        }
        String cluster = saved.owner().cluster();
        for (Map.Entry<String, Path> node : directories.entrySet()) {
            saved.restore(node.getValue(), new NodeIdentity(cluster, node.getKey(), ids));
        }
        TraceReset.reset(cluster, directories, Voters.of(ids));
        directories.forEach((id, directory) ->
                System.out.println(directory + ": " + saved.rows().size() + " keys and sessions for " + id));
    }
}
