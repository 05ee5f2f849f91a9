package dev.checkedraft.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.cluster.server.Member;
import dev.checkedraft.cluster.server.Node;
import dev.checkedraft.cluster.server.TestNodes;
import dev.checkedraft.report.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the error messages of {@code raft kv}. */
class KvCommandTest {
    @TempDir
    Path directory;

    private static String errorOutput(int exit, String... arguments) {
        PrintStream before = System.err;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setErr(new PrintStream(output, true, StandardCharsets.UTF_8));
        try {
            CommandLine command = new CommandLine(new KvCommand());
            command.setExecutionExceptionHandler((e, line, parsed) -> {
                System.err.println(e.getMessage());
                return ExitCode.USAGE;
            });
            assertEquals(exit, command.execute(arguments));
        } finally {
            System.setErr(before);
        }
        return output.toString(StandardCharsets.UTF_8).strip();
    }

    /** Keeps a request that should have been refused away from a cluster that runs on the default ports. */
    private static String unusedNode() {
        return "--nodes=127.0.0.1:" + FreePorts.members(1).get(0).httpPort();
    }

    @Test
    void explainsWriteWithoutEffect() throws IOException {
        Member alone = FreePorts.members(1).get(0);
        Node.Options options = TestNodes.options("n1", "c", List.of(alone), directory, 0, null);
        try (Node node = TestNodes.start(options, line -> {})) {
            String at = "--nodes=127.0.0.1:" + alone.httpPort();
            assertEquals("", errorOutput(ExitCode.OK, "put", "a", "1", at, "--timeout=60"));
            assertEquals("raft: b: no such key", errorOutput(ExitCode.FAILED, "delete", "b", at));
            assertEquals(
                    "raft: a: has another value than expected; nothing was changed",
                    errorOutput(ExitCode.FAILED, "cas", "a", "2", at));
            assertEquals("n1", node.status().server().id());
        }
    }

    @Test
    void refusesNodeWithoutPort() {
        for (String node : new String[] {"127.0.0.1", "localhost/", "::1"}) {
            String output = errorOutput(ExitCode.USAGE, "get", "a", unusedNode() + ", " + node, "--timeout=0");
            assertEquals("--nodes: expected HOST:PORT, found " + node, output);
        }
    }

    /** Java replaces bytes that the locale's encoding lacks by this character, which would then be stored. */
    @Test
    void refusesTextThatLocaleCannotDecode() {
        String output = errorOutput(ExitCode.USAGE, "put", "schl\uFFFD\uFFFDssel", "1", unusedNode(), "--timeout=0");
        assertEquals(true, output.contains("expected text in the encoding of this locale"), output);
    }
}
