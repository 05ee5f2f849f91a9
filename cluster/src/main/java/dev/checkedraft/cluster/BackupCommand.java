package dev.checkedraft.cluster;

import dev.checkedraft.host.RaftHost;
import dev.checkedraft.report.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code raft cluster backup}: copies a node's data into one file. */
@Command(
        name = "backup",
        description = {
            "Back up a running or stopped node to a single file.",
            "A backup of the leader contains every write acknowledged before it started. A backup of a"
                    + " follower may lack the latest writes.",
            "Exit codes: 0 success, 2 DIR or FILE is unusable."
        },
        mixinStandardHelpOptions = true)
final class BackupCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "DIR", description = "the node's data directory")
    private Path directory = Path.of("");

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "the backup file; an older backup is replaced only when the new one is complete")
    private Path file = Path.of("");

    @Mixin
    private ParentOptions parent = new ParentOptions();

    @Override
    public Integer call() {
        parent.noteUnused("");
        try {
            RaftHost.backup(directory, file);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return ExitCode.OK;
    }
}
