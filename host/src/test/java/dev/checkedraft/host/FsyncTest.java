package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real fsyncs of a host with default settings, as the JVM's flight recorder reports them. */
class FsyncTest {
    @TempDir
    Path data;

    @Test
    void fsyncsEachWriteOnTheDiskThreadAndEachStartBackupAndRestore() throws IOException {
        Path backup = Files.createDirectory(data.resolve("backups")).resolve("backup.db");
        Path record = data.resolve("forces.jfr");
        try (Hosts hosts = new Hosts(data, "a");
                Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withThreshold(Duration.ZERO);
            recording.start();
            RaftHost host = hosts.startAll(new Tally());
            for (int k = 0; k < 20; k++) {
                host.write("x").join();
            }
            RaftHost.backup(data.resolve("a"), backup);
            RaftHost.restore(backup, data.resolve("restored"), List.of("x"), new Tally());
            recording.stop();
            recording.dump(record);
        }
        List<String> syncs = RecordingFile.readAllEvents(record).stream()
                .map(event -> event.getThread().getJavaName() + ": " + event.getString("path"))
                .toList();
        assertTrue(Collections.frequency(syncs, "disk of a: " + data.resolve("a/raft.db-wal")) >= 20, syncs::toString);
        for (String path : List.of(
                "/a", "/a/raft.db-saves", "/backups/.*new", "/backups", "/restored/.*/raft.db-wal", "/restored")) {
            assertTrue(syncs.stream().anyMatch(sync -> sync.matches(".*" + path)), path + " is not among " + syncs);
        }
    }
}
