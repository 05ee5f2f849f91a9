package dev.checkedraft.cli;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.server.Output;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.ServerBuilder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts the AppendEntries that a new leader sends until a lagging follower appends entries, for docs/CHANGING.md. */
public final class BacktrackingRounds {
    private static final List<String> VOTERS = List.of("leader", "follower");
    private static final int COMMON_ENTRIES = 10;
    private static final int MAX_ROUNDS = 1000;

    private BacktrackingRounds() {}

    public static void main(String[] args) {
        System.out.print(report());
    }

    public static String report() {
        return line("1,000 entries are missing", state(0, 1)) + line("900 entries conflict", state(900, 1));
    }

    private static String line(String name, DurableState follower) {
        Map<String, DurableState> states = Map.of("leader", state(1000, 2), "follower", follower);
        return name + ": RaftNode sends " + ofCore(states) + ", RaftServer sends " + ofServer(states) + "\n";
    }

    /** A log with the common entries, followed by this many entries of a term. */
    private static DurableState state(int entries, long term) {
        List<Entry> log = new ArrayList<>(Collections.nCopies(COMMON_ENTRIES, new Entry(1, "x")));
        log.addAll(Collections.nCopies(entries, new Entry(term, "y")));
        return new DurableState(new HardState(2, null), log);
    }

    private static int ofCore(Map<String, DurableState> states) {
        Map<String, RaftNode> nodes = new TreeMap<>();
        states.forEach((id, state) -> nodes.put(id, RaftNode.restart(Config.of(id, VOTERS, 1), state)));
        Deque<Message> network =
                new ArrayDeque<>(nodes.get("leader").startElection().messages());
        long before = nodes.get("follower").lastIndex();
        int sent = 0;
        while (nodes.get("follower").lastIndex() == before) {
            Message message = network.remove();
            sent += message instanceof Message.AppendEntries ? 1 : 0;
            network.addAll(nodes.get(message.to()).step(message).messages());
        }
        return sent;
    }

    /** Packets travel as bytes, so the count also shows whether the encoding carries the hint. */
    private static int ofServer(Map<String, DurableState> states) {
        Map<String, RaftServer> servers = new TreeMap<>();
        states.forEach((id, state) -> {
            ServerBuilder builder = RaftServer.builder(id, VOTERS);
            servers.put(id, builder.open(builder.create(state), 0));
        });
        servers.get("leader").campaign();
        long before = servers.get("follower").status().lastIndex();
        int sent = 0;
        for (int round = 0; round < MAX_ROUNDS; round++) {
            RaftServer server = servers.get(VOTERS.get(round % VOTERS.size()));
            Output output = server.takeOutput();
            if (output.save() != null) {
                server.saved(output.save());
            }
            for (Packet packet : output.packets()) {
                sent += packet.type().equals("AppendEntries") ? 1 : 0;
                servers.get(packet.to()).receive(Packet.decode(packet.encode()));
                if (servers.get("follower").status().lastIndex() != before) {
                    return sent;
                }
            }
        }
        throw new AssertionError("the follower never caught up");
    }
}
