package dev.checkedraft.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import dev.checkedraft.host.disk.NodeTrace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TracePartsTest {
    @TempDir
    Path temporary;

    /** A node that was killed while it wrote a line overwrites it after its restart. */
    @Test
    void doesNotReadIncompleteLine() throws IOException {
        Path directory = Files.createDirectory(temporary.resolve("n1"));
        Path first = directory.resolve(NodeTrace.file(1));
        Files.writeString(first, "one\nhal");
        boolean[] complete = {false};
        try (TraceParts parts = new TraceParts(directory, () -> complete[0], gap -> fail(gap), () -> {})) {
            byte[] buffer = new byte[100];
            int count = parts.read(buffer, 0, buffer.length);
            assertEquals("one\n", new String(buffer, 0, count, StandardCharsets.UTF_8));
            Files.writeString(first, "one\ntwo\n");
            Files.writeString(directory.resolve(NodeTrace.file(2)), "three\n");
            Path newDisk = Files.createDirectory(TraceParts.newDisk(directory));
            Files.writeString(newDisk.resolve(NodeTrace.file(1)), "header\nfour\n");
            complete[0] = true;
            assertEquals("two\nthree\nfour\n", new String(parts.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
