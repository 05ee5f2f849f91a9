package dev.checkedraft.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The example on the module's page. */
class ExampleTest {
    @Test
    void printsTheCounter() {
        PrintStream out = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            Counters.main(new String[0]);
        } finally {
            System.setOut(out);
        }
        assertEquals("50", printed.toString(StandardCharsets.UTF_8).strip());
        assertEquals(20, Counters.UP.get("c").server.status().snapshotIndex());
    }

    @Test
    void pageShowsTheCodeThatRuns() throws IOException {
        String source = Files.readString(Path.of("src/test/java/dev/checkedraft/embedded/Counters.java"));
        String shown = "```java\n" + source.substring(source.indexOf("/** Three servers")) + "```";
        assertTrue(Files.readString(Path.of("README.md")).contains(shown), shown);
    }
}
