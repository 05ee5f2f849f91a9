package example;

import dev.checkedraft.server.Output;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Save;
import dev.checkedraft.server.ServerBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Generates the Saves of one server in a cluster with partitions. They include votes, binary commands, truncations,
 * compactions, installed snapshots and membership changes.
 */
final class SaveWorkload {
    private static final List<String> IDS = List.of("a", "b", "c");
    private static final String RECORDED = "a";
    private static final int STEPS = 1500;
    private static final int STEPS_PER_PARTITION = 150;

    private final Map<String, RaftServer> servers = new TreeMap<>();
    private final List<Save> saves = new ArrayList<>();
    private final Random random;
    private String isolated = "";
    private int snapshots = 0;

    private SaveWorkload(long seed) {
        random = new Random(seed);
    }

    static List<Save> generate(long seed) {
        return new SaveWorkload(seed).run();
    }

    private List<Save> run() {
        for (String id : IDS) {
            ServerBuilder builder =
                    RaftServer.builder(id, IDS).seed(random.nextLong()).tailBytes(100);
            Save first = builder.create();
            record(id, first);
            servers.put(id, builder.open(first, 0));
        }
        for (int step = 0; step < STEPS; step++) {
            if (step % STEPS_PER_PARTITION == 0) {
                isolated = IDS.get(random.nextInt(IDS.size()));
            }
            step(IDS.get(step % IDS.size()));
        }
        // This comes last, because two voters would not survive the partitions.
        isolated = "";
        for (int step = 0; step < STEPS_PER_PARTITION; step++) {
            String id = IDS.get(step % IDS.size());
            servers.get(id).changeVoters(IDS.subList(0, 2));
            step(id);
        }
        return saves;
    }

    private void step(String id) {
        RaftServer server = servers.get(id);
        // An isolated leader gets many commands, so that its successor truncates them.
        if (id.equals(isolated) || random.nextInt(8) == 0) {
            byte[] command = new byte[random.nextInt(20)];
            random.nextBytes(command);
            server.propose(command);
        }
        server.tick();
        Output output = server.takeOutput();
        if (output.save() != null) {
            record(id, output.save());
            server.saved(output.save());
        }
        if (!output.commands().isEmpty() && random.nextInt(15) == 0) {
            server.compact(output.appliedIndex(), "snapshot-" + ++snapshots);
        }
        output.packets().forEach(this::send);
    }

    private void send(Packet packet) {
        boolean arrives = !packet.from().equals(isolated) && !packet.to().equals(isolated);
        if (packet.snapshot() != null) {
            if (arrives) {
                servers.get(packet.to()).receiveSnapshot(packet, "snapshot-" + ++snapshots);
            }
            servers.get(packet.from()).reportSnapshot(packet);
        } else if (arrives) {
            servers.get(packet.to()).receive(packet);
        }
    }

    private void record(String id, Save save) {
        if (id.equals(RECORDED)) {
            saves.add(save);
        }
    }
}
