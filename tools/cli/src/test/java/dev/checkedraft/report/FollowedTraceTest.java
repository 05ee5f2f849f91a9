package dev.checkedraft.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.trace.TraceSource;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the cases of a followed trace that the server of {@link DeliveryTest} does not produce. */
class FollowedTraceTest {
    private static final String EVENT = "{\"event\":\"Restart\"}\n";

    @TempDir
    private Path folder;

    private FollowedTrace trace;

    private interface Change {
        void make() throws IOException;
    }

    @AfterEach
    void close() throws IOException {
        trace.close();
    }

    /** Reads a trace with all its parts. Makes the next change whenever the reader waits, and then stops the trace. */
    private String follow(Path file, Change... changes) throws IOException {
        Iterator<Change> next = List.of(changes).iterator();
        trace = new FollowedTrace(file, () -> {
            try {
                (next.hasNext() ? next.next() : (Change) trace::stop).make();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return readAll();
    }

    private String readAll() throws IOException {
        StringBuilder text = new StringBuilder();
        InputStream first = trace.open();
        assertNotNull(first);
        for (var part = new TraceSource.Part(trace.name(), first); part != null; part = trace.partAfter(part.name())) {
            text.append(new String(part.bytes().readAllBytes(), StandardCharsets.UTF_8));
        }
        return text.toString();
    }

    private static void append(Path file, String text) throws IOException {
        Files.writeString(file, text, StandardOpenOption.APPEND);
    }

    private void rotate(Path file, String renamed, String text) throws IOException {
        Files.move(file, folder.resolve(renamed));
        Files.writeString(file, text);
    }

    private void assertGap(String reason) {
        assertTrue(String.valueOf(trace.gap()).contains(reason), String.valueOf(trace.gap()));
    }

    @Test
    void rereadsRotatedFilesThatWereDeleted() throws IOException {
        Path file = Files.writeString(folder.resolve("t"), "a");
        assertEquals("ab", follow(file, () -> rotate(file, "t.1", "b"), () -> Files.delete(folder.resolve("t.1"))));
        append(file, "after the stop");
        assertEquals("ab", readAll());
        assertNull(trace.gap());
    }

    @Test
    void keepsOnlyALimitedNumberOfRotatedFilesOpen() throws IOException {
        Path file = Files.writeString(folder.resolve("t"), "a");
        String read = follow(file, () -> {
            for (int k = 0; k < 40; k++) {
                rotate(file, "t." + k, "a");
                trace.poll();
            }
        });
        assertEquals("a".repeat(41), read);
        assertNull(trace.gap());
        assertNull(trace.open());
    }

    @Test
    void growingNeighborIsNoMissedFile() throws IOException {
        Path neighbor = Files.writeString(folder.resolve("t-2"), EVENT);
        Path file = Files.writeString(folder.resolve("t"), "a");
        assertEquals("ab", follow(file, () -> append(neighbor, EVENT), () -> rotate(file, "t.1", "b")));
        assertNull(trace.gap());
    }

    @Test
    void reportsLinesThatASecondWriterAddsToARenamedFile() throws IOException {
        Path file = Files.writeString(folder.resolve("t"), "a");
        follow(file, () -> rotate(file, "t.1", "b"), () -> append(folder.resolve("t.1"), "late"));
        assertGap("grew after its successor had begun");
    }

    @Test
    void reportsLinesThatAreAddedToAFinishedPart() throws IOException {
        Path first = Files.writeString(folder.resolve("trace-000001.ndjson"), EVENT);
        Files.writeString(folder.resolve("trace-000002.ndjson"), EVENT);
        follow(first, () -> append(first, EVENT));
        assertGap("grew after the next had begun");
    }

    @Test
    void noticesATruncationAfterTheFileHasGrownAgain() throws IOException {
        Path file = Files.writeString(folder.resolve("t"), "header\n" + "same\n".repeat(500));
        follow(file, () -> Files.writeString(file, "other!\n" + "same\n".repeat(600)));
        assertGap("was truncated");
    }

    @Test
    void noticesATruncationOfARotatedFile() throws IOException {
        Path file = Files.writeString(folder.resolve("t"), "a");
        follow(file, () -> rotate(file, "t.1", "b"), () -> Files.writeString(file, "cd"));
        assertGap("was truncated");
    }

    private void shred(String name) throws IOException {
        Files.write(folder.resolve(name), new byte[4096], StandardOpenOption.WRITE);
    }

    @Test
    void reportsAFileThatWasShreddedWhileTheServerStillWroteToIt() throws IOException {
        Path file = Files.writeString(folder.resolve("t"), "a");
        follow(file, () -> rotate(file, "t.1", ""), () -> {
            append(folder.resolve("t.1"), "lost");
            shred("t.1");
        });
        assertGap("truncated or overwritten");
    }

    @Test
    void reportsAFileThatWasShreddedBeforeItsEndWasSeen() throws IOException {
        Path file = Files.writeString(folder.resolve("t"), "a");
        follow(file, () -> {
            append(file, "lost");
            rotate(file, "t.1", "b");
            shred("t.1");
        });
        assertGap("truncated or overwritten");
    }

    @Test
    void readsOnAfterAShreddedFile() throws IOException {
        Path file = Files.writeString(folder.resolve("t"), "a");
        assertEquals("ab", follow(file, () -> rotate(file, "t.1", ""), () -> shred("t.1"), () -> append(file, "b")));
        assertGap("truncated or overwritten");
    }

    @Test
    void reportsAFileThatCameAndWentBetweenTwoPolls() throws IOException {
        Path file = Files.writeString(folder.resolve("t"), EVENT);
        follow(file, () -> {
            rotate(file, "t.1", EVENT);
            rotate(file, "t.2", EVENT);
        });
        assertGap("t.2 was rotated away");
    }

    @Test
    void readsEachLineOnceIfARestartedNodeRewritesItsLast() throws IOException {
        Files.createFile(folder.resolve("trace-waiting"));
        Path part = Files.writeString(folder.resolve("trace-000002.ndjson"), "a\nb\ntorn");
        assertEquals("a\nb\nc\n", follow(part, () -> Files.writeString(part, "a\n"), () -> append(part, "b\nc\n")));
        assertNull(trace.gap());
    }

    @Test
    void reportsANodesPartThatWasReplaced() throws IOException {
        Files.createFile(folder.resolve("trace-waiting"));
        Path part = Files.writeString(folder.resolve("trace-000001.ndjson"), "a\n");
        follow(part, () -> rotate(part, "old", "a\nb\n"));
        assertGap("was replaced");
    }
}
