package dev.checkedraft.host.crash;

import java.io.IOException;
import java.nio.file.Path;

/** What a node has told a client or a peer is durable. It replaces the earlier promises about its path. */
public non-sealed interface Promise extends Event {
    /** The directory or backup file, such as {@code /data/a}, under the root of the recording. */
    String path();

    /**
     * Starts a node on a copy of that path, and asserts that it keeps the promise.
     *
     * @throws IOException if it refuses to start
     */
    void check(Path copy) throws IOException;
}
