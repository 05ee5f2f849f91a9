import dev.checkedraft.server.Answer;
import dev.checkedraft.server.Command;
import dev.checkedraft.server.Output;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.RaftServer;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** Three servers that replicate a counter. Lists and maps stand for their disks, and calls for the network. */
public final class Counters {
    static final List<String> FIRST_VOTERS = List.of("a", "b", "c");
    static final Map<String, Node> UP = new TreeMap<>();

    static final class Node {
        final List<byte[]> records = new ArrayList<>(); // on disk
        final Map<String, Long> snapshots = new HashMap<>(); // on disk
        final Map<Long, Consumer<Answer>> clients = new HashMap<>();
        RaftServer server;
        long counter; // the state machine

        void start(String id) {
            counter = 0; // it is in memory, so it starts empty, at index 0
            clients.clear();
            server = RaftServer.builder(id, FIRST_VOTERS).start(records, 0);
            UP.put(id, this);
        }

        String save(long snapshot) {
            String name = UUID.randomUUID().toString();
            snapshots.put(name, snapshot);
            return name;
        }

        void tick() {
            server.tick();
            Output output = server.takeOutput();
            byte[] record = output.record();
            if (record != null) records.add(record); // and sync
            if (output.replacesEarlierRecords())
                records.subList(0, records.size() - 1).clear();
            output.packets().forEach(this::send);
            if (output.restore() != null) counter = snapshots.get(output.restore());
            for (Command command : output.commands()) {
                counter += command.bytes()[0];
                if (command.index() % 10 == 0) server.compact(command.index(), save(counter));
            }
            for (Answer answer : output.answers())
                clients.remove(answer.request()).accept(answer);
            output.unusedSnapshots().forEach(snapshots::remove);
        }

        void send(Packet packet) {
            Node to = UP.get(packet.to());
            Packet copy = Packet.decode(packet.encode());
            if (packet.snapshot() == null) {
                if (to != null) to.server.receive(copy);
            } else {
                if (to != null) to.server.receiveSnapshot(copy, to.save(snapshots.get(packet.snapshot())));
                server.reportSnapshot(packet);
            }
        }
    }

    /** Asks one server after the other until a request is done, and returns that server's counter. */
    static long ask(ToLongFunction<RaftServer> request) {
        while (true) {
            for (Node node : UP.values()) {
                List<Answer> answers = new ArrayList<>();
                node.clients.put(request.applyAsLong(node.server), answers::add);
                while (answers.isEmpty()) UP.values().forEach(Node::tick);
                if (answers.get(0).outcome() == Answer.Outcome.DONE) return node.counter;
                if (answers.get(0).outcome() == Answer.Outcome.UNKNOWN) throw new IllegalStateException("see duty 7");
            }
        }
    }

    public static void run(PrintStream out) {
        FIRST_VOTERS.forEach(id -> new Node().start(id));
        Node c = UP.remove("c"); // c is down, and misses 25 writes
        for (int k = 0; k < 25; k++) ask(server -> server.propose(new byte[] {2}));
        UP.remove("a");
        UP.get("b").start("b"); // b restarts from its records and its snapshot
        c.start("c"); // c needs that snapshot, and b needs c for a quorum
        out.println(ask(RaftServer::readIndex));
    }
}
