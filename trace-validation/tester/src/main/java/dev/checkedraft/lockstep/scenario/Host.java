package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Words;
import dev.checkedraft.server.Packet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The caller of one server, which it knows only by the lines of the protocol. It keeps the duties of a caller. */
final class Host {
    private static final Line NO_STATUS = Line.of("ok role=FOLLOWER");

    /** Its name, as a word. */
    final String id;

    boolean isPaused = false;
    boolean isDiskHanging = false;

    /** Whether it neither reports copies of snapshots, nor makes the snapshots that its server wants. */
    boolean isForgetful = false;

    private final ScenarioSetup setup;
    private final Dice dice;
    private final ScenarioCluster.Servers servers;
    private final PacketNetwork network;
    private final Clients clients;
    private final boolean isMachineDurable;
    private final double clockRate;
    private final Map<String, ChecksumMachine> snapshots = new HashMap<>();
    private Disk disk;
    private ChecksumMachine machine = ChecksumMachine.EMPTY;
    private boolean isOpened;
    private int starts = 0;
    private int names = 0;

    /** Null while the host is down. */
    private @Nullable UnaryOperator<String> server = null;

    /** The Output whose record is being written; null if there is none. */
    private @Nullable Line saving = null;

    private Line status = NO_STATUS;
    private boolean hasOutput = false;

    /** The time of its clock, and the last that the server was told. */
    private long clock = 0;

    private long toldClock = 0;

    Host(
            String id,
            ScenarioSetup setup,
            Dice dice,
            ScenarioCluster.Servers servers,
            PacketNetwork network,
            Clients clients) {
        this.id = id;
        this.setup = setup;
        this.dice = dice;
        this.servers = servers;
        this.network = network;
        this.clients = clients;
        disk = new Disk(dice);
        isMachineDurable = dice.oneIn(2);
        clockRate = setup.stepNanos == 1 ? 1 : dice.oneOf(0.96, 1.0, 1.04);
        isOpened = !setup.has(Feature.START) || dice.oneIn(4) || setup.backupIndex > 0;
    }

    // Starts and crashes ----------------------------------------------------------------------------------------------

    void start() {
        crash();
        server = servers.next(id);
        starts++;
        if (starts == 1 && isOpened) {
            create();
        }
        clock = dice.oneIn(8) ? dice.oneOf(dice.any(), -20L, Long.MAX_VALUE - 20) : dice.below(3);
        toldClock = clock;
        isOpened |= !disk.isEmpty() && dice.oneIn(5);
        ask(firstInput() + setup.settings(clock));
        askStatus();
        if (setup.has(Feature.SNAPSHOTS)) {
            String needed = status.fields().get("snapshot");
            snapshots.keySet().removeIf(name -> !name.equals(needed));
        }
    }

    private void create() {
        boolean hasBackup = setup.backupIndex > 0 && setup.firstVoters.contains(id);
        String backup =
                hasBackup ? " " + setup.backupIndex + " " + store(new ChecksumMachine(setup.backupIndex, 0)) : "";
        byte[] state = Words.bytes(
                ask("create " + owner() + backup + setup.clusterName()).field("bytes"));
        for (Field field : Formats.read(state).parts()) {
            if (field.name().equals("currentTerm") && setup.firstTerm > 0) {
                state = Formats.replaced(state, field.from(), field.to(), Formats.encoded(setup.firstTerm));
            }
        }
        write(Words.hex(state), false);
    }

    private String owner() {
        return id + " " + Words.list(setup.firstVoters);
    }

    private String firstInput() {
        if (!isOpened) {
            return "start " + owner() + " " + Words.list(disk.records()) + " " + machine.index();
        } else if (disk.isEmpty()) {
            return "rejoin " + owner() + " " + new UUID(setup.servers.indexOf(id), starts);
        }
        try {
            return "open " + owner() + " " + Words.hex(disk.state().encode()) + " " + machine.index();
        } catch (IllegalArgumentException e) {
            throw new Violation(id + " has persisted records that cannot be replayed: " + e.getMessage());
        }
    }

    void crash() {
        server = null;
        saving = null;
        status = NO_STATUS;
        isPaused = false;
        isDiskHanging = false;
        machine = isMachineDurable ? machine : ChecksumMachine.EMPTY;
    }

    /** Crashes right after the next record is durable. */
    void crashAfterSave() {
        if (runs()) {
            takeOutput();
        }
        if (saving != null) {
            write(saving);
        }
        crash();
    }

    /** Crashes, and loses all that was durable. The next start rejoins. */
    void loseDisk() {
        crash();
        disk = new Disk(dice);
        snapshots.clear();
        machine = ChecksumMachine.EMPTY;
        isOpened = true;
    }

    // Inputs ----------------------------------------------------------------------------------------------------------

    /** Gives the server an input, which it must accept. */
    Line ask(String input) {
        if (clock != toldClock && !input.equals("takeOutput")) {
            toldClock = clock;
            ask("clock " + Long.toUnsignedString(clock));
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
        clock += setup.has(Feature.LEASES) ? Math.round(clockRate * (double) setup.stepNanos) : 0;
    }

    void askStatus() {
        status = ask(setup.has(Feature.REPLICATION) ? "status" : "role");
    }

    void receive(Parcel parcel) {
        ChecksumMachine data = parcel.snapshot();
        ask(data == null ? "receive " + parcel.packet() : "receiveSnapshot " + parcel.packet() + " " + store(data));
    }

    void copyEnded(Parcel parcel) {
        if (isUp() && parcel.start() == starts && !isForgetful) {
            ask("reportSnapshot " + parcel.packet());
        }
    }

    void compact() {
        boolean needsNoCopy = isMachineDurable && isOpened && dice.oneIn(2);
        ask("compact " + machine.index() + (needsNoCopy ? "" : " " + store(machine)));
    }

    private String store(ChecksumMachine state) {
        String name = "s" + ++names;
        snapshots.put(name, state);
        return name;
    }

    // Outputs ---------------------------------------------------------------------------------------------------------

    /** Takes an Output, and does all of it that need not wait for its record. A started server's waits as a whole. */
    void takeOutput() {
        if (!isOpened && saving != null) {
            return;
        }
        Line output = ask("takeOutput");
        boolean saves = output.fields().containsKey(isOpened ? "save" : "record");
        if (saves) {
            Violation.unless(saving == null, id, "issues a second Save before the first is durable");
            saving = output;
        }
        if (isOpened || !saves) {
            finish(output);
        }
    }

    /** Makes the record durable that is being written, if there is one and the disk works. */
    void flush() {
        Line output = saving;
        if (output == null || isDiskHanging) {
            return;
        }
        saving = null;
        write(output);
        if (isOpened) {
            ask("saved");
        } else {
            finish(output);
        }
    }

    private void write(Line output) {
        write(output.field(isOpened ? "save" : "record"), output.has("replacesEarlierRecords"));
    }

    private void write(String record, boolean replacesEarlier) {
        try {
            disk.write(record, replacesEarlier);
        } catch (IllegalArgumentException e) {
            throw new Violation(id + " saves a record that the Java server cannot read: " + e.getMessage());
        }
    }

    private void finish(Line output) {
        output.items("packets").forEach(this::send);
        apply(output);
        output.items("answers").forEach(answer -> clients.answered(this, Words.parts(answer, 4)));
        for (String name : output.items("unusedSnapshots")) {
            Violation.unless(snapshots.remove(name) != null, id, "reports an unknown snapshot as unused");
        }
        if (output.has("wantsSnapshot") && !isForgetful) {
            long index = dice.oneIn(2) ? machine.index() : clients.lastCommandUpTo(machine.index());
            ask("offerSnapshot " + index + " " + store(machine));
        }
        if (output.has("hasStatus")) {
            askStatus();
        }
    }

    private void send(String word) {
        Packet packet;
        try {
            packet = Packet.decode(Words.bytes(word));
        } catch (IllegalArgumentException e) {
            throw new Violation(id + " sends a packet that the Java server rejects: " + e.getMessage());
        }
        String name = packet.snapshot();
        ChecksumMachine data = name == null ? null : snapshot(Words.ofName(name));
        network.send(new Parcel(word, packet.type(), this, starts, Words.ofName(packet.to()), data));
    }

    private void apply(Line output) {
        for (String restore : output.items("restore")) {
            List<String> parts = Words.parts(restore, 2);
            reach(new ChecksumMachine(
                    Words.number(parts.get(0)), snapshot(parts.get(1)).checksum()));
        }
        for (String command : output.items("commands")) {
            List<String> parts = Words.parts(command, 2);
            long index = Words.number(parts.get(0));
            Violation.unless(index > machine.index(), id, "delivers a command twice");
            reach(machine.applied(index, parts.get(1)));
            clients.applied(this, machine, parts.get(1));
        }
        reach(new ChecksumMachine(Words.number(output.field("applied")), machine.checksum()));
    }

    private void reach(ChecksumMachine next) {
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

    // The state -------------------------------------------------------------------------------------------------------

    boolean isUp() {
        return server != null;
    }

    boolean runs() {
        return isUp() && !isPaused;
    }

    boolean hasOutput() {
        return hasOutput;
    }

    /** Whether it has lost its disk, and saved nothing since. */
    boolean isEmpty() {
        return isOpened && disk.isEmpty();
    }

    int starts() {
        return starts;
    }

    ChecksumMachine machine() {
        return machine;
    }

    /** The last status that it has asked for. */
    Line status() {
        return status;
    }

    boolean hasRole(String role) {
        return status.field("role").equals(role);
    }
}
