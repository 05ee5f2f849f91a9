package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The counter on the module's page, taken from there. */
class PageExampleTest {
    @TempDir
    Path directory;

    private void compile() throws IOException {
        String page = Files.readString(Path.of("README.md"));
        int start = page.indexOf("```java") + "```java".length();
        String source = page.substring(start, page.indexOf("```", start));
        Path file = directory.resolve("Counter.java");
        Files.writeString(file, Pattern.compile("720[123]").matcher(source).replaceAll(port -> "" + Hosts.freePort()));
        String[] arguments = {"-proc:none", "-cp", System.getProperty("java.class.path"), file.toString()};
        assertEquals(0, ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments));
    }

    @Test
    void compiles() throws IOException {
        compile();
    }

    @Test
    @Tag("real-time") // nodes in processes
    void countsEachAnsweredNumberOnceAcrossKills() throws IOException {
        compile();
        Map<String, NodeJvm> nodes = new TreeMap<>();
        try {
            long count = 0;
            for (String killed : List.of("abc", "a", "b", "c", "abc")) {
                for (String id : List.of(killed.split(""))) {
                    Optional.ofNullable(nodes.remove(id)).ifPresent(NodeJvm::close);
                }
                for (String id : List.of(killed.split(""))) {
                    nodes.put(id, NodeJvm.of(directory, "", "Counter.java", id));
                }
                for (NodeJvm node : nodes.values()) {
                    assertEquals("" + count, decided(node, "?"));
                    assertEquals("" + (count + 5), decided(node, "5"));
                    count += 5;
                }
            }
            assertTrue(nodes.get("a").ask("five").endsWith("INVALID: expected a number"));
        } finally {
            nodes.values().forEach(NodeJvm::close);
        }
    }

    private static String decided(NodeJvm node, String line) throws IOException {
        String reply = node.ask(line);
        for (int tries = 1; reply.contains("BUSY") && tries < 10; tries++) {
            reply = node.ask(line);
        }
        return reply;
    }
}
