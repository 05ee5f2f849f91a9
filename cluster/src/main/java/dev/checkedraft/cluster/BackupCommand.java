package dev.checkedraft.cluster;

import dev.checkedraft.host.RaftHost;
import dev.checkedraft.report.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code raft cluster backup}: copies a node's data into one file. */
@Command(
        name = "backup",
        description = {
            "Copy the data of a node into one file, while the node runs or not.",
            "The leader's copy has all writes that were acknowledged before; that of a follower may lack the last ones.",
            "Exit codes: 0 done, 2 DIR or FILE cannot be used."
        },
        mixinStandardHelpOptions = true)
final class BackupCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "DIR", description = "the directory of one node")
    private Path directory = Path.of("");

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "the backup; an earlier one is replaced once this is whole")
    private Path file = Path.of("");

    @Override
    public Integer call() {
        try {
            RaftHost.backup(directory, file);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return ExitCode.OK;
    }
}
