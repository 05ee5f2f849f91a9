package dev.checkedraft.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Voters;
import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceFormatException;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.trace.TraceWriter;
import dev.checkedraft.validate.TraceValidator;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks rules whose violation lets a user's test pass without checking. Each rule is applied by reflection to every
 * matching signature of api.txt, so a new method needs no new test.
 */
class ApiRulesTest {
    private static final List<String> SERVERS = List.of("a", "b", "c");

    @Test
    void withMethodsKeepEveryOtherField() throws Exception {
        List<Executable> calls = ApiTest.calls().stream()
                .filter(call -> call.getName().matches("with[A-Z].*") && returnsOwnType(call))
                .toList();
        assertTrue(calls.size() > 15, calls::toString);
        List<String> wrong = new ArrayList<>();
        for (Executable call : calls) {
            Object before = new Samples(0).of(call.getDeclaringClass());
            Object after = ((Method) call).invoke(before, new Samples(1).arguments(call));
            List<String> changed = new ArrayList<>();
            for (RecordComponent component : call.getDeclaringClass().getRecordComponents()) {
                Method accessor = component.getAccessor();
                if (!Objects.equals(accessor.invoke(before), accessor.invoke(after))) {
                    changed.add(component.getName());
                }
            }
            if (changed.size() > call.getParameterCount()) {
                wrong.add(call + " changes " + changed);
            }
        }
        assertEquals(List.of(), wrong);
    }

    @Test
    void constructorsAndFactoriesCopyCollections() throws Exception {
        List<Executable> calls = ApiTest.calls().stream()
                .filter(call -> call instanceof Constructor || returnsOwnType(call))
                .filter(call -> Stream.of(call.getParameterTypes())
                        .anyMatch(type -> type == Map.class || Collection.class.isAssignableFrom(type)))
                .toList();
        assertTrue(calls.size() > 50, calls::toString);
        List<String> wrong = new ArrayList<>();
        for (Executable call : calls) {
            Samples samples = new Samples(0);
            try {
                Object made = make(call, samples);
                String before = contents(made, 4);
                samples.clearCollections();
                if (!before.equals(contents(made, 4))) {
                    wrong.add(call + " keeps its argument");
                }
            } catch (InvocationTargetException e) {
                wrong.add(call + " needs other sample arguments: " + e.getCause());
            }
        }
        assertEquals("", String.join("\n", wrong));
    }

    private static boolean returnsOwnType(Executable call) {
        return call instanceof Method method && method.getReturnType() == method.getDeclaringClass();
    }

    private static Object make(Executable call, Samples samples) throws ReflectiveOperationException {
        Object[] arguments = samples.arguments(call);
        Class<?> type = call.getDeclaringClass();
        // Replaces the sample arguments that a call would reject.
        switch (type.getSimpleName() + "." + (call instanceof Method ? call.getName() : "new")) {
            case "Config.new" -> System.arraycopy(new Object[] {10, 20}, 0, arguments, 2, 2);
            case "Setup.new" -> System.arraycopy(new Object[] {10, 20}, 0, arguments, 1, 2);
            case "AppendEntries.new" -> arguments[2] = "other";
            case "Answer.read" -> arguments[0] = arguments.length == 2 ? "{}" : "{\"number\":1}";
            case "StateFields.of" ->
                arguments[0] = RaftNode.restart(Config.of("a", List.of("a"), 0), DurableState.INITIAL);
            case "SimulatedHost.new" ->
                arguments[0] = (Supplier<?>) () -> Proxy.newProxyInstance(
                        type.getClassLoader(), new Class<?>[] {StateMachine.class}, (self, method, given) -> null);
            case "Message.of" -> {
                arguments[0] = MessageKind.APPEND_ENTRIES;
                Map<String, Object> fields = new Message.AppendEntries(1, "a", "b", 0, 0, List.of(), 0).fields();
                fields.put("entries", samples.collection(List.class, Entry.class));
                arguments[1] = fields;
            }
            default -> {}
        }
        if (call instanceof Constructor<?> constructor) {
            return constructor.newInstance(arguments);
        }
        Object receiver = Modifier.isStatic(call.getModifiers()) ? null : new Samples(1).receiver(type);
        return ((Method) call).invoke(receiver, arguments);
    }

    /** Describes a value, including the private fields of our own classes down to the given depth. */
    private static String contents(Object value, int depth) throws IllegalAccessException {
        if (value instanceof Collection || value instanceof Map) {
            return value.toString();
        } else if (value == null || depth == 0 || !value.getClass().getName().startsWith("dev.checkedraft.")) {
            return "";
        }
        List<String> parts = new ArrayList<>();
        for (Field field : value.getClass().getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers())) {
                field.setAccessible(true);
                parts.add(contents(field.get(value), depth - 1));
            }
        }
        return parts.toString();
    }

    private static TraceHeader header(List<String> servers, Set<String> observes, Set<String> omits) {
        return new TraceHeader(servers, observes, Map.of(), omits);
    }

    private static TraceHeader header(Quorums quorums, Map<String, Map<String, Object>> initial) {
        return new TraceHeader(TraceHeader.ANY_RAFT, SERVERS, Set.of(), Map.of(), Set.of(), quorums, initial);
    }

    @Test
    void headerInMemoryIsRejectedLikeItsFile() {
        for (TraceHeader header : List.of(
                header(SERVERS, Set.of("term"), Set.of()),
                header(SERVERS, Set.of(), Set.of("Heartbeats")),
                header(List.of("a", "a"), Set.of(), Set.of()),
                header(new Quorums(1, 1), Map.of()),
                header(null, Map.of("a", Map.of("term", 1L))),
                header(null, Map.of("d", Map.of("currentTerm", 1L))),
                header(null, Map.of("a", Map.of("role", "Leader"))))) {
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            new TraceWriter(file, header).close();
            String problem = assertThrows(
                            TraceFormatException.class,
                            () -> TraceReader.open(
                                    new ByteArrayInputStream(file.toByteArray()), "file", TraceLimits.DEFAULT),
                            header::toString)
                    .problem();
            String message = assertThrows(IllegalArgumentException.class, () -> TraceValidator.open(header))
                    .getMessage();
            // A header in memory may have the fields of version 2, so the lists of valid names differ.
            assertTrue(message.contains(problem.substring(0, 15)), message + " / " + problem);
        }
    }

    @Test
    void headerInMemoryMayHaveAnyServerNames() {
        TraceValidator validator = TraceValidator.open(header(List.of("node 1"), Set.of(), Set.of()));
        assertTrue(validator.feed(TraceEvent.of(Action.START_ELECTION, "node 1", new StateFields())));
    }

    /** StateFields.initial and StateFields.of include the votes and matchIndex of a follower, which a file omits. */
    @Test
    void initialStateInMemoryMayHaveEveryFieldOfAFollower() {
        RaftNode node =
                RaftNode.restart(Config.of("a", SERVERS, 0), new DurableState(new HardState(3, null), List.of()));
        for (StateFields state :
                List.of(StateFields.initial().currentTerm(3), StateFields.of(node, List.of("b", "c")))) {
            TraceHeader header = header(null, Map.of("a", state.map()));
            assertTrue(acceptsElection(header, 4));
            assertFalse(acceptsElection(header, 1));
        }
        for (StateFields state : List.of(
                StateFields.initial().votesGranted(List.of("b")),
                StateFields.initial().matchIndex(Map.of("b", 1L)))) {
            TraceHeader header = header(null, Map.of("a", state.map()));
            assertThrows(IllegalArgumentException.class, () -> TraceValidator.open(header));
        }
    }

    @Test
    void headerInMemoryMayHaveAnyVersionAndAbout() {
        Membership membership = new Membership(Voters.of(SERVERS), true);
        Map<String, String> about = new HashMap<>();
        IntStream.range(0, 200).forEach(k -> about.put("key" + k, "value"));
        for (TraceHeader header : List.of(
                new TraceHeader(
                        TraceHeader.ANY_RAFT, SERVERS, Set.of(), Map.of(), Set.of(), null, Map.of(), membership),
                new TraceHeader(TraceHeader.MEMBERS, SERVERS, Set.of(), Map.of(), Set.of(), null, Map.of()),
                new TraceHeader(SERVERS, Set.of(), about))) {
            assertTrue(acceptsElection(header, 1));
            assertFalse(acceptsElection(header, 2));
        }
    }

    private static boolean acceptsElection(TraceHeader header, long term) {
        return TraceValidator.open(header)
                .feed(TraceEvent.of(Action.START_ELECTION, "a", new StateFields().currentTerm(term)));
    }

    /** A method that takes a header and returns a verdict, evidence or a validator must reject a misspelled field. */
    @Test
    void everyValidationChecksItsHeader() throws IOException, ClassNotFoundException {
        TraceEvent event = TraceEvent.of(Action.START_ELECTION, "a", new StateFields());
        Map<Class<?>, Object> arguments = Map.of(
                TraceHeader.class, header(SERVERS, Set.of("term"), Set.of()),
                List.class, List.of(event),
                Path.class, Path.of("../spec"),
                ValidatorOptions.class, ValidatorOptions.DEFAULT,
                String.class, "trace");
        List<Method> methods = ApiTest.calls().stream()
                .filter(call -> List.of(call.getParameterTypes()).contains(TraceHeader.class))
                .flatMap(call -> call instanceof Method method ? Stream.of(method) : Stream.empty())
                .filter(method -> method.getReturnType().getPackageName().matches(".*\\.(replay|validate)"))
                .toList();
        assertTrue(methods.size() >= 5, methods::toString);
        for (Method method : methods) {
            Object[] given =
                    Stream.of(method.getParameterTypes()).map(arguments::get).toArray();
            Throwable thrown = assertThrows(
                            InvocationTargetException.class, () -> method.invoke(null, given), method::toString)
                    .getCause();
            assertTrue(String.valueOf(thrown.getMessage()).contains("\"term\""), method + ": " + thrown);
        }
    }
}
