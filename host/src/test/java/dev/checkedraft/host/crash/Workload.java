package dev.checkedraft.host.crash;

import java.io.IOException;

/**
 * Something that a node does, in which faults are injected.
 *
 * @param setup leaves the files with which it begins
 * @param body throws an IOException if the node or an operation on it fails, and leaves no node running
 * @param restart starts the node again, and lets it write
 */
public record Workload(String name, Step setup, Step body, Step restart) {
    /** The directory of the node under test. */
    public static final String NODE = "/data/a";

    @FunctionalInterface
    public interface Step {
        void run(Recording recording) throws IOException;
    }
}
