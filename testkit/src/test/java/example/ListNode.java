package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.checkedraft.server.Command;
import dev.checkedraft.server.Output;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Save;
import dev.checkedraft.server.ServerBuilder;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A program that embeds {@link RaftServer} to replicate a list of values. It reaches its disk and network through interfaces. */
public final class ListNode {
    /** No write is durable before {@link #sync}. */
    interface Disk {
        List<byte[]> readRecords();

        void append(byte[] record);

        Map<Long, String> readSnapshot(String name);

        /** Returns a new name for the snapshot. */
        String writeSnapshot(Map<Long, String> values);

        void deleteSnapshot(String name);

        void sync();
    }

    /** A packet, and the data of the snapshot that it names, if any. */
    public record Envelope(Packet packet, Map<Long, String> snapshot) {}

    /** The state machine: each value by its log index. */
    final NavigableMap<Long, String> values = new TreeMap<>();

    private final RaftServer server;
    private final Disk disk;
    private final Consumer<Envelope> network;
    private final int entriesPerSnapshot;

    ListNode(ServerBuilder builder, int entriesPerSnapshot, Disk disk, Consumer<Envelope> network) {
        this.entriesPerSnapshot = entriesPerSnapshot;
        this.disk = disk;
        this.network = network;
        server = builder.open(Save.sum(disk.readRecords()), 0);
    }

    void tick() {
        server.tick();
        processOutputs();
    }

    void campaign() {
        server.campaign();
        processOutputs();
    }

    void add(String value) {
        server.propose(value.getBytes(UTF_8));
        processOutputs();
    }

    void receive(Envelope envelope) {
        if (envelope.snapshot() == null) {
            server.receive(envelope.packet());
        } else {
            server.receiveSnapshot(envelope.packet(), persist(envelope.snapshot()));
        }
        processOutputs();
    }

    private String persist(Map<Long, String> snapshot) {
        String name = disk.writeSnapshot(new TreeMap<>(snapshot));
        disk.sync();
        return name;
    }

    private void processOutputs() {
        while (server.hasOutput()) {
            process(server.takeOutput());
        }
    }

    private void process(Output output) {
        output.packets().forEach(this::send);
        if (output.restore() != null) {
            values.clear();
            values.putAll(disk.readSnapshot(output.restore()));
        }
        for (Command command : output.commands()) {
            values.put(command.index(), new String(command.bytes(), UTF_8));
        }
        output.unusedSnapshots().forEach(disk::deleteSnapshot);
        if (output.wantsSnapshot()) {
            server.offerSnapshot(output.appliedIndex(), persist(values));
        }
        if (output.appliedIndex() - server.status().snapshotIndex() >= entriesPerSnapshot) {
            server.compact(output.appliedIndex(), persist(values));
        }
        Save save = output.save();
        if (save != null) {
            disk.append(save.encode());
            disk.sync();
            server.saved(save);
        }
    }

    private void send(Packet packet) {
        if (packet.snapshot() == null) {
            network.accept(new Envelope(packet, null));
        } else {
            network.accept(new Envelope(packet, disk.readSnapshot(packet.snapshot())));
            server.reportSnapshot(packet);
        }
    }
}
