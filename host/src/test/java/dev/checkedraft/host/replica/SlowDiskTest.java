package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.checkedraft.host.disk.MemoryStore;
import dev.checkedraft.host.disk.RowChange.Checkpoint;
import dev.checkedraft.host.disk.RowChange.Stage;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.replica.TestCluster.Request;
import dev.checkedraft.host.snapshot.MemoryLimits;
import dev.checkedraft.host.table.Operation.Write;
import dev.checkedraft.host.table.Proposal;
import dev.checkedraft.host.table.ReplicatedState;
import dev.checkedraft.host.table.Result;
import dev.checkedraft.server.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What waits for a transaction, and what does not. */
class SlowDiskTest {
    private static final long TICK = NodeSettings.TICK.toNanos();

    private final TestCluster cluster = new TestCluster("abc", id -> new Appender());

    @Test
    void readsDoNotWaitForTheDiskAndSteadyWritesTakeTwoTransactions() {
        cluster.start().diskNanos = id -> 4 * TICK;
        long term = cluster.status("a").term();
        List<Request> writes = new ArrayList<>();
        for (int tick = 0; tick < 100; tick++) {
            writes.add(cluster.write("a", "x"));
            assertNull(writes.get(tick).result);
            assertNotNull(cluster.read("b", "").result);
            assertTrue(tick < 8 || writes.get(tick - 8).result != null, "tick " + tick);
            cluster.run(1);
        }
        assertEquals(term, cluster.status("a").term());
    }

    @Test
    void leaderWhoseDiskHangsIsReplacedWithinTwoSeconds() {
        cluster.start().diskNanos = id -> id.equals("a") ? 1000 * TICK : 0;
        Request write = cluster.write("b", "x");
        cluster.run(40);
        assertNotEquals("a", cluster.leader());
        assertEquals(Result.done("x"), write.result);
    }

    @Test
    void checkpointFollowsOneSecondAfterTheFirstUnsavedCommand() throws StoreException {
        cluster.start().write("a", "x");
        long first = cluster.node("a").state().applied();
        for (int tick = 0; tick < 21; tick++) {
            cluster.run(1);
            cluster.write("a", "x");
        }
        for (String id : cluster.names) {
            assertTrue(cluster.store(id).machine().applied() >= first, id);
        }
    }

    /** The gate stays closed after the switch on disk, because a new term has to be persisted, too. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noCheckpointOverwritesAnInstalledSnapshot(boolean closes) throws StoreException {
        cluster.limits = new MemoryLimits(5, 0, 0, Long.MAX_VALUE, 1024);
        cluster.start().write("a", "x");
        cluster.run(2);
        long appliedAt = cluster.now;
        cluster.isolate("c");
        for (int k = 0; k < 40; k++) {
            cluster.write("a", "y");
            cluster.run(1);
            cluster.now = appliedAt; // So c has no checkpoint yet.
        }
        cluster.diskNanos = id -> id.equals("c") ? 1000 * TICK : 0;
        cluster.heal();
        cluster.runUntil(() -> cluster.status("c").lastIndex() > 40);
        cluster.elect("b");
        cluster.run(25);
        cluster.writeTransaction("c");
        if (closes) {
            cluster.close("c");
        } else {
            cluster.turn("c", List.of());
            cluster.writeTransaction("c");
        }
        assertEquals("x" + "y".repeat(40), cluster.store("c").machine().rows().get("key all"));
    }

    @Test
    void nothingIsWrittenOrAcknowledgedAfterAFailedTransaction() throws StoreException {
        List<Runnable> tasks = new ArrayList<>();
        Store store = new MemoryStore();
        DiskQueue queue = new DiskQueue(store, null, tasks::add, new Metrics());
        queue.submit(null, new Stage(1, null), () -> fail("acknowledged"));
        queue.submit(null, new Checkpoint(1, Map.of(), 0, 0), () -> fail("acknowledged"));
        tasks.forEach(Runnable::run);
        assertThrows(NullPointerException.class, queue::poll);
        assertThrows(NullPointerException.class, () -> queue.writeLast(new Checkpoint(2, Map.of(), 0, 0)));
        assertEquals(0, store.machine().applied());
    }

    @Test
    void nodeIsRejoiningUntilItsSnapshotIsDurable() {
        cluster.start().loseDisk("c");
        cluster.diskNanos = id -> 5 * TICK;
        cluster.start("c", false);
        cluster.runUntil(() -> cluster.status("c").role() != Status.Role.REJOINING);
        assertNotNull(cluster.store("c").state());
    }

    @ParameterizedTest
    @ValueSource(ints = {14, 24, 36, 46})
    void leaderStaysIfAllDisksAreSlow(int ticks) {
        cluster.start().diskNanos = id -> ticks * TICK;
        long term = cluster.status("a").term();
        for (int k = 0; k < 20; k++) {
            assertNull(cluster.await(cluster.write("b", "x")).reason());
            cluster.run(7 * k);
        }
        assertEquals(term, cluster.status("a").term());
    }

    /** That is what {@code close} waits for. */
    @Test
    void followerKnowsThatItHasAnUnappliedCommand() {
        cluster.start().write("a", "x");
        assertEquals(
                cluster.node("b").status().applied() + 1,
                cluster.node("b").status().lastCommand());
        cluster.elect("c");
        assertEquals(
                cluster.node("b").status().applied() - 1,
                cluster.node("b").status().lastCommand());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readsDoNotKeepALeaderWithAHungDiskInOffice(boolean hasLeases) {
        cluster.hasLeases = hasLeases;
        cluster.start().run(100);
        cluster.diskNanos = id -> id.equals("a") ? 1000 * TICK : 0;
        cluster.write("a", "x");
        for (int tick = 0; tick < 50; tick++) {
            cluster.read("a", "");
            cluster.run(1);
        }
        assertNotEquals("a", cluster.leader());
    }

    /** A vote takes two transactions. Unless the timers pause for them, every candidate times out before it can win. */
    @ParameterizedTest
    @ValueSource(ints = {15, 24, 46})
    void electionWaitsForDisksThatAreSlowerThanItsTimeout(int ticks) {
        cluster.start().diskNanos = id -> ticks * TICK;
        // Until the nodes are used to such disks, they count as hung, which also pauses the timers.
        for (int k = 0; k < 5; k++) {
            cluster.await(cluster.write("b", "x"));
        }
        cluster.crash("a");
        long term = cluster.status("b").term();
        cluster.runUntil(() -> cluster.await(cluster.write("b", "x")).reason() == null);
        assertTrue(cluster.status("b").term() <= term + 3, cluster.status("b")::toString);
    }

    @Test
    void hungMeansTwiceAsSlowAsRecentTransactionsWithinLimits() throws StoreException {
        Deque<Runnable> tasks = new ArrayDeque<>();
        DiskQueue queue = new DiskQueue(new MemoryStore(), null, tasks::add, new Metrics());
        List<Integer> limits = new ArrayList<>();
        for (int quickOnes : List.of(0, 0, 0, 0, 1, 20)) {
            for (int k = 0; k < quickOnes; k++) {
                queue.submit(null, null, () -> {});
                tasks.remove().run();
            }
            queue.poll();
            queue.tick();
            assertFalse(queue.isSlow());
            queue.submit(null, null, () -> {});
            int ticks = 0;
            for (; ticks < 1000 && !queue.isHung(); ticks++) {
                queue.tick();
                assertTrue(queue.isSlow());
            }
            limits.add(ticks);
            tasks.remove().run();
            queue.poll();
        }
        assertEquals(List.of(12, 24, 48, 55, 55, 12), limits);
    }

    @Test
    void commandThatAnErrorHasCutShortIsNotCheckpointed() throws StoreException {
        TestCluster failing = new TestCluster("a", id -> new Appender() {
                    @Override
                    public boolean grows(String command) {
                        throw new OutOfMemoryError("injected");
                    }
                })
                .start();
        failing.write("a", "x");
        ReplicatedState state = failing.node("a").state();
        assertThrows(OutOfMemoryError.class, () -> state.apply(99, new Proposal(null, 0, new Write(0, 0, "y"))));
        failing.close("a");
        assertNull(failing.store("a").machine().rows().get("key all"));
    }
}
