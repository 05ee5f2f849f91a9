package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.DiskFiles;
import dev.checkedraft.server.Status.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operations of OPERATIONS.md work after first voters have been removed and dropped from the members. */
@Tag("real-time") // nodes with their threads and sockets
class RetiredVotersTest {
    @TempDir
    Path data;

    private Hosts hosts;
    private UnaryOperator<HostBuilder> settings;

    @AfterEach
    void stop() throws IOException {
        hosts.close();
    }

    @Test
    void nodeThatMissedTheRemovalOfAVoterHelpsToElectItsReplacement() throws IOException {
        bootstrap("abcd", builder -> builder.firstVoters(names("abc")));
        close("b");
        assertEquals(Set.of("a", "b", "d"), Retries.changeVoters(hosts, names("d"), names("c")));
        assertEquals("2", Retries.write(hosts.host("d"), "x"));
        assertCountAt("d", "2");
        close("cad");
        hosts.members.remove("c");

        start("bd");
        assertEquals("3", Retries.write(hosts.host("b"), "x"));
        start("a");
        assertCountAt("abd", "3");
        assertEquals(Set.of("a", "b", "d"), hosts.host("b").status().server().voters());
    }

    @Test
    void backupsOfAReplacedDiskUnderLoadAreRestored() throws IOException {
        bootstrap("abcde", builder -> builder.firstVoters(names("a")));
        assertEquals(Set.of("b", "c", "d"), Retries.changeVoters(hosts, names("bcd"), names("a")));
        assertCountAt("bc", "1");
        close("abcde");
        hosts.members.remove("a");
        DiskFiles.delete(data.resolve("d"));
        DiskFiles.delete(data.resolve("e"));
        start("bc");

        AtomicBoolean isWriting = new AtomicBoolean(true);
        AtomicInteger sent = new AtomicInteger(1);
        CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
            while (isWriting.get()) {
                assertEquals(Integer.toString(sent.incrementAndGet()), Retries.write(hosts.host("b"), "x"));
            }
        });
        try {
            launch("ed");
            for (int round = 0; round < 20; round++) {
                Hosts.await(() -> backsUp("d"));
                int count = restoredCount();
                assertTrue(count >= 1 && count <= sent.get(), count + " of " + sent);
            }
        } finally {
            isWriting.set(false);
            load.join();
        }
        Retries.awaitJoined(hosts.host("e"));
        assertCountAt("bcd", sent.toString());
        assertTrue(backsUp("d"));
        assertEquals(sent.get(), restoredCount());
    }

    @Test
    void tracedNodesKeepRunning() throws IOException {
        bootstrap("abcd", builder -> builder.firstVoters(names("abc")).trace(64 << 20));

        assertEquals(Set.of("b", "c", "d"), Retries.changeVoters(hosts, names("d"), names("a")));
        close("a");
        hosts.members.remove("a");
        for (String id : names("bcd")) {
            close(id);
            start(id);
        }
        assertEquals("2", Retries.write(hosts.host("d"), "x"));

        close("c");
        DiskFiles.delete(data.resolve("c"));
        start("c");
        assertEquals("3", Retries.write(hosts.host("c"), "x"));
        close("bcd");
        start("bcd");
        assertCountAt("bcd", "3");
        for (String id : names("bcd")) {
            assertTrue(Files.size(data.resolve(id).resolve("trace-000001.ndjson")) > 0);
        }
    }

    private static List<String> names(String letters) {
        return List.of(letters.split(""));
    }

    /** Starts a new cluster, and writes one command. */
    private void bootstrap(String letters, UnaryOperator<HostBuilder> settings) throws IOException {
        this.settings = settings;
        hosts = new Hosts(data, letters);
        start(letters);
        assertEquals("1", Retries.write(hosts.host("a"), "x"));
    }

    private void launch(String letters) throws IOException {
        for (String id : names(letters)) {
            hosts.start(settings.apply(hosts.builder(id)), new Tally());
        }
    }

    private void start(String letters) throws IOException {
        launch(letters);
        names(letters).forEach(id -> Retries.awaitJoined(hosts.host(id)));
    }

    private void close(String letters) throws IOException {
        for (String id : names(letters)) {
            assertFalse(hosts.host(id).stopped().isDone(), hosts.log::toString);
            hosts.host(id).close();
        }
    }

    private void assertCountAt(String letters, String expected) {
        names(letters).forEach(id -> assertEquals(expected, Retries.readAsLeader(hosts, id, "count"), id));
    }

    /** Returns whether the backup has succeeded. It may fail only until the node has rejoined. */
    private boolean backsUp(String id) {
        boolean wasRejoining = hosts.host(id).status().server().role() == Role.REJOINING;
        try {
            RaftHost.backup(data.resolve(id), data.resolve("backup.db"));
            return true;
        } catch (IOException e) {
            assertTrue(wasRejoining, e::toString);
            return false;
        }
    }

    private int restoredCount() throws IOException {
        Path parent = Files.createTempDirectory(data, "restored");
        RaftHost.restore(data.resolve("backup.db"), parent, names("a"), new Tally());
        try (Hosts restored = new Hosts(parent, "a")) {
            return Integer.parseInt(restored.startAll(new Tally()).read("count").join());
        }
    }
}
