package dev.checkedraft.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.server.Output;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Save;
import dev.checkedraft.server.ServerBuilder;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example of records in files, with a sole voter. No test can show that it syncs. */
class RecordFilesTest {
    private static final long ONE_FILE = 1 << 20;

    private final ServerBuilder builder = RaftServer.builder("a", List.of("a")).tailBytes(0);

    @TempDir
    Path directory;

    /** Starts the server, makes these writes, and returns the index at which its log ends. */
    private long run(long fileBytes, int writes, boolean compacts) throws IOException {
        List<byte[]> records = new ArrayList<>();
        try (RecordFiles files = RecordFiles.open(directory, fileBytes, records)) {
            if (records.isEmpty()) {
                files.write(builder.create());
                records.add(builder.create().encode());
            }
            RaftServer server = builder.open(Save.sum(records), 0);
            server.campaign();
            for (int k = 0; k < writes; k++) {
                server.propose(new byte[] {1});
                Output output = server.takeOutput();
                files.write(output.save());
                server.saved(output.save());
                if (compacts) {
                    server.compact(output.appliedIndex(), "at " + output.appliedIndex());
                }
            }
            return server.status().lastIndex();
        }
    }

    private List<byte[]> read() throws IOException {
        List<byte[]> records = new ArrayList<>();
        RecordFiles.open(directory, ONE_FILE, records).close();
        return records;
    }

    /** Like Windows, a zip file system has no POSIX attributes, and does not open directories. */
    @Test
    void startsWhereADirectoryCannotBeOpened() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
            directory = Files.createDirectory(zip.getPath("/data"));
            run(ONE_FILE, 1, false);
            assertEquals(2, read().size());
        }
    }

    @Test
    void compactionFreesWholeFiles() throws IOException {
        assertEquals(31, run(200, 30, true));
        assertEquals(62, run(200, 30, true));
        try (Stream<Path> files = Files.list(directory)) {
            assertTrue(files.count() <= 2);
        }
        assertEquals(62, Save.sum(read()).lastIndex());
    }

    @Test
    void tornRecordIsCutOffAndWritingGoesOn() throws IOException {
        run(ONE_FILE, 2, false);
        Path file = directory.resolve("1.records");
        byte[] whole = Files.readAllBytes(file);
        int lastBegins = whole.length - read().get(2).length - 12;
        for (int cut = lastBegins; cut < whole.length; cut += 3) {
            // A power cut may leave the file short, or with zeros in place of the end.
            for (int length : new int[] {cut, whole.length}) {
                Files.write(file, Arrays.copyOf(Arrays.copyOf(whole, cut), length));
                assertEquals(2, read().size());
            }
        }
        assertEquals(4, run(ONE_FILE, 1, false));
        assertEquals(4, Save.sum(read()).lastIndex());
    }

    @Test
    void damageBeforeLastRecordIsNeverCutOff() throws IOException {
        run(ONE_FILE, 2, false);
        Path file = directory.resolve("1.records");
        byte[] whole = Files.readAllBytes(file);
        int lastBegins = whole.length - read().get(2).length - 12;
        for (int at = 0; at < lastBegins; at++) {
            byte[] flipped = whole.clone();
            flipped[at] ^= 0x10;
            Files.write(file, flipped);
            assertThrows(IOException.class, this::read);
            assertEquals(whole.length, Files.size(file));
        }
    }

    @Test
    void earlierFileMayNotEndInTornRecord() throws IOException {
        run(1, 2, false);
        Path first = directory.resolve("2.records");
        Files.write(first, Arrays.copyOf(Files.readAllBytes(first), 20));
        assertThrows(IOException.class, this::read);
    }
}
