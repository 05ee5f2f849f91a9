package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.DiskFiles;
import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes of a cluster restart with new code, or after a crash, and keep the results that clients have seen. */
@Tag("real-time") // nodes with their threads and sockets
class ClusterRestartTest {
    private static final List<String> ALL = List.of("a", "b", "c");

    @TempDir
    Path data;

    private Hosts hosts;

    /** The contents of node a's files at its crash. */
    private final CompletableFuture<Map<Path, String>> image = new CompletableFuture<>();

    /** A service that records which release has applied each command. */
    private static class Release extends Tally {
        private final int number;

        Release(int number) {
            this.number = number;
        }

        @Override
        void also(String command, Table table) {
            table.put("releases", Objects.requireNonNullElse(table.get("releases"), "") + number);
        }
    }

    @BeforeEach
    void create() {
        hosts = new Hosts(data, "abc");
    }

    @AfterEach
    void stop() throws IOException {
        hosts.close();
    }

    @Test
    void offlineUpgradeChangesNoEarlierResult() throws IOException {
        startAll(new Release(1));
        ALL.forEach(id -> Retries.write(hosts.host(id), "x"));
        Hosts.await(this::hasCommittedEverywhere);
        hosts.close();
        RaftHost.backup(data.resolve("a"), data.resolve("backup.db"));

        startAll(new Release(2));
        Retries.write(hosts.host("a"), "x");
        assertReleasesAtAllNodes("1112");

        RaftHost.restore(data.resolve("backup.db"), data.resolve("restored"), List.of("a"), new Release(2));
        try (Hosts restored = new Hosts(data.resolve("restored"), "a")) {
            assertEquals(
                    "111", restored.startAll(new Release(2)).read("releases").join());
        }
    }

    @Test
    void followersThatCloseRightAfterAWriteApplyItWithTheOldCode() throws IOException {
        startAll(new Release(1));
        for (int release = 2; release <= 5; release++) {
            RaftHost leader = Retries.leader(hosts);
            Retries.write(leader, "x");
            long written = leader.status().server().lastIndex();
            for (RaftHost host : ALL.stream().map(hosts::host).toList()) {
                if (host != leader) {
                    // It must have the entry, but need not know that it is committed.
                    Hosts.await(() -> host.status().server().lastIndex() >= written);
                    host.close();
                }
            }
            leader.close();
            startAll(new Release(release));
        }
        assertReleasesAtAllNodes("1234");
    }

    @Test
    void applyMayUseItsHostWhileItReplaysTheLog() throws IOException {
        for (String id : ALL) {
            hosts.start(hosts.builder(id), id.equals("a") ? crashing(1) : new Release(1));
        }
        writeAtB("x");
        crashA();

        CompletableFuture<RaftHost> self = new CompletableFuture<>();
        List<String> replayed = new CopyOnWriteArrayList<>();
        self.complete(hosts.start(hosts.builder("a"), new Release(1) {
            @Override
            void also(String command, Table table) {
                super.also(command, table);
                // This times out if start waits for the replay.
                RaftHost host = self.orTimeout(30, TimeUnit.SECONDS).join();
                replayed.add(command + " at " + host.status().server().id());
            }
        }));
        assertReleasesAtAllNodes("11");
        assertTrue(replayed.contains("crash at a"), replayed::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeWithAWrongRowRestartsAndIsRepaired(boolean crashes) throws IOException {
        for (String id : ALL) {
            hosts.start(hosts.builder(id).repairRows(), id.equals("a") ? crashing(7) : new Release(1));
        }
        writeAtB("x");
        if (crashes) {
            crashA();
        } else {
            hosts.host("a").close();
        }

        hosts.start(hosts.builder("a").repairRows(), new Release(1));
        Hosts.await(() -> ALL.stream()
                        .map(id -> hosts.host(id).status().details().digest())
                        .distinct()
                        .count()
                == 1);
        assertReleasesAtAllNodes(crashes ? "11" : "1");
    }

    private void startAll(StateMachine machine) throws IOException {
        for (String id : ALL) {
            hosts.start(hosts.builder(id), machine);
        }
        awaitAllJoined();
    }

    private void awaitAllJoined() {
        ALL.forEach(id -> Retries.awaitJoined(hosts.host(id)));
    }

    private boolean hasCommittedEverywhere() {
        long last = hosts.host("a").status().server().lastIndex();
        return ALL.stream()
                .map(id -> hosts.host(id).status().server())
                .allMatch(server -> server.commitIndex() == last && server.lastIndex() == last);
    }

    private void assertReleasesAtAllNodes(String expected) {
        ALL.forEach(id -> assertEquals(expected, Retries.readAsLeader(hosts, id, "releases"), hosts.log::toString));
    }

    private void writeAtB(String command) {
        awaitAllJoined();
        assertEquals("0", Retries.readAsLeader(hosts, "b", "count"));
        Retries.write(hosts.host("b"), command);
        Hosts.await(this::hasCommittedEverywhere);
    }

    /** Node a's service. At the command "crash", it copies the files and stops the node, which so acknowledges no more. */
    private Release crashing(int number) {
        return new Release(number) {
            @Override
            void also(String command, Table table) {
                if (command.equals("crash")) {
                    image.complete(crashImage("a"));
                    throw new IllegalStateException("crashed");
                }
                super.also(command, table);
            }
        };
    }

    /** The files that {@code kill -9} would leave now. Two equal readings show that no write came in between. */
    private Map<Path, String> crashImage(String id) {
        return Retries.until(() -> Optional.of(files(id)).filter(first -> first.equals(files(id))));
    }

    private Map<Path, String> files(String id) {
        try (Stream<Path> listed = Files.list(data.resolve(id))) {
            Map<Path, String> files = new TreeMap<>();
            for (Path file : listed.toList()) {
                files.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
            }
            return files;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops node a, and undoes the checkpoint that it writes when it stops. */
    private void crashA() throws IOException {
        Retries.write(hosts.host("b"), "crash");
        Hosts.await(() -> image.isDone() && hosts.host("a").stopped().isDone());
        DiskFiles.delete(data.resolve("a"));
        Files.createDirectory(data.resolve("a"));
        for (Map.Entry<Path, String> file : image.join().entrySet()) {
            Files.writeString(file.getKey(), file.getValue(), StandardCharsets.ISO_8859_1);
        }
    }
}
