package dev.checkedraft.cluster;

import dev.checkedraft.cli.Main;
import dev.checkedraft.concurrent.Daemons;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A node that runs in a child process, and stops when this process ends. */
public final class NodeProcess {
    /** The default maximum heap of a node, in megabytes. */
    static final int DEFAULT_HEAP_MB = 512;

    private final Process process;
    private final Thread reader;

    private NodeProcess(Process process, Consumer<String> lines) {
        this.process = process;
        reader = Daemons.start("node output", () -> read(process, lines));
    }

    /**
     * Starts a JVM.
     *
     * @param main the class to run
     * @param lines receives each line that the process prints
     * @param jvm more options for the JVM
     */
    public static NodeProcess start(String main, List<String> arguments, Consumer<String> lines, String... jvm)
            throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + DEFAULT_HEAP_MB + "m",
                // The default initial heap is a fraction of the machine's memory, which the node would fill before its
                // first garbage collection.
                "-Xms32m",
                "-XX:+UseSerialGC",
                // The optimizing compiler would allow faster writes with many clients, but take more memory.
                "-XX:TieredStopAtLevel=1",
                // Otherwise, an OutOfMemoryError would end only the thread that threw it.
                "-XX:+ExitOnOutOfMemoryError",
                // SQLite has native code: without this option, the JVM prints a warning.
                "--enable-native-access=ALL-UNNAMED",
                "-Dstdout.encoding=UTF-8",
                "-Dstderr.encoding=UTF-8",
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(jvm));
        command.add(main);
        command.addAll(arguments);
        return new NodeProcess(
                new ProcessBuilder(command).redirectErrorStream(true).start(), lines);
    }

    /** Starts {@code raft node} with these arguments and more options for its JVM. */
    public static NodeProcess node(List<String> arguments, Consumer<String> lines, String... jvm) throws IOException {
        List<String> all = new ArrayList<>(List.of("node", "--with-parent"));
        all.addAll(arguments);
        return start(Main.class.getName(), all, lines, jvm);
    }

    private static void read(Process process, Consumer<String> lines) {
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            out.lines().forEach(lines);
        } catch (IOException | UncheckedIOException e) {
            // The process has ended.
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public long pid() {
        return process.pid();
    }

    /** Kills the process, as {@code kill -9} does. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
        reader.join();
    }

    /** Asks the process to stop, and waits for its end. Returns the exit code. */
    public int stop() throws InterruptedException {
        process.destroy();
        if (!process.waitFor(20, TimeUnit.SECONDS)) {
            process.destroyForcibly();
        }
        return await();
    }

    /** Waits for the process to end. Returns the exit code. */
    public int await() throws InterruptedException {
        int exit = process.waitFor();
        reader.join();
        return exit;
    }

    /** Sends the process a signal, such as STOP or CONT. */
    public void signal(String name) throws IOException, InterruptedException {
        new ProcessBuilder("kill", "-" + name, String.valueOf(process.pid()))
                .start()
                .waitFor();
    }
}
