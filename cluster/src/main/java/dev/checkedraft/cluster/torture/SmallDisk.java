package dev.checkedraft.cluster.torture;

import dev.checkedraft.cluster.NodeProcess;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A file system in memory that can be filled up. Mounting it requires root on Linux. */
final class SmallDisk implements Closeable {
    private static final String SIZE = "1g";

    /** The free space left when the file system is shrunk, since the node may write in the meantime. */
    private static final long MARGIN = 64 << 20;

    /** The file that takes the rest of the space. */
    private static final String FILLER = "filler";

    private final Path directory;
    private final Thread shutdownHook;

    /** Thrown if no file system can be mounted here. */
    static final class NotMounted extends IOException {
        private static final long serialVersionUID = 1;

        NotMounted(String message) {
            super(message);
        }
    }

    private SmallDisk(Path directory, Thread shutdownHook) {
        this.directory = directory;
        this.shutdownHook = shutdownHook;
    }

    /** Mounts a file system on an empty directory. */
    static SmallDisk mount(Path directory) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        try {
            run("mount", "-t", "tmpfs", "-o", "size=" + SIZE, "raft-torture", directory.toString());
        } catch (IOException e) {
            throw new NotMounted(
                    "disks cannot be filled up, because no file system can be mounted here: " + e.getMessage());
        }
        Thread shutdownHook = new Thread(() -> unmount(directory));
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        return new SmallDisk(directory, shutdownHook);
    }

    /** Runs a command. If it fails, the exception has its output. */
    static void run(String... command) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(List.of(command)).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(output.strip().replaceAll("\\s+", " "));
        }
    }

    boolean isAt(Path other) {
        return directory.equals(other);
    }

    /** Fills the file system, or frees its space again. */
    void setFull(boolean isFull) throws IOException, InterruptedException {
        Path filler = directory.resolve(FILLER);
        if (!isFull) {
            Files.delete(filler);
            run("mount", "-o", "remount,size=" + SIZE, directory.toString());
            return;
        }
        FileStore store = Files.getFileStore(directory);
        long used = store.getTotalSpace() - store.getUnallocatedSpace();
        // Shrink the file system first, so that the filler need not be large.
        run("mount", "-o", "remount,size=" + (used + MARGIN), directory.toString());
        try (OutputStream out = Files.newOutputStream(filler)) {
            byte[] zeros = new byte[4096];
            for (long written = 0; written <= 2 * MARGIN; written += zeros.length) {
                out.write(zeros);
            }
        } catch (IOException e) {
            return; // The file system is full.
        }
        throw new IOException(directory + ": cannot be filled up");
    }

    /**
     * Simulates a full disk where no file system can be mounted: the process can no longer write to any file beyond its
     * first 4 KB.
     */
    static void limitFiles(NodeProcess process) throws IOException, InterruptedException {
        run("prlimit", "--pid", String.valueOf(process.pid()), "--fsize=4096:unlimited");
    }

    private static void unmount(Path directory) {
        try {
            run("umount", "-l", directory.toString());
        } catch (IOException e) {
            System.err.println("raft: " + directory + " is still mounted: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Unmounts the file system, and keeps its files in the plain directory that was its mount point. */
    @Override
    public void close() throws IOException {
        Path kept = Files.createDirectory(directory.resolveSibling(directory.getFileName() + ".kept"));
        try (var files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.copy(file, kept.resolve(directory.relativize(file)));
            }
        }
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        unmount(directory);
        Files.delete(directory);
        Files.move(kept, directory);
    }
}
