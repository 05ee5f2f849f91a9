package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.core.Config;
import dev.checkedraft.existing.Deeds;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Save;
import dev.checkedraft.server.ServerBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Runs a {@link ListNode} on the tester's disk, network and clock. */
public class ListNodeAdapter implements dev.checkedraft.existing.RaftServer, ListNode.Disk {
    private static final int ENTRIES_PER_SNAPSHOT = 4;

    /** A write to a snapshot file. Null values delete it. */
    private record SnapshotWrite(String name, Map<Long, String> values) {}

    private final List<byte[]> records = new ArrayList<>();
    private final Map<String, Map<Long, String>> snapshots = new HashMap<>();
    private final Map<Long, String> reported = new HashMap<>();
    private ListNode node;
    private Deeds deeds;

    @Override
    public void start(Config config, List<String> with, List<?> survivingWrites, Deeds deeds) {
        this.deeds = deeds;
        ServerBuilder builder = RaftServer.builder(config.id(), config.servers())
                .seed(config.seed())
                .tailBytes(0); // so that short runs transfer snapshots
        records.add(builder.create().encode()); // written when the cluster was bootstrapped
        survivingWrites.forEach(this::store);
        node = new ListNode(
                builder,
                ENTRIES_PER_SNAPSHOT,
                this,
                envelope -> deeds.sent(envelope, envelope.packet().to()));
    }

    @Override
    public void tick() {
        handle(node::tick);
    }

    @Override
    public void electionTimeout() {
        handle(node::campaign);
    }

    @Override
    public void propose(String value) {
        handle(() -> node.add(value));
    }

    @Override
    public void receive(Object message) {
        handle(() -> node.receive((ListNode.Envelope) message));
    }

    /** Reports the values that have reached the state machine, including those from a snapshot. */
    private void handle(Runnable input) {
        input.run();
        node.values.forEach((index, value) -> {
            if (reported.putIfAbsent(index, value) == null) {
                deeds.applied(index, value);
            }
        });
        assertEquals(reported, node.values, "the state machine has lost or changed an applied value");
    }

    @Override
    public List<byte[]> readRecords() {
        return List.copyOf(records);
    }

    @Override
    public void append(byte[] record) {
        write(Save.decode(record)); // reports can print a Save, but not its bytes
    }

    @Override
    public Map<Long, String> readSnapshot(String name) {
        return Objects.requireNonNull(snapshots.get(name), name + " is missing");
    }

    @Override
    public String writeSnapshot(Map<Long, String> values) {
        String name = "snapshot-" + snapshots.size();
        write(new SnapshotWrite(name, values));
        return name;
    }

    @Override
    public void deleteSnapshot(String name) {
        write(new SnapshotWrite(name, null));
    }

    @Override
    public void sync() {
        deeds.synced();
    }

    private void write(Object write) {
        deeds.wrote(write);
        store(write);
    }

    private void store(Object write) {
        if (write instanceof SnapshotWrite snapshot) {
            snapshots.put(snapshot.name(), snapshot.values());
        } else {
            records.add(((Save) write).encode());
        }
    }
}
