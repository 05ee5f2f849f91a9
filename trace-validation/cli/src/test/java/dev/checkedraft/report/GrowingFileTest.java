package dev.checkedraft.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrowingFileTest {
    @TempDir
    private Path folder;

    @Test
    void readsEveryFileThatWasRotatedDuringABacklog() throws IOException {
        Path path = Files.writeString(folder.resolve("t"), "a");
        try (GrowingFile file = new GrowingFile(path, () -> true)) {
            for (String text : List.of("b", "c")) {
                Files.move(path, folder.resolve("before-" + text));
                Files.writeString(path, text);
                file.poll();
            }
            file.end(Long.MAX_VALUE);
            Files.writeString(path, "after the end", StandardOpenOption.APPEND);
            assertEquals("abc", new String(file.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @Test
    void reportsABacklogThatWasEmptied() throws IOException {
        Path path = Files.writeString(folder.resolve("trace-000001.ndjson"), "abc");
        try (GrowingFile file = new GrowingFile(path, () -> true)) {
            assertEquals('a', file.read());
            Files.writeString(path, "");
            assertThrows(LiveFiles.Unread.class, file::read);
        }
    }

    @Test
    void readsEachLineOnceIfARestartedNodeRewritesItsLast() throws IOException {
        Files.createFile(folder.resolve("trace-waiting"));
        Path path = Files.writeString(folder.resolve("trace-000002.ndjson"), "a\nb\ntorn");
        try (GrowingFile file = new GrowingFile(path, () -> true)) {
            assertEquals("a\nb\n", new String(file.readAllBytes(), StandardCharsets.UTF_8));
            Files.writeString(path, "a\n");
            file.poll();
            Files.writeString(path, "b\nc\n", StandardOpenOption.APPEND);
            assertEquals("c\n", new String(file.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @Test
    void noticesATruncationAfterTheFileHasGrownAgain() throws IOException {
        Path path = Files.writeString(folder.resolve("t"), "ab");
        try (GrowingFile file = new GrowingFile(path, () -> true)) {
            assertEquals("ab", new String(file.readAllBytes(), StandardCharsets.UTF_8));
            assertFalse(file.wasTruncated());
            Files.writeString(path, "cde");
            assertEquals("cde", new String(file.readAllBytes(), StandardCharsets.UTF_8));
            assertTrue(file.wasTruncated());
        }
    }
}
