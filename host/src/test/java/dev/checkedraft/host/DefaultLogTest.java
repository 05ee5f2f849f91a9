package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import java.util.logging.LogManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The default log in a shutdown hook, where {@code java.util.logging} has removed its handlers. */
class DefaultLogTest {
    @Test
    void writesToStandardErrorDuringShutdown(@TempDir Path directory) throws IOException {
        try (NodeJvm jvm = NodeJvm.of(directory, "", DefaultLogTest.class.getName())) {
            assertEquals("WARNING: a: stopping", jvm.readLine());
        }
    }

    public static void main(String[] arguments) {
        System.setErr(System.out);
        Consumer<String> log = RaftHost.builder("a", Map.of("a", "127.0.0.1:1"), Path.of("a"))
                .options()
                .log();
        LogManager.getLogManager().reset();
        log.accept("running");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> log.accept("stopping")));
    }
}
