package dev.checkedraft.port;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Message;
import dev.checkedraft.existing.RaftServer;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.testkit.Schedules;
import example.ListNodeAdapter;
import example.TinyRaft;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A call that never returns fails with its stack and its schedule. The calls here advance the watchdog's clock. */
class WatchdogTest {
    private static final ConformOptions OPTIONS =
            ConformOptions.DEFAULT.withNodes(3).withRuns(4, 100);
    private static final long LIMIT = OPTIONS.patience().toSeconds() + Watchdog.GRACE_SECONDS;
    private static final Schedule VOTE = Schedule.parse("nodes 3\ntimeout n1\ndeliver n1 n2 RequestVote 1");

    private static Supplier<Port> onRequestVote(Runnable action) {
        return () -> new TinyRaft() {
            @Override
            public Answer receive(Message message) {
                if (message instanceof Message.RequestVote) {
                    action.run();
                }
                return super.receive(message);
            }
        };
    }

    private static void pass(long seconds) {
        CompletableFuture.runAsync(() -> {
                    for (long k = 0; k < seconds; k++) {
                        Watchdog.tickAll();
                    }
                })
                .join();
    }

    private static void blockUntilInterrupted() {
        pass(LIMIT);
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.park();
        }
    }

    private static Schedule scheduleOfHang(Executable test) {
        String message = assertThrows(AssertionError.class, test).getMessage();
        assertTrue(message.contains("has not returned") && message.contains("receive(WatchdogTest.java:"), message);
        assertFalse(Thread.interrupted());
        return Schedule.parse(message.substring(message.indexOf("\nnodes ")));
    }

    @Test
    void hangInTheGeneratorGivesAScheduleThatHangsAgain() {
        Supplier<Port> port = onRequestVote(WatchdogTest::blockUntilInterrupted);
        Schedule schedule = scheduleOfHang(
                () -> Schedules.forPort(port, OPTIONS).generator(1).next(new Random(1)));
        assertEquals(schedule, scheduleOfHang(() -> Conformance.replay(port, OPTIONS, schedule)));
    }

    @Test
    void hangOfAnExistingImplementationGivesAScheduleThatHangsAgain() {
        Supplier<RaftServer> servers = () -> new ListNodeAdapter() {
            @Override
            public void receive(Object message) {
                blockUntilInterrupted();
            }
        };
        Schedule schedule = scheduleOfHang(() -> Conformance.drive(servers, OPTIONS.withWorkers(1)));
        assertEquals(schedule, scheduleOfHang(() -> Conformance.redrive(servers, OPTIONS, schedule)));
    }

    @Test
    void workersThatIgnoreInterruptsAreAbandoned() {
        CompletableFuture<Void> never = new CompletableFuture<>();
        AtomicInteger stuck = new AtomicInteger();
        Supplier<Port> port = onRequestVote(() -> {
            if (stuck.incrementAndGet() == 2) {
                pass(LIMIT);
            }
            never.join();
        });
        scheduleOfHang(() -> Conformance.check(port, OPTIONS.withWorkers(2)));
        never.complete(null);
    }

    @Test
    void slowCallsPassOnTheCallingThread() {
        Thread caller = Thread.currentThread();
        ConformOptions patient = OPTIONS.withWorkers(1).withPatience(Duration.ofHours(1), Duration.ZERO);
        Supplier<Port> port = onRequestVote(() -> {
            assertSame(caller, Thread.currentThread());
            pass(3_000);
        });
        Conformance.check(port, patient).mustConform();
        Conformance.replay(port, patient, VOTE).mustConform();
    }

    @Test
    @Tag("long") // three JVMs
    void callingThreadThatIgnoresInterruptsFailsUnlessItIsDebugged() throws IOException, InterruptedException {
        String returned = runJvm("-ea", 2, 1);
        assertTrue(returned.contains("deliver n1 n2 RequestVote 1") && returned.contains("still running"), returned);

        String exited = runJvm("-ea", Watchdog.SECONDS_UNTIL_EXIT, 1);
        assertTrue(exited.contains("deliver n1 n2 RequestVote 1") && !exited.contains("still running"), exited);

        runJvm("-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:0", 1_000, 0);
    }

    private static String runJvm(String option, int overdue, int exit) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        Process jvm = new ProcessBuilder(java, option, "-cp", classPath, Overdue.class.getName(), "" + overdue)
                .redirectErrorStream(true)
                .start();
        String output = new String(jvm.getInputStream().readAllBytes(), UTF_8);
        assertEquals(exit, jvm.waitFor(), output);
        return output;
    }

    /** Replays a call that ignores interrupts, and is overdue by the given number of seconds. */
    static final class Overdue {
        private Overdue() {}

        public static void main(String[] args) {
            Supplier<Port> port = onRequestVote(() -> {
                pass(LIMIT + Long.parseLong(args[0]));
                System.out.println("still running");
            });
            Conformance.replay(port, OPTIONS, VOTE).mustConform();
        }
    }
}
