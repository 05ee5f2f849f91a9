package dev.checkedraft.host.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The marker file that a node leaves when it stops because its data contradicts the cluster's. That data passes all
 * checksums, so without the marker it could be served after a restart, or backed up, as if it were good.
 */
public final class DistrustMark {
    private DistrustMark() {}

    static Path in(Path directory) {
        return directory.resolve("distrusted");
    }

    public static void write(Path directory, String reason) throws IOException {
        Files.writeString(in(directory), reason + "\n");
        DiskFiles.sync(directory);
    }

    /** @param advice what to do instead, unless the node's data is right */
    static void checkAbsent(Path directory, String advice) throws StoreException {
        if (Files.exists(in(directory))) {
            throw new StoreException(directory + ": has contradicted the data of its cluster: " + advice
                    + ", or delete " + in(directory) + " if this node is right or has been repaired");
        }
    }
}
