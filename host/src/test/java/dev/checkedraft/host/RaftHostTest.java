package dev.checkedraft.host;

import static dev.checkedraft.host.Hosts.await;
import static dev.checkedraft.host.Hosts.reason;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the page promises of routine work. */
@Tag("real-time") // nodes with their threads and sockets
class RaftHostTest {
    @TempDir
    Path data;

    @Test
    void writesAtAllNodesTakeEffectOnceWhileLeadersStop() throws Exception {
        try (Hosts hosts = new Hosts(data, "abc")) {
            hosts.startAll(new Tally());
            Set<String> counts = new HashSet<>();
            for (int round = 0; round < 3; round++) {
                RaftHost leader = hosts.leader();
                RaftHost follower = hosts.follower();
                List<CompletableFuture<String>> writes = new ArrayList<>();
                for (int k = 0; k < 1000; k++) {
                    writes.add(follower.write("x"));
                }
                leader.close();
                writes.forEach(write -> assertTrue(counts.add(write.join())));
                hosts.start(hosts.builder(leader.status().server().id()), new Tally());
            }
            assertEquals("3000", hosts.follower().read("count").join());
        }
    }

    @Test
    void anyTextSurvivesARestartAndAnEmptyDirectoryWithOtherAddresses() throws Exception {
        List<String> texts =
                List.of("", "voters a", "\0", "\u0100", "\ud83d\ude00", "@1.1 open", "\u20ac".repeat(65_000));
        StateMachine keeper = new Tally() {
            @Override
            void also(String command, Table table) {
                table.put("text " + table.get("count"), command);
            }
        };
        try (Hosts hosts = new Hosts(data, "abc")) {
            hosts.startAll(keeper);
            texts.forEach(text -> hosts.follower().write(text).join());
        }
        Files.move(data.resolve("c"), data.resolve("lost"));
        try (Hosts hosts = new Hosts(data, "abc")) {
            hosts.startAll(keeper);
            await(() -> hosts.log.stream().anyMatch(line -> line.startsWith("c: has received the cluster's state")));
            await(() ->
                    hosts.host("c").status().isLeader() || reason(hosts.leader().transferLeadership("c")) == null);
            for (int k = 0; k < texts.size(); k++) {
                assertEquals(
                        texts.get(k), hosts.host("c").read("text " + (k + 1)).join());
            }
            assertEquals(
                    Set.of("a", "b", "c"), hosts.host("c").status().server().voters());
        }
    }

    @Test
    void nodeIsAddedAsThePageSays() throws Exception {
        try (Hosts hosts = new Hosts(data, "a")) {
            hosts.startAll(new Tally()).write("x").join();
        }
        try (Hosts hosts = new Hosts(data, "ab")) {
            IOException forgotten =
                    assertThrows(IOException.class, () -> hosts.builder("a").start(new Tally()));
            assertTrue(forgotten.getMessage().contains("firstVoters"), forgotten.getMessage());
            List<HostStatus> changes = new CopyOnWriteArrayList<>();
            RaftHost b =
                    hosts.start(hosts.builder("b").firstVoters(List.of("a")).onLeaderChange(changes::add), new Tally());
            RaftHost a = hosts.start(hosts.builder("a").firstVoters(List.of("a")), new Tally());
            await(() -> b.status().server().leader() != null);
            assertEquals(Reason.NOT_LEADER, reason(b.changeVoters(List.of("b"), List.of())));
            assertEquals(Set.of("b"), a.changeVoters(List.of("b"), List.of("a")).join());
            a.close();
            assertEquals("2", b.write("x").join());
            await(() -> changes.get(changes.size() - 1).isLeader());
        }
    }

    @Test
    void backupOfARunningLeaderRestoresWritesAndSessions() throws Exception {
        Path backup = data.resolve("backup.db");
        long session;
        try (Hosts hosts = new Hosts(data, "abc")) {
            RaftHost leader = hosts.startAll(new Tally());
            session = leader.openSession().join();
            leader.write(session, 1, "x").join();
            RaftHost.backup(data.resolve(leader.status().server().id()), backup);
            leader.write("x").join();
        }
        RaftHost.restore(backup, data.resolve("restored"), List.of("x", "y"), new Tally());
        try (Hosts hosts = new Hosts(data.resolve("restored"), "xy")) {
            RaftHost leader = hosts.startAll(new Tally());
            assertEquals("1", leader.write(session, 1, "x").join());
            assertEquals("2", leader.write(session, 2, "x").join());
        }
        assertThrows(
                IOException.class, () -> RaftHost.restore(backup, data.resolve("restored"), List.of("x"), new Tally()));
        assertThrows(IOException.class, () -> RaftHost.backup(data.resolve("nothing"), backup));
        assertThrows(IOException.class, () -> RaftHost.backup(data.resolve("a"), data.resolve("a/raft.db")));
    }

    @Test
    void savingManyRowsCausesNoElection() throws Exception {
        assertNoElection(300, new Tally() {
            @Override
            void also(String command, Table table) {
                for (int k = 0; k < 1000; k++) {
                    table.put(table.index() + " " + k, "some text");
                }
            }
        });
    }

    @Test
    void slowApplyUnderABurstCausesNoElection() throws Exception {
        assertNoElection(1500, new Tally() {
            @Override
            void also(String command, Table table) {
                LockSupport.parkNanos(5_000_000);
            }
        });
    }

    /** All nodes apply the whole burst. With the default request timeout, the test would measure the machine's speed. */
    private void assertNoElection(int burst, StateMachine machine) throws IOException {
        try (Hosts hosts = new Hosts(data, "abc")) {
            for (String id : hosts.members.keySet()) {
                hosts.start(hosts.builder(id).requestTimeout(Duration.ofMinutes(10)), machine);
            }
            RaftHost leader = hosts.leader();
            long term = leader.status().server().term();
            List<Reason> reasons = Stream.generate(() -> leader.write("x")).limit(burst).toList().stream()
                    .map(Hosts::reason)
                    .toList();
            assertEquals(burst, Collections.frequency(reasons, null));
            for (String id : hosts.members.keySet()) {
                await(() -> hosts.host(id).status().details().applied() > burst);
                assertEquals(term, hosts.host(id).status().server().term());
            }
        }
    }
}
