package dev.checkedraft.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.InvalidInputException;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.ServerCalls;
import dev.checkedraft.kernel.Kernel;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A throwable in a step stops the server for good, and never looks like a rejected argument. */
class FailStopTest {
    /** What the next callback throws; null once it has. */
    private Throwable fault = null;

    static List<Throwable> faults() {
        AppendEntriesResponse rejection = new AppendEntriesResponse(1, "a", "b", false, 1);
        return List.of(
                new IllegalArgumentException("injected"),
                new NumberFormatException("injected"),
                new IllegalStateException("injected"),
                assertThrows(InvalidInputException.class, () -> ServerCalls.acknowledgement(rejection, 0)),
                new ArithmeticException("injected"),
                new AssertionError("injected"),
                new OutOfMemoryError("injected"));
    }

    private void throwFault() throws Throwable {
        Throwable once = fault;
        fault = null;
        if (once != null) {
            throw once;
        }
    }

    private <T> T faulty(Class<T> type, T original) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            throwFault();
            return method.invoke(original, arguments);
        };
        return type.cast(Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, handler));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void observerThrows(Throwable thrown) throws IllegalAccessException {
        assertEquals(
                "changeVoters propose readIndex receive receiveSnapshot saved takeOutput transferLeadership",
                methodsStoppedBy(thrown, faulty(StepObserver.class, StepObserver.NONE), () -> 0));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void clockThrows(Throwable thrown) throws IllegalAccessException {
        assertEquals(
                "campaign changeVoters readIndex status tick transferLeadership",
                methodsStoppedBy(thrown, StepObserver.NONE, faulty(LongSupplier.class, () -> 0)));
    }

    /** Calls each method on a new server, and returns the names of those that reach the faulty callback. */
    private String methodsStoppedBy(Throwable cause, StepObserver observer, LongSupplier clock)
            throws IllegalAccessException {
        Set<String> stopped = new TreeSet<>();
        for (Method method : PublicCalls.methods()) {
            fault = null;
            PublicCalls calls = new PublicCalls(observer, clock);
            fault = cause;
            Throwable thrown = calls.thrownBy(method);
            if (fault == null) {
                boolean isWrapped = cause instanceof IllegalArgumentException || cause instanceof InvalidInputException;
                assertSame(cause, isWrapped ? causeOfStop(thrown, method) : thrown, method::toString);
                assertStopped(calls, cause);
                stopped.add(method.getName());
            }
        }
        return String.join(" ", stopped);
    }

    @ParameterizedTest
    @MethodSource("dev.checkedraft.server.PublicCalls#methods")
    void policyThrows(Method method) throws ReflectiveOperationException {
        PublicCalls calls = new PublicCalls(StepObserver.NONE, () -> 0);
        Throwable thrown = thrownWhileBroken(calls, "policy", method);
        assertStopped(calls, assertInstanceOf(NullPointerException.class, thrown));
    }

    /** Some methods reach no callback through which a test could throw an {@link Error}. */
    @Test
    void everyMethodCatchesEveryThrowable() throws IOException {
        List<String> handlers = Pattern.compile("catch \\([^}]*}")
                .matcher(Files.readString(Path.of("src/main/java/dev/checkedraft/server/RaftServer.java")))
                .results()
                .map(handler -> handler.group().replaceAll("\\s+", " "))
                .distinct()
                .toList();
        assertEquals(List.of("catch (Throwable e) { throw failStop.stop(e); }"), handlers);
    }

    @Test
    void kernelThrows() throws ReflectiveOperationException {
        Set<String> stopped = new TreeSet<>();
        for (Method method : PublicCalls.methods()) {
            PublicCalls calls = new PublicCalls(StepObserver.NONE, () -> 0);
            Throwable thrown = thrownWhileBroken(calls, "kernel", method);
            if (thrown != null) {
                assertStopped(calls, thrown);
                stopped.add(method.getName());
            }
        }
        assertEquals(
                "changeVoters compact offerSnapshot propose readIndex receiveSnapshot saved takeOutput transferLeadership",
                String.join(" ", stopped));
    }

    /** The policy registers two peers at once, so the core tracks only the second and later rejects the first. */
    @Test
    void coreRejectsAnArgumentOfThePolicy() throws ReflectiveOperationException {
        PublicCalls calls = new PublicCalls(StepObserver.NONE, () -> 0);
        Config config = ((Settings) part(calls.server, "settings")).config(List.of("a", "b", "c"));
        ((Kernel) part(calls.server, "kernel")).controls().node().addServer(config);

        Throwable thrown =
                assertThrows(IllegalStateException.class, () -> calls.server.changeVoters(List.of("a", "b")));

        assertStopped(calls, assertInstanceOf(IllegalArgumentException.class, thrown.getCause()));
    }

    @Test
    void kernelVetoesDeletionOfTheLatestSnapshot() throws ReflectiveOperationException {
        PublicCalls calls = new PublicCalls(StepObserver.NONE, () -> 0);
        ((Snapshots) part(part(calls.server, "policy"), "snapshots")).refs().release(PublicCalls.SNAPSHOT);

        Throwable thrown = assertThrows(AssertionError.class, calls.server::takeOutput);

        assertTrue(thrown.getMessage().endsWith("must not be deleted"), thrown::toString);
        assertStopped(calls, thrown);
    }

    /** Makes a call while the fields of one part of the server are null, except what argument validation reads. */
    private static Throwable thrownWhileBroken(PublicCalls calls, String name, Method method)
            throws ReflectiveOperationException {
        Object part = part(calls.server, name);
        Map<Field, Object> values = new HashMap<>();
        for (Field field : part.getClass().getDeclaredFields()) {
            if (!field.getType().isPrimitive()
                    && !Modifier.isStatic(field.getModifiers())
                    && !field.getName().equals("controls")) {
                field.setAccessible(true);
                values.put(field, field.get(part));
                field.set(part, null);
            }
        }
        Throwable thrown = calls.thrownBy(method);
        for (Map.Entry<Field, Object> value : values.entrySet()) {
            value.getKey().set(part, value.getValue());
        }
        return thrown;
    }

    private static Object part(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    private static void assertStopped(PublicCalls calls, Throwable cause) throws IllegalAccessException {
        for (Method method : PublicCalls.methods()) {
            assertEquals("a", calls.server.status().id());
            if (!method.getName().equals("status")) {
                assertSame(cause, causeOfStop(calls.thrownBy(method), method), method::toString);
                Object[] invalid = Stream.of(method.getParameterTypes())
                        .map(type -> type == long.class ? Long.valueOf(-1) : null)
                        .toArray();
                assertSame(cause, causeOfStop(calls.thrownBy(method, invalid), method), method::toString);
            }
        }
        assertThrows(IllegalStateException.class, () -> ServerInternals.timeOut(calls.server));
    }

    private static Throwable causeOfStop(Throwable thrown, Method method) {
        return assertInstanceOf(IllegalStateException.class, thrown, method::toString)
                .getCause();
    }
}
