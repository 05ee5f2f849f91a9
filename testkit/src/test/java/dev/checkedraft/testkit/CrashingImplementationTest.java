package dev.checkedraft.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Message;
import dev.checkedraft.existing.RaftServer;
import dev.checkedraft.port.Answer;
import dev.checkedraft.port.Port;
import dev.checkedraft.schedule.Schedule;
import example.ListNodeAdapter;
import example.TinyRaft;
import java.io.EOFException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever an implementation throws gives a shrunk schedule, with the throwable as the cause. */
class CrashingImplementationTest {
    private static final ConformOptions OPTIONS =
            ConformOptions.DEFAULT.withNodes(3).withRuns(2, 50);

    private static Supplier<Port> onMessage(Runnable bug) {
        return () -> new TinyRaft() {
            @Override
            public Answer receive(Message message) {
                bug.run();
                return super.receive(message);
            }
        };
    }

    @SuppressWarnings("unchecked") // throws a checked exception undeclared, as Kotlin and Scala do
    private static <T extends Throwable> void raise(Throwable thrown) throws T {
        throw (T) thrown;
    }

    private static AssertionError failure(ConformReport report) {
        return assertThrows(AssertionError.class, report::mustConform);
    }

    static List<Throwable> throwables() {
        return List.of(new EOFException("short segment"), new Error("unfinished"), new IllegalArgumentException());
    }

    @ParameterizedTest
    @MethodSource("throwables")
    void checkAndGeneratorShrinkTheCrashOfAPort(Throwable thrown) {
        Supplier<Port> port = onMessage(() -> raise(thrown));
        ConformReport report = Conformance.check(port, OPTIONS);
        assertSame(thrown, failure(report).getCause());
        assertTrue(report.schedule().size() <= 2, report.schedule()::toString);

        AssertionError error = assertThrows(
                AssertionError.class,
                () -> Schedules.forPort(port, OPTIONS).generator(1).next(new Random(1)));
        assertSame(thrown, error.getCause());
        assertTrue(error.getMessage().contains("outside @BeforeTry"), error::getMessage);
        Schedule sample =
                Schedule.parse(error.getMessage().substring(error.getMessage().lastIndexOf("\nnodes ")));
        assertEquals(2, sample.size(), sample::text);
        assertSame(thrown, failure(Conformance.replay(port, OPTIONS, sample)).getCause());
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "state", "firstLog", "isWitness", "quorums", "receive", "stop"})
    void eachMethodOfAnExistingImplementationMayThrow(String name) {
        Error thrown = new Error("unfinished");
        Supplier<RaftServer> servers = () -> {
            RaftServer server = new ListNodeAdapter();
            return (RaftServer) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {RaftServer.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals(name)) {
                            throw thrown;
                        }
                        return method.invoke(server, arguments);
                    });
        };
        ConformReport report = Conformance.drive(servers, OPTIONS);
        assertSame(thrown, failure(report).getCause());
        long others = report.schedule().stream()
                .filter(step -> !step.contains("clock ticks"))
                .count();
        assertTrue(others <= 1, report.schedule()::toString);
    }

    @Test
    void reportLocatesAnAssertionAndShowsItsCause() {
        Runnable bug = () -> assertThrows(Error.class, () -> raise(new EOFException("short segment")));
        String message = failure(Conformance.check(onMessage(bug), OPTIONS)).getMessage();
        assertTrue(
                message.matches("(?s).*receive\\(CrashingImplementationTest.java:\\d+\\)\n"
                        + " *caused by java.io.EOFException: short segment.*"),
                message);
    }

    @Test
    void runningOutOfMemoryIsNoFinding() {
        Supplier<Port> port = onMessage(() -> raise(new OutOfMemoryError()));
        Error error = assertThrows(OutOfMemoryError.class, () -> Conformance.check(port, OPTIONS.withWorkers(1)));
        assertTrue(error.getSuppressed()[0].getMessage().contains("\nnodes 3"));
    }

    @Test
    void interruptDoesNotHideACrash() {
        Error thrown = new Error("interrupted");
        Supplier<Port> port = onMessage(() -> {
            Thread.currentThread().interrupt();
            throw thrown;
        });
        assertSame(thrown, failure(Conformance.check(port, OPTIONS)).getCause());
    }

    @Test
    void interruptedWorkerIsNoPass() {
        CompletableFuture<Void> interrupted = new CompletableFuture<>();
        Supplier<Port> port = onMessage(() -> {
            if (Thread.currentThread().getName().equals("conform-1")) {
                Thread.currentThread().interrupt();
                interrupted.complete(null);
            }
            interrupted.join();
        });
        assertThrows(IllegalStateException.class, () -> Conformance.check(port, OPTIONS.withWorkers(2)));
    }
}
