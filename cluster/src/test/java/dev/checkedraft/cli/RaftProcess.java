package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** The raft command in another JVM, for commands that run until they get a signal. Closing it kills its children too. */
record RaftProcess(Process process, Path log) implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    static List<String> command(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(arguments);
        return command;
    }

    /** @param line the arguments, separated by blanks */
    static RaftProcess start(Path directory, String line, Map<String, String> environment) throws IOException {
        Path log = Files.createTempFile(directory, "raft", ".log");
        ProcessBuilder builder = new ProcessBuilder(command(List.of(line.split(" ", -1))))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        return new RaftProcess(builder.start(), log);
    }

    static RaftProcess start(Path directory, String line) throws IOException {
        return start(directory, line, Map.of());
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    /** Waits until a condition holds, while the command runs. */
    void await(Callable<Boolean> condition) throws Exception {
        long start = System.nanoTime();
        while (!condition.call()) {
            assertFalse(
                    process.waitFor(100, TimeUnit.MILLISECONDS) || System.nanoTime() - start > PATIENCE.toNanos(),
                    output());
        }
    }

    void awaitText(String text) throws Exception {
        await(() -> output().contains(text));
    }

    void assertEnds(int exit, String text) throws IOException, InterruptedException {
        assertEquals(exit, process.waitFor(), output());
        assertTrue(output().contains(text), output());
    }

    /** Sends SIGTERM, which the JVM handles like Ctrl-C. */
    void assertStops(int exit, String text) throws IOException, InterruptedException {
        process.toHandle().destroy();
        assertEnds(exit, text);
    }

    @Override
    public void close() {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
