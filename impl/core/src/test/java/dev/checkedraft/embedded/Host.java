package dev.checkedraft.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.server.Answer;
import dev.checkedraft.server.Command;
import dev.checkedraft.server.Output;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.ServerBuilder;
import dev.checkedraft.server.Status;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A caller of one server, which keeps the duties of the page and no others. Its disk is in memory. */
final class Host {
    /** A state machine: the commands that it has applied, of which the last is known, and its index. */
    record Machine(long index, long count, String last) {
        static final Machine EMPTY = new Machine(0, 0, "");
    }

    /** A packet on its way, with the data of its snapshot if it has one. */
    record Parcel(Packet packet, Machine snapshot, RaftServer sender) {}

    /** Is told of what the host does. */
    interface Listener {
        default void saved(Host host) {}

        default void applied(Host host, Command command) {}

        default void answered(Host host, Answer answer) {}
    }

    final String id;
    final List<byte[]> records = new ArrayList<>();
    final Map<String, Machine> snapshots = new HashMap<>();
    private final Consumer<Parcel> network;
    private final Listener listener;
    Supplier<ServerBuilder> builder;

    /** Null while the host is down. */
    RaftServer server;

    Machine machine = Machine.EMPTY;
    boolean isMachineDurable = false;
    boolean isPaused = false;
    long ticks = 0;

    /** The Outputs that wait for the disk. */
    private final Deque<Output> unsaved = new ArrayDeque<>();

    private int names = 0;

    Host(String id, Supplier<ServerBuilder> builder, Consumer<Parcel> network, Listener listener) {
        this.id = id;
        this.builder = builder;
        this.network = network;
        this.listener = listener;
    }

    void start() {
        crash();
        server = builder.get().start(records, machine.index());
        String needed = server.status().snapshot();
        snapshots.keySet().removeIf(name -> !name.equals(needed));
    }

    void crash() {
        server = null;
        isPaused = false;
        unsaved.clear();
        machine = isMachineDurable ? machine : Machine.EMPTY;
    }

    boolean runs() {
        return server != null && !isPaused;
    }

    boolean leads() {
        return server != null && server.status().role() == Status.Role.LEADER;
    }

    void tick() {
        ticks++;
        server.tick();
    }

    void receive(Parcel parcel) {
        Packet packet = Packet.decode(parcel.packet().encode());
        if (packet.snapshot() == null) {
            server.receive(packet);
        } else {
            server.receiveSnapshot(packet, store(parcel.snapshot()));
        }
    }

    void compact() {
        server.compact(machine.index(), store(machine));
    }

    private String store(Machine state) {
        String name = id + "-" + ++names;
        snapshots.put(name, state);
        return name;
    }

    /** Takes an Output, and checks that {@code hasOutput} does not hide anything. */
    void take() {
        boolean hasOutput = server.hasOutput();
        Output output = server.takeOutput();
        assertTrue(
                hasOutput
                        || (output.record() == null
                                && output.packets().isEmpty()
                                && output.restore() == null
                                && output.commands().isEmpty()
                                && output.answers().isEmpty()
                                && output.unusedSnapshots().isEmpty()),
                () -> id + " has an Output that hasOutput denied: " + output.packets());
        assertTrue(!server.hasOutput(), () -> id + " has an Output right after one was taken");
        unsaved.addLast(output);
    }

    /** Takes an Output, and does all that waits. */
    void turn() {
        take();
        flush();
    }

    void flush() {
        while (!unsaved.isEmpty()) {
            Output output = unsaved.removeFirst();
            save(output);
            finish(output);
        }
    }

    /** Saves the oldest Output, and crashes before it does anything else. */
    void crashAfterSave() {
        if (!unsaved.isEmpty()) {
            save(unsaved.removeFirst());
        }
        crash();
    }

    private void save(Output output) {
        byte[] record = output.record();
        if (output.replacesEarlierRecords()) {
            records.clear();
        }
        if (record != null) {
            records.add(record);
        }
        listener.saved(this);
    }

    private void finish(Output output) {
        for (Packet packet : output.packets()) {
            Machine data = packet.snapshot() == null ? null : snapshot(packet.snapshot());
            network.accept(new Parcel(packet, data, server));
        }
        if (output.restore() != null) {
            assertTrue(snapshot(output.restore()).index() > machine.index(), "a snapshot takes the state machine back");
            machine = snapshot(output.restore());
            assertEquals(machine.index(), output.restoreIndex());
        } else {
            assertEquals(0, output.restoreIndex());
        }
        for (Command command : output.commands()) {
            assertTrue(command.index() > machine.index(), () -> id + " gets " + command + " twice");
            machine = new Machine(command.index(), machine.count() + 1, text(command));
            listener.applied(this, command);
        }
        assertTrue(output.appliedIndex() >= machine.index(), "the applied index falls");
        machine = new Machine(output.appliedIndex(), machine.count(), machine.last());
        for (Answer answer : output.answers()) {
            if (answer.outcome() == Answer.Outcome.DONE) {
                assertNull(answer.reason());
                assertTrue(answer.index() <= machine.index(), () -> answer + " comes before its index is applied");
            } else {
                assertNotNull(answer.reason());
            }
            listener.answered(this, answer);
        }
        for (String name : output.unusedSnapshots()) {
            assertNotNull(snapshots.remove(name), () -> name + " is unused twice");
        }
    }

    private Machine snapshot(String name) {
        assertTrue(snapshots.containsKey(name), () -> id + " needs " + name + ", which it has called unused");
        return snapshots.get(name);
    }

    static String text(Command command) {
        return new String(command.bytes(), StandardCharsets.UTF_8);
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
