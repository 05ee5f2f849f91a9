package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.SimulatedHost.Step;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what only the test double has: steps, coroutines and the determinism check. */
class SimulatedHostTest {
    /** Appends each command with its index to one row. */
    private static class Journal implements StateMachine {
        @Override
        public String apply(String command, Table table) {
            table.put("all", Objects.requireNonNullElse(table.get("all"), "") + command + table.index());
            return command;
        }

        @Override
        public String query(String question, Table table) {
            return Objects.requireNonNullElse(table.get("all"), "");
        }
    }

    private static SimulatedHost host(Step... steps) {
        return new SimulatedHost(Journal::new, List.of(steps));
    }

    private static AssertionError assertFailsWith(String text, Executable test) {
        AssertionError failure = assertThrows(AssertionError.class, test);
        assertTrue(failure.getMessage().contains(text), failure.getMessage());
        return failure;
    }

    /** Users commit step lists as regression tests, so these results must never change. */
    @ParameterizedTest
    @CsvSource({
        "OK, , a4b6",
        "POSTPONE, , b4a6",
        "BUSY, BUSY, b4",
        "STOPPED, STOPPED, b4",
        "LOSE_REQUEST, UNKNOWN, b4",
        "LOSE_REPLY, UNKNOWN, a4b6",
        "TIME_OUT, UNKNOWN, b4a6",
        "FULL, FULL, b6",
        "DROP_SESSION, NO_SESSION, b4"
    })
    void stepDecidesTheRequestAtTheHead(Step step, Reason reason, String applied) {
        SimulatedHost host = host(Step.OK, step);
        CompletableFuture<String> first = host.write(host.openSession().join(), 1, "a");
        assertEquals("b", host.write("b").join());
        host.run();
        assertEquals(reason, Hosts.reason(first));
        assertEquals(applied, host.read("").join());
    }

    @Test
    void heldWriteLandsAfterAllOthers() {
        SimulatedHost host = host(Step.HOLD);
        CompletableFuture<String> held = host.write("a");
        host.write("b").join();
        host.write("c").join();
        assertEquals(Reason.UNKNOWN, Hosts.reason(held));
        assertEquals("b2c4", host.read("").join());
        host.run();
        assertEquals("b2c4a6", host.read("").join());
    }

    /** Like the steps, this order must never change. */
    @Test
    void clientsTakeTurnsWhenTheyWait() {
        SimulatedHost host = host(Step.POSTPONE);
        List<String> replies = new ArrayList<>();
        host.run(
                () -> List.of("a", "b")
                        .forEach(command -> replies.add(host.write(command).join())),
                () -> List.of("x", "y")
                        .forEach(command -> replies.add(host.write(command).join())));
        assertEquals(List.of("x", "a", "y", "b"), replies);
        host.run(() -> assertEquals("x2a4y6b8", host.read("").join()));
    }

    @Test
    void dependentStagesAndBlockingCallbacksAdvanceTheSimulation() {
        SimulatedHost host = host();
        Supplier<String> client = () -> host.write("a")
                .orTimeout(0, TimeUnit.SECONDS)
                .thenComposeAsync(reply -> host.write("b"))
                .thenApply(reply -> host.read("").join())
                .join();
        assertEquals("a2b4", client.get());
        host.run(() -> assertEquals("a2b4a6b8", client.get()));
    }

    @Test
    void runCompletesTheFuturesOfAnAsynchronousClient() {
        SimulatedHost host = host();
        CompletableFuture<Void> both = CompletableFuture.allOf(host.write("a"), host.write("b"));
        assertFalse(both.isDone());
        host.run();
        assertTrue(both.isDone());
    }

    @Test
    void findsStateInAField() {
        Supplier<StateMachine> counting = () -> new Journal() {
            private int count = 0;

            @Override
            public String apply(String command, Table table) {
                table.put("count", Integer.toString(++count));
                return "";
            }
        };
        SimulatedHost host = new SimulatedHost(counting, List.of());
        host.write("a").join();
        assertFailsWith(
                "a restart or an upgrade: \"\", with the rows {count=1}",
                () -> host.write("b").join());
    }

    @Test
    void findsACacheThatOnlyASnapshotWouldMakeStale() {
        Supplier<StateMachine> caching = () -> new Journal() {
            private String cached = null;

            @Override
            public String apply(String command, Table table) {
                cached = null;
                return super.apply(command, table);
            }

            @Override
            public String query(String question, Table table) {
                cached = Objects.requireNonNullElse(cached, super.query(question, table));
                return cached;
            }
        };
        SimulatedHost host = new SimulatedHost(caching, List.of());
        host.read("").join();
        host.write("a").join();
        assertFailsWith("replaced its rows", () -> host.read("").join());
    }

    @Test
    void exceptionInANewVersionFailsTheTestEvenIfACallbackSwallowsIt() {
        StateMachine broken = new Journal() {
            @Override
            public String apply(String command, Table table) {
                throw new IllegalStateException("unknown command");
            }
        };
        AtomicBoolean isFirst = new AtomicBoolean(true);
        SimulatedHost host = new SimulatedHost(() -> isFirst.getAndSet(false) ? new Journal() : broken, List.of());
        CompletableFuture<String> swallowing =
                host.read("").thenApply(reply -> host.write("a").join()).exceptionally(thrown -> "");
        AssertionError failure = assertFailsWith("unknown command", swallowing::join);
        assertSame(failure, assertThrows(AssertionError.class, () -> host.read("")));
    }

    @Test
    void findsVersionsThatDisagreeOnGrowsWithoutAFullStep() {
        StateMachine next = new Journal() {
            @Override
            public boolean grows(String command) {
                return false;
            }
        };
        AtomicBoolean isFirst = new AtomicBoolean(true);
        SimulatedHost host = new SimulatedHost(() -> isFirst.getAndSet(false) ? new Journal() : next, List.of());
        assertFailsWith("on a full table", () -> host.write("a").join());
    }

    @Test
    void assertionInACallbackThatNobodyJoinsFailsTheRun() {
        SimulatedHost host = host(Step.BUSY);
        CompletableFuture<?> busy = host.write("a").thenAccept(reply -> {});
        host.run();
        assertEquals(Reason.BUSY, Hosts.reason(busy));
        var _ = host.write("a").thenAccept(reply -> assertEquals("b", reply));
        assertFailsWith("expected: <b>", host::run);
    }

    @Test
    void failingClientKeepsItsStackTraceAndEndsTheOthers() throws InterruptedException {
        SimulatedHost host = host();
        RuntimeException bug = new IllegalStateException("bug");
        List<Thread> waiting = new ArrayList<>();
        AtomicBoolean hasContinued = new AtomicBoolean();
        Runnable waits = () -> {
            waiting.add(Thread.currentThread());
            host.write("a").join();
            hasContinued.set(true);
        };
        Runnable fails = () -> {
            throw bug;
        };
        assertArrayEquals(
                bug.getStackTrace(),
                assertFailsWith("bug", () -> host.run(waits, fails)).getStackTrace());
        waiting.get(0).join();
        assertFalse(hasContinued.get());
    }

    @Test
    void endlessRetryFailsAlsoIfItsRequestTakesNoStep() {
        SimulatedHost host = host();
        Runnable client = () -> {
            while (true) {
                assertEquals(Reason.INVALID, Hosts.reason(host.write(0, 0, "a")));
            }
        };
        assertFailsWith("forever", () -> host.run(client));
    }

    @Test
    void misuseFailsWithAnExplanation() {
        SimulatedHost nested = host();
        assertFailsWith("within another run", () -> nested.run(nested::run));

        assertFailsWith(
                "no request is open",
                () -> host().read("")
                        .thenCompose(reply -> new CompletableFuture<>())
                        .join());

        SimulatedHost shared = host();
        CompletableFuture.supplyAsync(() -> shared.read("").join(), task -> new Thread(task, "timer").start())
                .exceptionally(thrown -> null)
                .join();
        assertFailsWith("found the thread timer", shared::run);
    }

    /** While it shrinks, jqwik 1.9.3 moves elements between lists of different types. */
    @Test
    @SuppressWarnings("unchecked") // as jqwik does
    void foreignElementAmongTheStepsIsNotAFailedRun() {
        List<Step> polluted = (List<Step>) (List<?>) List.of(10);
        assertThrows(ClassCastException.class, () -> new SimulatedHost(Journal::new, polluted));
    }

    @Test
    @Tag("real-time") // waits for ten seconds
    void clientThatBlocksOnAForeignFutureFails() {
        CompletableFuture<String> foreign = new CompletableFuture<>();
        assertFailsWith("client 1 blocks on something other", () -> host().run(foreign::join));
        foreign.complete("");
    }

    @Test
    void everyWayOfWaitingAdvancesTheSimulationAndNoTimeoutExpires() throws Exception {
        SimulatedHost host = host();
        assertEquals("a", host.write("a").get(0, TimeUnit.SECONDS));
        CompletableFuture<String> write =
                host.write("b").orTimeout(0, TimeUnit.SECONDS).completeOnTimeout("late", 0, TimeUnit.SECONDS);
        new CompletableFuture<>()
                .completeOnTimeout("after both timers", 0, TimeUnit.SECONDS)
                .join();
        assertEquals("b", write.get());
    }

    @Test
    void findsACacheInApplyThatOnlyASnapshotWouldMakeStale() {
        Supplier<StateMachine> caching = () -> new Journal() {
            private String cached = null;

            @Override
            public String apply(String command, Table table) {
                cached = Objects.requireNonNullElse(cached, query("", table)) + command;
                table.put("all", cached);
                return "";
            }
        };
        SimulatedHost host = new SimulatedHost(caching, List.of());
        host.write("a").join();
        assertFailsWith("replaced its rows", () -> host.write("b").join());
    }
}
