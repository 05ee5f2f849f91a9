package dev.checkedraft.host;

import static dev.checkedraft.host.Hosts.reason;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.checkedraft.host.disk.DataDirectory;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.net.HostEnvironment;
import dev.checkedraft.host.replica.NodeStatus;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.service.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How a single host behaves when its callbacks, its state machine or its disk are blocked or fail. */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ThreadsTest {
    @TempDir
    Path data;

    @Test
    void callbacksMayThrowWaitAndClose() throws Exception {
        try (Hosts hosts = new Hosts(data, "a")) {
            RaftHost host = hosts.startAll(new Tally());
            CompletableFuture<Boolean> released = new CompletableFuture<>();
            for (int k = 0; k < 8; k++) {
                var _ = host.write("x").thenRunAsync(released::join, Runnable::run);
            }
            assertThrows(
                    CompletionException.class,
                    () -> host.write("x")
                            .thenApply(reply -> 1 / (reply.length() - 1))
                            .join());
            assertEquals(
                    "11",
                    host.write("x").thenApply(reply -> host.write("x").join()).join());
            released.complete(true);
            host.write("x").thenRun(() -> assertDoesNotThrow(host::close)).join();
            host.stopped().join();
            assertEquals(Reason.STOPPED, reason(host.write("x")));
        }
    }

    @Test
    void blockedCallbacksOfOneTurnDoNotHoldUpTheOthers() {
        Callbacks callbacks = new Callbacks(null, "a");
        CompletableFuture<Boolean> last = new CompletableFuture<>();
        for (int k = 0; k < 15; k++) {
            callbacks.add(last::join);
        }
        callbacks.add(() -> last.complete(true));
        callbacks.flush();
        assertTrue(last.join());
    }

    @Test
    void executorThatRejectsTasksLeavesNoFutureOpen() throws IOException {
        try (Hosts hosts = new Hosts(data, "a")) {
            AtomicBoolean wasAsked = new AtomicBoolean();
            Executor full = task -> {
                wasAsked.set(true);
                throw new RejectedExecutionException();
            };
            assertEquals(
                    "1",
                    hosts.start(hosts.builder("a").executor(full), new Tally())
                            .write("x")
                            .join());
            assertTrue(wasAsked.get());
        }
    }

    @Test
    void writesThatWaitForTheDiskAreBoundedByMemory() throws IOException {
        AtomicReference<CompletableFuture<Boolean>> diskIsFree =
                new AtomicReference<>(CompletableFuture.completedFuture(true));
        try (Hosts hosts = new Hosts(data, "a")) {
            HostEnvironment disk = withFsync(log -> diskIsFree.get().join());
            RaftHost host = hosts.start(hosts.builder("a").memory(19 << 20).environment(disk), new Tally());
            host.write("x").join();
            for (int round = 0; round < 2; round++) {
                diskIsFree.set(new CompletableFuture<>());
                int before = Integer.parseInt(host.read("count").join());
                List<CompletableFuture<String>> writes = Stream.generate(() -> host.write("x".repeat(10_000)))
                        .limit(200)
                        .toList();
                boolean wasAcknowledgedEarly = writes.get(0).isDone();
                diskIsFree.get().complete(true);
                assertFalse(wasAcknowledgedEarly);
                List<Reason> reasons = writes.stream().map(Hosts::reason).toList();
                int done = Collections.frequency(reasons, null);
                assertTrue(done > 30 && done < 50, done + " done");
                assertEquals(200 - done, Collections.frequency(reasons, Reason.BUSY));
                assertEquals("" + (before + done), host.read("count").join());
            }
        }
    }

    @Test
    void failedFsyncIsNeverAcknowledged() throws IOException {
        AtomicBoolean fails = new AtomicBoolean();
        try (Hosts hosts = new Hosts(data, "a")) {
            HostEnvironment disk = withFsync(log -> {
                if (fails.get()) {
                    throw new IOException("injected");
                }
            });
            RaftHost host = hosts.start(hosts.builder("a").environment(disk), new Tally());
            host.write("x").join();
            fails.set(true);
            assertNotNull(reason(host.write("x")));
            assertInstanceOf(
                    IOException.class,
                    assertThrows(CompletionException.class, host.stopped()::join)
                            .getCause());

            fails.set(false);
            RaftHost again = hosts.start(hosts.builder("a").environment(disk), new Tally());
            again.write("x").join();
            fails.set(true);
            assertThrows(IOException.class, again::close);
        }
    }

    /** With a stopped clock, there is no checkpoint before the last. */
    private static HostEnvironment withFsync(SqliteStore.Fsync fsync) {
        return new HostEnvironment() {
            @Override
            public long nanoTime() {
                return 0;
            }

            @Override
            public Store openStore(DataDirectory directory) throws StoreException {
                return SqliteStore.open(directory, false, fsync);
            }
        };
    }

    /** However slow the machine is, the first write that reaches the log ends by its timeout. */
    @Test
    void requestTimeoutEndsARequestWhileApplyHangs() throws IOException {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        try (Hosts hosts = new Hosts(data, "a")) {
            RaftHost host =
                    hosts.start(hosts.builder("a").memory(19 << 20).requestTimeout(Duration.ofSeconds(1)), new Tally() {
                        @Override
                        void also(String command, Table table) {
                            released.join();
                        }
                    });
            List<Reason> reasons = List.of();
            while (!reasons.contains(Reason.UNKNOWN)) {
                reasons = Stream.generate(() -> host.write("x".repeat(60_000))).limit(10).toList().stream()
                        .map(Hosts::reason)
                        .toList();
            }
            released.complete(true);
            assertFalse(reasons.contains(null));
            // Those requests had filled their share of the memory, which is free again.
            Hosts.await(() -> reason(host.write("x")) == null);
        }
    }

    @Test
    void stalledOrStoppedNodeDoesNotClaimToLead() throws IOException {
        try (Hosts hosts = new Hosts(data, "a")) {
            NodeStatus leading = hosts.startAll(new Tally()).status().details();
            assertTrue(new HostStatus(leading, Duration.ofMillis(900), false, 0).isLeader());
            assertFalse(new HostStatus(leading, Duration.ofMillis(1100), false, 0).isLeader());
            assertFalse(new HostStatus(leading, Duration.ZERO, true, 0).isLeader());
        }
    }

    @Test
    void listenerIsToldInOrderEvenIfItThrows() {
        Deque<Runnable> tasks = new ArrayDeque<>();
        List<String> log = new ArrayList<>();
        AtomicLong changes = new AtomicLong();
        NodeEvents events = new NodeEvents(
                null,
                new Callbacks(tasks::push, "a"),
                () -> new HostStatus(null, Duration.ZERO, false, changes.incrementAndGet()),
                status -> fail("change " + status.maxBytes()),
                log::add);
        for (int k = 0; k < 3; k++) {
            events.leaderChanged();
        }
        while (!tasks.isEmpty()) {
            tasks.pop().run();
        }
        assertEquals(
                List.of("1", "2", "3"),
                log.stream().map(line -> line.substring(line.length() - 1)).toList());
    }

    @Test
    void callbacksStartAtTheEndOfEachTurn() {
        Callbacks callbacks = new Callbacks(null, "a");
        for (int turn = 0; turn < 3; turn++) {
            CompletableFuture<Thread> ran = new CompletableFuture<>();
            callbacks.add(() -> ran.complete(Thread.currentThread()));
            new NodeEvents(null, callbacks, null, null, null).turnEnded();
            assertTrue(ran.join().isDaemon() && ran.join().getName().startsWith("callbacks of a"));
        }
    }
}
