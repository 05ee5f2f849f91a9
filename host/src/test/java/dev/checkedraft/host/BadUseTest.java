package dev.checkedraft.host;

import static dev.checkedraft.host.Hosts.reason;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bad use gets a clear error, and loses nothing. */
class BadUseTest {
    @TempDir
    Path data;

    private static void assertSays(String part, Throwable thrown) {
        assertTrue(String.valueOf(thrown.getMessage()).contains(part), thrown.toString());
    }

    private static Throwable causeOf(CompletableFuture<?> future) {
        return assertThrows(
                        CompletionException.class,
                        () -> future.orTimeout(1, TimeUnit.MINUTES).join())
                .getCause();
    }

    @Test
    void secondStartIsRefusedAndLeavesTheLock() throws Exception {
        try (Hosts hosts = new Hosts(data, "a")) {
            RaftHost first = hosts.startAll(new Tally());
            HostBuilder second = hosts.builder("a").listenOn("127.0.0.1:" + Hosts.freePort());
            assertSays("in use by another node", assertThrows(IOException.class, () -> second.start(new Tally())));
            Path database = data.resolve("a/raft.db");
            assertThrows(
                    IOException.class,
                    () -> RaftHost.restore(database, data.resolve("new"), List.of("a"), new Tally()));
            RaftHost.backup(data.resolve("a"), data.resolve("backup.db"));
            try (NodeJvm other = NodeJvm.of(data, "", TallyNode.class.getName(), "a")) {
                assertTrue(other.readLine().contains("in use by another node"));
            }
            assertEquals("1", first.write("x").join());
        }
    }

    /** If its temporary directory is missing, the node unpacks SQLite's library in its own directory. */
    @ParameterizedTest
    @ValueSource(strings = {"-Djava.io.tmpdir=.", "-Dorg.sqlite.tmpdir=.", "-Dorg.sqlite.tmpdir=missing"})
    void killedNodeLeavesNoNativeLibrary(String option) throws Exception {
        try (NodeJvm node = NodeJvm.of(data, "", option, TallyNode.class.getName(), "a")) {
            assertEquals("1", node.readLine());
        }
        try (Stream<Path> files = Files.walk(data)) {
            assertEquals(
                    List.of(),
                    files.filter(file -> file.toString().contains("sqlite")).toList());
        }
    }

    @Test
    void takenPortLeavesTheDirectoryFree() throws Exception {
        try (Hosts hosts = new Hosts(data, "a");
                ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            HostBuilder builder = hosts.builder("a").listenOn("127.0.0.1:" + taken.getLocalPort());
            assertSays("cannot listen", assertThrows(IOException.class, () -> builder.start(new Tally())));
            assertEquals("1", hosts.startAll(new Tally()).write("x").join());
        }
    }

    @Test
    @Tag("real-time") // depends on timeouts, or starts a JVM
    void fullDiskStopsTheNodeAndKeepsWhatWasDone() throws Exception {
        // The limit on the size of files is in blocks of 512 bytes, and has room for SQLite's library.
        String done = "0";
        try (NodeJvm node = NodeJvm.of(data, "ulimit -f 6000; ", TallyNode.class.getName(), "a")) {
            String line = node.readLine();
            for (; line.matches("[0-9]+"); line = node.readLine()) {
                done = line;
            }
            assertTrue(line.contains("UNKNOWN"), line);
            assertTrue(node.readLine().contains("cannot write"));
        }
        try (Hosts hosts = new Hosts(data, "a")) {
            long more = Long.parseLong(hosts.startAll(new Tally()).read("count").join()) - Long.parseLong(done);
            assertTrue(
                    !done.equals("0") && (more == 0 || more == 1),
                    done + " were done, and " + more + " more are there");
        }
    }

    @Test
    void applyThatThrowsStopsTheNodeUntilItIsMended() throws Exception {
        try (Hosts hosts = new Hosts(data, "a")) {
            RaftHost host = hosts.startAll(new Tally() {
                @Override
                void also(String command, Table table) {
                    Integer.parseInt(command);
                }
            });
            host.write("1").join();
            assertEquals(Reason.UNKNOWN, reason(host.write("one")));
            assertSays("the state machine has failed at entry 4", causeOf(host.stopped()));
            assertFalse(host.status().isLeader());
            assertEquals("2", hosts.startAll(new Tally()).read("count").join());
        }
    }

    @Test
    @Tag("real-time") // depends on timeouts, or starts a JVM
    void hungApplyEndsItsRequestsAndItsClaimToLead() throws Exception {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        AtomicReference<String> hanging = new AtomicReference<>("");
        try (Hosts hosts = new Hosts(data, "abc")) {
            RaftHost leader = hosts.startAll(new Tally() {
                @Override
                void also(String command, Table table) {
                    if (Thread.currentThread().getName().startsWith(hanging.get())) {
                        released.join();
                    }
                }
            });
            hanging.set("raft " + leader.status().server().id());
            assertEquals(Reason.UNKNOWN, reason(leader.write("x")));
            assertFalse(leader.status().isLeader());
            assertEquals(Reason.BUSY, reason(leader.write("x")));
            assertEquals("2", hosts.leader().write("x").join());
            assertSays("hangs", assertThrows(IOException.class, leader::close));
            released.complete(true);
        }
    }

    @Test
    @Tag("real-time") // depends on timeouts, or starts a JVM
    void floodIsRefusedAndEachWriteThatIsDoneCounts() throws Exception {
        try (Hosts hosts = new Hosts(data, "abc")) {
            hosts.startAll(new Tally());
            RaftHost follower = hosts.follower();
            List<Reason> reasons = Stream.generate(() -> follower.write("x")).limit(200_000).toList().stream()
                    .map(Hosts::reason)
                    .toList();
            int done = Collections.frequency(reasons, null);
            int unknown = Collections.frequency(reasons, Reason.UNKNOWN);
            int count = Integer.parseInt(hosts.leader().read("count").join());
            assertTrue(done > 0 && count >= done && count <= done + unknown, count + " of " + done + " and " + unknown);
            assertTrue(reasons.contains(Reason.BUSY));
        }
    }

    @Test
    @Tag("real-time") // depends on timeouts, or starts a JVM
    void garbageOnThePortIsRefused() throws Exception {
        byte[] noise = new byte[1000];
        new Random(1).nextBytes(noise);
        ByteBuffer.wrap(noise).putInt(noise.length - Integer.BYTES);
        List<byte[]> garbage = List.of(
                noise,
                "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII),
                new byte[] {0, 0, 0, 0},
                new byte[] {-1, -1, -1, -1},
                new byte[] {0, 0, 0, 6, 3, 0, 0, 0, 0, 0});
        try (Hosts hosts = new Hosts(data, "a")) {
            RaftHost host = hosts.startAll(new Tally());
            for (byte[] bytes : garbage) {
                try (Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(),
                        Integer.parseInt(hosts.members.get("a").split(":", 2)[1]))) {
                    socket.getOutputStream().write(bytes);
                    assertEquals(-1, socket.getInputStream().read());
                }
            }
            assertEquals(
                    Set.of("frame", "size", "version"),
                    host.metrics().refusals().keySet());
            assertEquals(3, hosts.log.size(), hosts.log.toString());
            assertEquals("1", host.write("x").join());
        }
    }

    @Test
    void whatIsBeyondALimitChangesNothing() throws Exception {
        StateMachine machine = new Tally() {
            @Override
            void also(String command, Table table) {
                switch (command) {
                    case "long row" -> table.put("x", "x".repeat(Table.MAX_LENGTH));
                    case "half a pair" -> table.put("x", "\ud83d");
                    case "many rows" -> IntStream.range(0, 50_000).forEach(k -> table.put("" + k, ""));
                    case "much text" -> IntStream.range(0, 300).forEach(k -> table.put("" + k, "x".repeat(60_000)));
                    default -> {}
                }
            }

            @Override
            public String query(String question, Table table) {
                if (question.equals("write")) {
                    table.remove("count");
                }
                return question.equals("long reply") ? "x".repeat(Table.MAX_LENGTH + 1) : super.query(question, table);
            }
        };
        try (Hosts hosts = new Hosts(data, "a")) {
            // On a busy machine, the largest commands take seconds to reach their limit.
            hosts.start(hosts.builder("a").requestTimeout(Duration.ofMinutes(1)), machine);
            RaftHost host = hosts.leader();
            host.write("").join();
            long bytes = host.status().bytes();
            for (String command :
                    List.of("long row", "half a pair", "many rows", "much text", "\udc00", "x".repeat(65_537))) {
                assertEquals(Reason.INVALID, reason(host.write(command)));
            }
            assertEquals(Reason.INVALID, reason(host.read("write")));
            assertEquals(Reason.INVALID, reason(host.read("long reply")));
            assertEquals(Reason.INVALID, reason(host.write(0, 1, "")));
            assertEquals("1", host.read("count").join());
            assertTrue(host.status().bytes() <= Math.max(bytes, 300));
        }
    }

    @Test
    void fullTableTakesOnlyCommandsThatShrinkIt() throws Exception {
        StateMachine machine = new Tally() {
            @Override
            void also(String command, Table table) {
                if (grows(command)) {
                    table.put("row " + table.index(), command);
                } else {
                    table.startingWith("row ").keySet().forEach(table::remove);
                }
            }

            @Override
            public boolean grows(String command) {
                return !command.equals("clear");
            }
        };
        try (Hosts hosts = new Hosts(data, "a")) {
            RaftHost host = hosts.start(hosts.builder("a").memory(19 << 20), machine);
            assertTrue(IntStream.range(0, 30).anyMatch(k -> reason(host.write("x".repeat(60_000))) == Reason.FULL));
            assertTrue(host.status().bytes() < host.status().maxBytes() + 61_000);
            assertNull(reason(host.write("clear")));
            assertNull(reason(host.write("x")));
        }
    }
}
