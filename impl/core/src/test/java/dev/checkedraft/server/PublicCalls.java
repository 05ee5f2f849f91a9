package dev.checkedraft.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.kernel.Body;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** A leader with a lease, a snapshot and a write in flight, and valid arguments for each of its public methods. */
final class PublicCalls {
    static final List<String> VOTERS = List.of("a");
    static final long APPLIED_INDEX = 2;

    /** The name of the server's snapshot, whose index is below the applied index. */
    static final String SNAPSHOT = "kept";

    final RaftServer server;
    final Save durable;
    private final Save inFlight;

    PublicCalls(StepObserver observer, LongSupplier clock) {
        ServerBuilder builder =
                RaftServer.builder("a", VOTERS).observer(observer).leases(clock, Duration.ofSeconds(1), Duration.ZERO);
        server = builder.open(builder.create(), 0);
        server.campaign();
        server.propose(new byte[] {1});
        durable = server.takeOutput().save();
        server.saved(durable);
        assertEquals(APPLIED_INDEX, server.takeOutput().appliedIndex());
        server.compact(1, SNAPSHOT);
        inFlight = server.takeOutput().save();
    }

    /** The public instance methods of {@link RaftServer}. */
    static List<Method> methods() {
        return Stream.of(RaftServer.class.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()))
                .sorted(Comparator.comparing(Method::toString))
                .toList();
    }

    Object[] validArguments(Method method) {
        Packet packet = switch (method.getName()) {
            case "receiveSnapshot" -> snapshot("b", "a");
            case "reportSnapshot" -> snapshot("a", "b");
            default -> heartbeat("b", "a");
        };
        Map<Class<?>, Object> byType = Map.of(
                long.class, APPLIED_INDEX,
                String.class, "a",
                byte[].class, new byte[] {2},
                Collection.class, VOTERS,
                Save.class, inFlight,
                Packet.class, packet);
        return Stream.of(method.getParameterTypes()).map(byType::get).toArray();
    }

    Packet heartbeat(String from, String to) {
        return new Packet(server.cluster(), new Body.Append(new AppendEntries(2, from, to, 0, 0, List.of(), 0), 1, 0));
    }

    Packet snapshot(String from, String to) {
        InstallSnapshot message = new InstallSnapshot(2, from, to, new Snapshot(9, 2, Voters.of(VOTERS)), 9);
        return new Packet(server.cluster(), new Body.Install(message, VOTERS, "sent"));
    }

    /** Makes a valid call. Returns what it throws, or null. */
    Throwable thrownBy(Method method) throws IllegalAccessException {
        return thrownBy(method, validArguments(method));
    }

    Throwable thrownBy(Method method, Object[] arguments) throws IllegalAccessException {
        try {
            method.invoke(server, arguments);
            return null;
        } catch (InvocationTargetException e) {
            return e.getCause();
        }
    }
}
