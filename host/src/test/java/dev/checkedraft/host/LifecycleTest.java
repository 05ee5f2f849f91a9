package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.checkedraft.host.disk.DataDirectory;
import dev.checkedraft.host.disk.DiskFiles;
import dev.checkedraft.host.disk.NodeTrace;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.net.HostEnvironment;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.service.Rejection;
import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import dev.checkedraft.server.Status.Role;
import io.netty.util.internal.ThreadExecutorMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A single host keeps its data through upgrades, backups, refused starts and failures. */
class LifecycleTest {
    @TempDir
    Path data;

    private Hosts hosts;
    private Path backup;

    /** A service whose release decides how much a command adds. The first one has bugs. */
    private record Counter(int release) implements StateMachine {
        @Override
        public String apply(String command, Table table) {
            table.put("sum", Integer.toString(Integer.parseInt(query("", table)) + release));
            if (command.equals("never") || (release == 1 && command.equals("new"))) {
                throw new Rejection("not in release " + release);
            } else if (release == 1 && command.equals("bug")) {
                throw new ArithmeticException();
            }
            return query("", table);
        }

        @Override
        public String query(String question, Table table) {
            return Objects.requireNonNullElse(table.get("sum"), "0");
        }
    }

    @BeforeEach
    void create() {
        hosts = new Hosts(data, "a");
        backup = data.resolve("backup.db");
    }

    @AfterEach
    void stop() throws IOException {
        hosts.close();
    }

    private RaftHost start(int release) throws IOException {
        return hosts.start(hosts.builder("a"), new Counter(release));
    }

    /** The cluster ID forces a checkpoint, which could otherwise cover this write. */
    private static void writeAfterFirstCheckpoint(RaftHost host) {
        host.openSession().join();
        host.write("x").join();
    }

    private static Throwable failureOf(RaftHost host) {
        return assertThrows(
                        CompletionException.class,
                        () -> host.stopped().orTimeout(2, TimeUnit.MINUTES).join())
                .getCause();
    }

    private Map<Path, ByteBuffer> files() throws IOException {
        Map<Path, ByteBuffer> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile)
                    .filter(file -> !file.endsWith("lock"))
                    .toList()) {
                contents.put(file, ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    private void assertRefusedWithoutChange(String problem, Executable operation) throws IOException {
        Map<Path, ByteBuffer> before = files();
        String message = assertThrows(IOException.class, operation).getMessage();
        assertTrue(message.contains(problem), message);
        assertEquals(before, files());
    }

    @Test
    void newCodeAppliesNoOldCommandAfterClose() throws IOException {
        RaftHost host = start(1);
        writeAfterFirstCheckpoint(host);
        assertEquals(Reason.INVALID, Hosts.reason(host.write("new")));
        host.close();
        assertTrue(host.stopped().isDone());
        assertEquals(Reason.STOPPED, Hosts.reason(host.write("x")));
        assertEquals("101", start(100).write("x").join());
    }

    /** A request after the restart has the same number as the one that is replayed. */
    @Test
    void fixedCodeBeginsAtTheCommandThatThrew() throws IOException, InterruptedException {
        BlockingQueue<HostStatus> told = new LinkedBlockingQueue<>();
        RaftHost host = hosts.start(hosts.builder("a").onLeaderChange(told::add), new Counter(1));
        writeAfterFirstCheckpoint(host);
        assertEquals(Reason.UNKNOWN, Hosts.reason(host.write("bug")));
        assertInstanceOf(IllegalStateException.class, failureOf(host));
        while (told.poll(2, TimeUnit.MINUTES).server().role() != Role.LEADER) {}
        assertTrue(told.poll(2, TimeUnit.MINUTES).toString().endsWith("stopped"));

        RaftHost fixed = start(100);
        List<CompletableFuture<String>> writes =
                Stream.generate(() -> fixed.write("x")).limit(3).toList();
        assertEquals(
                List.of("201", "301", "401"),
                writes.stream().map(CompletableFuture::join).sorted().toList());
    }

    @Test
    void emptyOrDamagedNodeNeverReplacesABackup() throws IOException {
        try (RaftHost host = start(1)) {
            host.write("precious").join();
            RaftHost.backup(data.resolve("a"), backup);
        }
        Executable backUp = () -> RaftHost.backup(data.resolve("a"), backup);
        Path database = data.resolve("a/raft.db");
        String whole = Files.readString(database, StandardCharsets.ISO_8859_1);
        for (String part : List.of("precious", "key sum")) {
            Files.writeString(database, whole.replace(part, part.replace('s', 'z')), StandardCharsets.ISO_8859_1);
            assertRefusedWithoutChange("was changed", backUp);
            assertRefusedWithoutChange("was changed", () -> start(1));
            assertRefusedWithoutChange(
                    "was changed", () -> RaftHost.restore(database, data.resolve("new"), List.of("a"), new Counter(1)));
        }

        DiskFiles.delete(data.resolve("a"));
        new Hosts(data, "ab").builder("a").start(new Counter(1)).close();
        assertRefusedWithoutChange("found none", backUp);
        try (RaftHost bootstrapped = start(1)) {
            assertEquals(
                    "1",
                    bootstrapped
                            .write(bootstrapped.openSession().join(), 1, "x")
                            .join());
        }
        assertRefusedWithoutChange("the data of another cluster", backUp);
    }

    @Test
    void backupIsRestoredByALaterReleaseIntoTheOldPlace() throws IOException {
        long session;
        try (RaftHost host = start(1)) {
            session = host.openSession().join();
            assertEquals(Reason.INVALID, Hosts.reason(host.write(session, 1, "never")));
            RaftHost.backup(data.resolve("a"), backup);
            host.write("x").join();
        }
        assertRefusedWithoutChange(
                "exists already", () -> RaftHost.restore(backup, data, List.of("b", "a"), new Counter(2)));
        Path old = Files.move(data.resolve("a"), data.resolve("old"));
        Path lagging = Files.createDirectory(data.resolve("lagging"));
        Files.copy(backup, lagging.resolve("raft.db"));
        RaftHost.backup(old, data.resolve("newer.db"));
        assertRefusedWithoutChange("newer.db: has ", () -> RaftHost.backup(lagging, data.resolve("newer.db")));
        RaftHost.restore(backup, data, List.of("a"), new Counter(2));
        for (int start = 0; start < 2; start++) {
            try (RaftHost host = start(2)) {
                assertEquals("2", host.write(session, 2, "x").join());
                RaftHost.backup(data.resolve("a"), backup);
            }
        }
        assertRefusedWithoutChange("another cluster", () -> RaftHost.backup(old, backup));
    }

    @Test
    void refusedStartWritesNothing() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            HostBuilder onTakenPort = hosts.builder("a").listenOn("127.0.0.1:" + taken.getLocalPort());
            assertRefusedWithoutChange("cannot listen", () -> onTakenPort.start(new Counter(1)));
            assertRefusedWithoutChange(
                    "expected all voters",
                    () -> hosts.builder("a").firstVoters(List.of("a", "b")).start(new Counter(1)));
            try (RaftHost host = start(1)) {
                host.write("x").join();
            }
            assertRefusedWithoutChange("cannot listen", () -> onTakenPort.start(new Counter(1)));
            assertRefusedWithoutChange(
                    "the trace", () -> hosts.builder("a").trace(1 << 20).start(new Counter(1)));
        }
    }

    @Test
    void emptyNodeStartsAlthoughAFirstVoterHasLeft() throws IOException {
        try (Hosts two = new Hosts(data, "ab")) {
            RaftHost host = two.start(
                    two.builder("a").firstVoters(List.of("a", "b", "gone")).trace(1 << 20), new Counter(1));
            assertEquals(Role.REJOINING, host.status().server().role());
            assertTrue(two.log.get(0).contains("[gone]"), two.log::toString);
        }
    }

    @Test
    void stopsWhenItsWriteAheadLogIsRemoved() throws IOException {
        RaftHost host = start(1);
        host.write("x").join();
        Files.delete(data.resolve("a/raft.db-wal"));
        assertNotNull(Hosts.reason(host.write("x")));
        assertTrue(assertInstanceOf(IOException.class, failureOf(host))
                .getMessage()
                .contains("-readonly"));
    }

    @Test
    void failingQueryFailsOnlyItsRead() throws IOException {
        RaftHost host = hosts.start(hosts.builder("a").trace(1 << 20), new Tally() {
            @Override
            public String query(String question, Table table) {
                Thread.currentThread().interrupt();
                return question.equals("huge") ? new String(new char[Integer.MAX_VALUE]) : super.query(question, table);
            }
        });
        assertEquals(Reason.INVALID, Hosts.reason(host.read("huge")));
        assertEquals("1", host.write("x").join());
        assertEquals("2", host.write("x").join());
    }

    @Test
    void threadThatEndsOutsideATurnStopsTheNodeAndFreesItsDirectory() throws IOException {
        RaftHost host = hosts.start(hosts.builder("a").log(line -> fail("a logger may throw")), new Tally() {
            @Override
            public String query(String question, Table table) {
                var _ = ThreadExecutorMap.currentExecutor().shutdownGracefully(0, 0, TimeUnit.SECONDS);
                return "";
            }
        });
        host.read("").join();
        assertTrue(failureOf(host).getMessage().contains("has died"));
        assertEquals("1", start(1).write("x").join());
    }

    /** Netty 4.2 leaves its sockets open if a shutdown begins while it runs tasks. The profile other-versions uses it. */
    @Test
    void failedStartFreesItsPort() throws IOException {
        CompletableFuture<Object> shutdownBegun = new CompletableFuture<>();
        HostBuilder failing = hosts.builder("a").environment(new HostEnvironment() {
            private volatile boolean isListening = false;

            // The node's thread calls this from a periodic task.
            @Override
            public long connectionTime() {
                if (isListening) {
                    shutdownBegun.complete(
                            ThreadExecutorMap.currentExecutor().shutdownGracefully(0, 0, TimeUnit.SECONDS));
                }
                return 0;
            }

            @Override
            public Store openStore(DataDirectory directory) throws StoreException {
                isListening = true;
                shutdownBegun.orTimeout(2, TimeUnit.MINUTES).join();
                throw new StoreException("disk full");
            }
        });
        assertEquals(
                "disk full",
                assertThrows(IOException.class, () -> failing.start(new Counter(1)))
                        .getMessage());
        assertEquals("1", start(1).write("x").join());
    }

    /** All replies together take many times the memory, so a leak would end in refusals. */
    @Test
    void sessionsKeepLongRepliesUntilTheyAreExpired() throws IOException {
        RaftHost host = hosts.start(hosts.builder("a").memory(19 << 20), new StateMachine() {
            @Override
            public String apply(String command, Table table) {
                return table.index() + " ".repeat(60_000);
            }

            @Override
            public String query(String question, Table table) {
                return question;
            }
        });
        long first = host.openSession().join();
        String reply = host.write(first, 1, "").join();
        for (int k = 0; k < 20; k++) {
            Hosts.reason(host.write(host.openSession().join(), 1, ""));
            assertEquals(reply, host.read(reply).join());
        }
        assertEquals(Reason.FULL, Hosts.reason(host.write("")));
        assertEquals(reply, host.write(first, 1, "").join());
        assertEquals(Reason.INVALID, Hosts.reason(host.expireSessions(-1)));
        assertEquals(20, host.expireSessions(1).join());
        assertEquals(reply, host.write(first, 1, "").join());
        assertNull(Hosts.reason(host.write("")));
    }

    @Test
    void traceFilesHaveAsciiDigitsInAnyLocale() {
        Locale before = Locale.getDefault();
        try {
            Locale.setDefault(Locale.forLanguageTag("ar-EG"));
            assertEquals("trace-000001.ndjson", NodeTrace.file(1));
        } finally {
            Locale.setDefault(before);
        }
    }

    @Test
    void onlyANodeWithoutPeersStartsOnABackupFile() throws IOException {
        try (RaftHost host = start(1)) {
            host.write("x").join();
            RaftHost.backup(data.resolve("a"), backup);
        }
        DiskFiles.delete(data.resolve("a"));
        Files.copy(backup, Files.createDirectory(data.resolve("a")).resolve(SqliteStore.FILE));
        HostBuilder withPeer = new Hosts(data, "ab").builder("a").firstVoters(List.of("a"));

        assertRefusedWithoutChange("is a backup", () -> withPeer.start(new Counter(1)));
        try (RaftHost alone = start(1)) {
            assertEquals("1", alone.read("").join());
        }
        withPeer.start(new Counter(1)).close();
    }

    /** Both histories have the same terms, and differ only in their commands. */
    @Test
    void nodeOnAnOlderCopyOfItsDataDoesNotReplaceABackup() throws IOException {
        Path older = data.resolve("older.db");
        try (RaftHost host = start(1)) {
            host.write("x").join();
        }
        Files.copy(data.resolve("a").resolve(SqliteStore.FILE), older);
        try (RaftHost host = start(1)) {
            host.write("x").join();
            RaftHost.backup(data.resolve("a"), backup);
        }
        DiskFiles.delete(data.resolve("a"));
        Files.copy(older, Files.createDirectory(data.resolve("a")).resolve(SqliteStore.FILE));
        try (RaftHost host = start(1)) {
            host.write("y").join();
            host.write("y").join();
        }

        assertRefusedWithoutChange("was rolled back", () -> RaftHost.backup(data.resolve("a"), backup));
    }
}
