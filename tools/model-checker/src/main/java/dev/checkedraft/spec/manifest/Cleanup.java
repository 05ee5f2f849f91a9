package dev.checkedraft.spec.manifest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Cleans up when this JVM ends: kills processes, then deletes the temporary directories they use. */
public final class Cleanup {
    private static final int SECONDS_TO_DIE = 5;
    private static final Set<Process> PROCESSES = ConcurrentHashMap.newKeySet();
    private static final Set<Path> DIRECTORIES = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(Cleanup::atExit, "cleanup"));
    }

    private Cleanup() {}

    /** Creates a directory that is deleted at the latest when this JVM ends. */
    public static Path temporaryDirectory(String name) throws IOException {
        Path directory = Files.createTempDirectory("checked-raft-" + name + "-");
        DIRECTORIES.add(directory);
        return directory;
    }

    /** Registers a process to be killed when this JVM ends. */
    public static void watch(Process process) {
        PROCESSES.add(process);
    }

    /** Kills a process and waits a limited time for it to end. */
    public static void end(Process process) {
        process.destroyForcibly();
        try {
            process.waitFor(SECONDS_TO_DIE, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        PROCESSES.remove(process);
    }

    /** Deletes a directory recursively, as far as possible. */
    public static void delete(Path directory) {
        DIRECTORIES.remove(directory);
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        } catch (IOException | UncheckedIOException e) {
            // The rest remains in the system's temporary directory, which is acceptable.
        }
    }

    private static void atExit() {
        PROCESSES.forEach(Process::destroyForcibly);
        List.copyOf(PROCESSES).forEach(Cleanup::end);
        List.copyOf(DIRECTORIES).forEach(Cleanup::delete);
    }
}
