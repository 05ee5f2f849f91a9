package dev.checkedraft.lockstep.cluster;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import dev.checkedraft.server.Packet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Simulates the application around one server of a {@link SimulatedCluster}: its disk, clock and state machine. It
 * talks to the server only through the lockstep protocol (LOCKSTEP.md), so the server may be Java or a port.
 */
final class Host {
    private static final Line NO_STATUS = Line.of("ok role=FOLLOWER");

    /** The server's name, as a protocol token. */
    final String id;

    boolean isPaused = false;
    boolean isDiskHanging = false;

    /** Whether the host neither reports snapshot transfers nor creates the snapshots that the server requests. */
    boolean ignoresSnapshots = false;

    private final ClusterSetup setup;
    private final SeededRandom random;
    private final SimulatedCluster.Servers servers;
    private final PacketNetwork network;
    private final Clients clients;
    private final boolean isMachineDurable;
    private final double clockRate;
    private final Map<String, ChecksumMachine> snapshots = new HashMap<>();
    private Disk disk;
    private ChecksumMachine machine = ChecksumMachine.EMPTY;
    private int incarnation = 0;
    private int snapshotCount = 0;

    /** The server, as a function from input to answer; null while the host is down. */
    private @Nullable UnaryOperator<String> server = null;

    /** The Output whose record is being written; null if there is none. */
    private @Nullable Line pendingOutput = null;

    private Line status = NO_STATUS;
    private boolean hasOutput = false;

    private long clockNanos = 0;
    private long reportedClockNanos = 0;

    Host(
            String id,
            ClusterSetup setup,
            SeededRandom random,
            SimulatedCluster.Servers servers,
            PacketNetwork network,
            Clients clients) {
        this.id = id;
        this.setup = setup;
        this.random = random;
        this.servers = servers;
        this.network = network;
        this.clients = clients;
        disk = new Disk(random);
        isMachineDurable = random.oneIn(2);
        clockRate = setup.stepNanos == 1 ? 1 : random.oneOf(0.96, 1.0, 1.04);
    }

    // Starts and crashes ----------------------------------------------------------------------------------------------

    void start() {
        crash();
        server = servers.next(id);
        incarnation++;
        if (incarnation == 1) {
            writeInitialRecord();
        }
        // The clock sometimes starts just before it wraps around, as an unsigned or a signed number.
        clockNanos = random.oneIn(8) ? random.oneOf(random.nextLong(), -20L, Long.MAX_VALUE - 20) : random.below(3);
        reportedClockNanos = clockNanos;
        call(startInput() + setup.settings(clockNanos));
        refreshStatus();
        if (setup.has(Feature.SNAPSHOTS)) {
            String currentSnapshot = status.fields().get("snapshot");
            snapshots.keySet().removeIf(name -> !name.equals(currentSnapshot));
        }
    }

    /** Writes the initial record, with the backup or the initial term that the setup has chosen. */
    private void writeInitialRecord() {
        boolean hasBackup = setup.backupIndex > 0 && setup.initialVoters.contains(id);
        String backup =
                hasBackup ? " " + setup.backupIndex + " " + addSnapshot(new ChecksumMachine(setup.backupIndex, 0)) : "";
        byte[] state = Tokens.bytes(
                call("create " + identity() + backup + setup.clusterName()).field("bytes"));
        for (Field field : Formats.read(state).parts()) {
            if (field.name().equals("currentTerm") && setup.initialTerm > 0) {
                state = Formats.splice(state, field.from(), field.to(), Formats.varint(setup.initialTerm));
            }
        }
        write(Tokens.hex(state));
    }

    private String identity() {
        return id + " " + Tokens.list(setup.initialVoters);
    }

    private String startInput() {
        if (disk.isEmpty()) {
            return "rejoin " + identity() + " " + new UUID(setup.servers.indexOf(id), incarnation);
        }
        try {
            return "open " + identity() + " " + Tokens.hex(disk.state().encode()) + " " + machine.index();
        } catch (IllegalArgumentException e) {
            throw new Violation(id + " has persisted records that cannot be replayed: " + e.getMessage());
        }
    }

    void crash() {
        server = null;
        pendingOutput = null;
        status = NO_STATUS;
        isPaused = false;
        isDiskHanging = false;
        machine = isMachineDurable ? machine : ChecksumMachine.EMPTY;
    }

    /** Takes the server's output, persists its pending record, if any, and crashes before the server learns of that. */
    void crashAfterSave() {
        if (isRunning()) {
            takeOutput();
        }
        if (pendingOutput != null) {
            write(pendingOutput.field("save"));
        }
        crash();
    }

    /** Crashes, and loses the disk, the snapshots and the state machine. The next start rejoins the cluster. */
    void loseDisk() {
        crash();
        disk = new Disk(random);
        snapshots.clear();
        machine = ChecksumMachine.EMPTY;
    }

    // Inputs ----------------------------------------------------------------------------------------------------------

    /** Sends the server an input, which it must accept. A clock change is reported first, except for takeOutput. */
    Line call(String input) {
        if (clockNanos != reportedClockNanos && !input.equals("takeOutput")) {
            reportedClockNanos = clockNanos;
            call("clock " + Long.toUnsignedString(clockNanos));
        }
        UnaryOperator<String> running = server;
        if (running == null) {
            throw new IllegalStateException(id + " is down");
        }
        String text = running.apply(input);
        Line answer = Line.of(text);
        if (!answer.isOk()) {
            throw new Violation(id + " answers " + Line.of(input).head() + " with: " + text);
        }
        hasOutput = answer.has("hasOutput");
        return answer;
    }

    void advanceClock() {
        clockNanos += setup.has(Feature.LEASES) ? Math.round(clockRate * (double) setup.stepNanos) : 0;
    }

    void refreshStatus() {
        status = call(setup.has(Feature.REPLICATION) ? "status" : "role");
    }

    void receive(PacketEnvelope envelope) {
        ChecksumMachine data = envelope.snapshot();
        call(
                data == null
                        ? "receive " + envelope.packet()
                        : "receiveSnapshot " + envelope.packet() + " " + addSnapshot(data));
    }

    void onSnapshotTransferEnd(PacketEnvelope envelope) {
        if (isUp() && envelope.incarnation() == incarnation && !ignoresSnapshots) {
            call("reportSnapshot " + envelope.packet());
        }
    }

    void compact() {
        // A durable state machine can take the place of a snapshot.
        boolean skipsSnapshot = isMachineDurable && random.oneIn(2);
        call("compact " + machine.index() + (skipsSnapshot ? "" : " " + addSnapshot(machine)));
    }

    private String addSnapshot(ChecksumMachine state) {
        String name = "s" + ++snapshotCount;
        snapshots.put(name, state);
        return name;
    }

    // Outputs ---------------------------------------------------------------------------------------------------------

    void takeOutput() {
        Line output = call("takeOutput");
        if (output.fields().containsKey("save")) {
            Violation.unless(pendingOutput == null, id, "issues a second Save before the first is durable");
            pendingOutput = output;
        }
        processOutput(output);
    }

    /** Completes the pending write, unless the disk is hanging. */
    void flush() {
        Line output = pendingOutput;
        if (output == null || isDiskHanging) {
            return;
        }
        pendingOutput = null;
        write(output.field("save"));
        call("saved");
    }

    private void write(String record) {
        try {
            disk.write(record);
        } catch (IllegalArgumentException e) {
            throw new Violation(id + " saves a record that the Java server cannot read: " + e.getMessage());
        }
    }

    private void processOutput(Line output) {
        output.items("packets").forEach(this::send);
        apply(output);
        output.items("answers").forEach(answer -> clients.onAnswer(this, Tokens.parts(answer, 4)));
        for (String name : output.items("unusedSnapshots")) {
            Violation.unless(snapshots.remove(name) != null, id, "reports an unknown snapshot as unused");
        }
        if (output.has("wantsSnapshot") && !ignoresSnapshots) {
            long index = random.oneIn(2) ? machine.index() : clients.lastCommandUpTo(machine.index());
            call("offerSnapshot " + index + " " + addSnapshot(machine));
        }
        if (output.has("hasStatus")) {
            refreshStatus();
        }
    }

    private void send(String token) {
        Packet packet;
        try {
            packet = Packet.decode(Tokens.bytes(token));
        } catch (IllegalArgumentException e) {
            throw new Violation(id + " sends a packet that the Java server rejects: " + e.getMessage());
        }
        String name = packet.snapshot();
        ChecksumMachine data = name == null ? null : snapshot(Tokens.ofName(name));
        network.send(new PacketEnvelope(token, packet.type(), this, incarnation, Tokens.ofName(packet.to()), data));
    }

    private void apply(Line output) {
        for (String restore : output.items("restore")) {
            List<String> parts = Tokens.parts(restore, 2);
            advanceTo(new ChecksumMachine(
                    Tokens.number(parts.get(0)), snapshot(parts.get(1)).checksum()));
        }
        for (String command : output.items("commands")) {
            List<String> parts = Tokens.parts(command, 2);
            long index = Tokens.number(parts.get(0));
            Violation.unless(index > machine.index(), id, "delivers a command twice");
            advanceTo(machine.apply(index, parts.get(1)));
            clients.onApply(this, machine, parts.get(1));
        }
        advanceTo(new ChecksumMachine(Tokens.number(output.field("applied")), machine.checksum()));
    }

    private void advanceTo(ChecksumMachine next) {
        Violation.unless(next.index() >= machine.index(), id, "rolls back its state machine");
        machine = next;
    }

    private ChecksumMachine snapshot(String name) {
        ChecksumMachine data = snapshots.get(name);
        if (data == null) {
            throw new Violation(id + " needs the snapshot " + name + ", which is unknown or was reported as unused");
        }
        return data;
    }

    // State -----------------------------------------------------------------------------------------------------------

    boolean isUp() {
        return server != null;
    }

    boolean isRunning() {
        return isUp() && !isPaused;
    }

    boolean hasOutput() {
        return hasOutput;
    }

    /** Whether the host has lost its disk and persisted nothing since. */
    boolean hasLostDisk() {
        return disk.isEmpty();
    }

    int incarnation() {
        return incarnation;
    }

    ChecksumMachine machine() {
        return machine;
    }

    /** The most recently fetched status. */
    Line status() {
        return status;
    }

    boolean hasRole(String role) {
        return status.field("role").equals(role);
    }
}
