package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.DiskFiles;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.message.ClusterStamp;
import dev.checkedraft.host.message.Envelope;
import dev.checkedraft.host.message.PeerMessage.Outvoted;
import dev.checkedraft.host.net.ManualEnvironment;
import dev.checkedraft.host.replica.Input;
import dev.checkedraft.host.replica.NodeFailure;
import dev.checkedraft.host.replica.NodeSettings;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.table.ReplicatedState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a host waits for, persists and reports when it is closed or fails. */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StopTest {
    @TempDir
    Path data;

    private Hosts hosts;
    private ManualHost node;
    private RaftHost host;

    @BeforeEach
    void start() throws IOException {
        hosts = new Hosts(data, "a");
        node = new ManualHost(hosts.builder("a").memory(19 << 20));
        host = node.host;
        node.awaitLeading();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Throwable failure() {
        return assertThrows(CompletionException.class, host.stopped()::join).getCause();
    }

    private String checkpointedCount() throws StoreException {
        try (Store store = SqliteStore.open(data.resolve("a"), new NodeIdentity("raft", "a", List.of("a")), false)) {
            return store.machine().rows().get("key count");
        }
    }

    @Test
    void closeWritesACheckpointAndMayBeRepeated() throws Exception {
        host.stopped().cancel(false);
        host.close();
        host.close();
        host.stopped().join();
        assertEquals("1", checkpointedCount());
        assertEquals(List.of(), hosts.log);
        assertFalse(host.status().isLeader());
        assertEquals(
                1,
                node.told.stream()
                        .filter(status -> status.toString().endsWith("stopped"))
                        .count());
    }

    @Test
    void stoppedCompletesOnTheExecutorOnceTheDirectoryIsFree() throws Exception {
        node.executor = task -> new Thread(task, "executor").start();
        BlockingQueue<String> threads = new LinkedBlockingQueue<>();
        var _ = host.stopped().thenRun(() -> threads.add(Thread.currentThread().getName()));
        node.loop.stop();
        assertEquals("executor", threads.take());
        assertEquals("1", checkpointedCount());
    }

    @Test
    void applyThatThrowsDuringCloseStillLeavesACheckpoint() throws Exception {
        node.inApply = () -> {
            throw new ArithmeticException();
        };
        CompletableFuture<String> write = host.write("hang");
        node.hang.awaitHit();
        node.closeWhile(() -> {
            node.hang.resume();
            failure();
        });
        assertEquals(Reason.UNKNOWN, Hosts.reason(write));
        assertEquals("1", checkpointedCount());
        assertEquals(1, hosts.log.size(), hosts.log::toString);
    }

    @Test
    void firstFailureIsReportedAndALostCheckpointIsLogged() throws IOException {
        node.inApply = () -> {
            node.environment.fsync = log -> {
                throw new IOException("injected");
            };
            throw new OutOfMemoryError("injected");
        };
        assertEquals(Reason.UNKNOWN, Hosts.reason(host.write("x")));
        assertInstanceOf(OutOfMemoryError.class, failure());
        assertTrue(hosts.log.get(0).contains("without a final checkpoint"), hosts.log::toString);
        host.close();
    }

    @Test
    void errorOnTheDiskThreadStopsTheNodeWithoutACheckpoint() throws StoreException {
        node.environment.fsync = log -> {
            throw new InternalError("injected");
        };
        assertEquals(Reason.UNKNOWN, Hosts.reason(host.write("x")));
        assertInstanceOf(InternalError.class, failure());
        assertNull(checkpointedCount());
    }

    @Test
    void rowsAreNotPersistedAfterAnInternalError() throws StoreException {
        node.loop.submit(new Input.Read("", result -> {
            throw new InternalError("injected");
        }));
        assertInstanceOf(InternalError.class, failure());
        assertNull(checkpointedCount());
    }

    @Test
    void supervisorOutlastsAnErrorOfItsOwn() throws IOException {
        node.environment.beforeClockRead = () -> {
            if (Thread.currentThread().getName().startsWith("supervisor")) {
                node.hang.hit();
                throw new OutOfMemoryError("injected");
            }
        };
        node.hang.awaitHit();
        node.environment.beforeClockRead = () -> {};
        node.hang.resume();
        assertEquals("2", host.write("x").join());
        host.close();
    }

    @Test
    void closeGivesUpOnAHungDiskButKeepsTheDirectoryLocked() throws StoreException {
        node.environment.fsync = log -> node.hang.hit();
        CompletableFuture<String> write = host.write("x");
        node.hang.awaitHit();
        IOException hangs =
                assertThrows(IOException.class, () -> node.closeWhile(() -> node.advance(Duration.ofSeconds(1))));
        assertTrue(hangs.getMessage().contains("hangs"), hangs::toString);
        assertEquals(Reason.UNKNOWN, Hosts.reason(write));
        assertFalse(host.stopped().isDone());
        assertThrows(StoreException.class, this::checkpointedCount);
        node.hang.resume();
        host.stopped().join();
        assertEquals("1", checkpointedCount());
    }

    @Test
    void closeWaitsForSlowCommandsForFiveSeconds() throws IOException {
        Semaphore permits = new Semaphore(0);
        node.inApply = () -> {
            permits.acquireUninterruptibly();
            node.environment.replicaClock.addAndGet(NodeSettings.TICK.toNanos());
        };
        var _ = host.read("hang");
        node.hang.awaitHit();
        List<CompletableFuture<String>> writes =
                Stream.generate(() -> host.write("x")).limit(40).toList();
        node.hang.resume();
        Hosts.await(permits::hasQueuedThreads);
        Duration waited = node.closeWhile(() -> {
            long applied = node.loop.status().applied();
            permits.release();
            if (!node.loop.isStopping()) {
                Hosts.await(() -> node.loop.status().applied() > applied);
                node.advance(Duration.ofMillis(400));
            }
        });
        assertTrue(waited.toSeconds() >= 5 && waited.toSeconds() < 8, waited::toString);
        assertEquals(Reason.UNKNOWN, Hosts.reason(writes.get(39)));
        assertTrue(host.status().appliedIndex() < host.status().server().appliedIndex());
    }

    @Test
    void outvotedNodeNeitherStartsNorReplacesABackupUntilItHasANewDatabase() throws IOException, StoreException {
        Path backup = data.resolve("backup.db");
        RaftHost.backup(data.resolve("a"), backup);
        node.loop.submit(new Input.Read("", result -> {
            ReplicatedState state = ManualEnvironment.stateOf(node.loop);
            Outvoted verdict =
                    new Outvoted("b", "a", state.applied(), state.rows().digest());
            node.loop.submit(new Input.Received(new Envelope(ClusterStamp.of(List.of("a"), state), false, verdict)));
        }));
        assertInstanceOf(NodeFailure.class, failure());
        assertThrows(IOException.class, () -> RaftHost.backup(data.resolve("a"), backup));
        IOException refusal =
                assertThrows(IOException.class, () -> hosts.builder("a").start(new Tally()));
        Path mark = data.resolve("a/distrusted");
        assertTrue(refusal.getMessage().contains("an empty one, or delete " + mark), refusal::toString);

        String reason = Files.readString(mark);
        Files.delete(mark);
        assertNull(checkpointedCount());

        Files.writeString(mark, reason);
        Files.delete(data.resolve("a/raft.db"));
        Files.delete(data.resolve("a/raft.db-saves"));
        assertNull(checkpointedCount());
        assertFalse(Files.exists(mark));
    }

    @Test
    void closeOnlyLogsThatTheDirectoryWasDeleted() throws IOException {
        DiskFiles.delete(data.resolve("a"));
        host.close();
        assertTrue(hosts.log.toString().contains("was deleted"), hosts.log::toString);
    }

    @Test
    void closeNeedsNoTimerThreadAndKeepsAnInterrupt() throws Exception {
        node.environment.fsync = log -> node.hang.hit();
        FutureTask<Boolean> closing = new FutureTask<>(() -> {
            Thread.currentThread().interrupt();
            assertThrows(IOException.class, () -> node.closeWhile(() -> node.advance(Duration.ofSeconds(1))));
            return Thread.interrupted();
        });
        // This is the JVM-wide thread that also runs the callbacks of orTimeout.
        CompletableFuture.delayedExecutor(0, TimeUnit.SECONDS, Runnable::run).execute(closing);
        assertTrue(closing.get(1, TimeUnit.MINUTES));
    }

    @Test
    void callbackThatTheExecutorRejectsAvoidsTheCommonPool() throws Exception {
        node.executor = task -> {
            throw new RejectedExecutionException();
        };
        FutureTask<String> callback =
                new FutureTask<>(() -> Thread.currentThread().getName());
        var _ = host.stopped().thenRun(callback);
        node.loop.stop();
        assertTrue(callback.get().startsWith("callbacks of a"), callback.get());
    }
}
