package dev.checkedraft.lean.core;

import static dev.checkedraft.lean.core.LeanJson.variant;

import dev.checkedraft.core.Compaction;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Reconfiguration;
import dev.checkedraft.core.ServerCalls;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.SplitMix64;
import dev.checkedraft.core.Voters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** A random schedule on the JVM, with every kind of call in the Lean model. Arguments are often just out of range. */
final class RandomRun {
    /** The last two sort differently by UTF-16 code unit and by code point. */
    private static final List<String> NAMES = List.of("a", "b", "c", "\uD83D\uDE00", "\uFF5E");

    private final Random random;
    private final boolean forges;
    private final Voters initial;
    private final List<RecordedServer> servers;
    private final List<Object> sent = new ArrayList<>();
    private final List<Object> undelivered = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();

    private RandomRun(long seed, Consumer<String> count) {
        random = new Random(SplitMix64.mix(seed));
        forges = seed % 3 == 2;
        initial = Voters.of(NAMES.subList(0, 1 + random.nextInt(4)));
        servers = NAMES.stream().map(id -> new RecordedServer(id, lines, count)).toList();
        lines.add(LeanJson.of(initial).toString());
    }

    /** Returns the lines of a file for {@code Replay.lean}. */
    static List<String> record(long seed, int events, Consumer<String> count) {
        RandomRun run = new RandomRun(seed, count);
        while (run.lines.size() <= events) {
            run.step();
        }
        return run.lines;
    }

    private void step() {
        List<RecordedServer> leaders = servers.stream()
                .filter(one -> one.node != null && one.node.isLeader())
                .toList();
        RecordedServer server = pick(leaders.isEmpty() || random.nextBoolean() ? servers : leaders);
        int choice = random.nextInt(200);
        if (server.node == null || choice == 0) {
            boolean knowsAll = server.id.equals(NAMES.get(4)) || random.nextBoolean();
            server.restart(config(server.id, knowsAll ? NAMES : NAMES.subList(0, 4)));
        } else if (choice < 20) {
            server.call(variant("tick"), server.node::tick);
        } else if (choice < 40) {
            request(server, server.node);
        } else if (choice < 60) {
            callWithIndex(server, server.node);
        } else if (choice < 62) {
            stepDownOrAddServer(server, server.node);
        } else if (choice < 70 && forges) {
            forge(server.node);
        } else if (choice < 78 && !sent.isEmpty()) {
            deliver(pick(sent));
        } else if (!undelivered.isEmpty()) {
            deliver(undelivered.remove(random.nextInt(undelivered.size())));
        }
        flushSome(server);
    }

    private void request(RecordedServer server, RaftNode node) {
        String value = pick(List.of("", "x", "y", "z"));
        List<List<String>> sets =
                random.nextInt(3) == 0 ? List.of(node.voters().sets().get(0), someNames()) : List.of(someNames());
        switch (random.nextInt(10)) {
            case 0 -> server.call(variant("startElection"), node::startElection);
            case 1, 2 -> server.call(variant("sendHeartbeats"), node::sendHeartbeats);
            case 3, 4, 5 -> server.call(variant("propose", "value", value), () -> node.propose(value));
            case 6, 7 -> server.call(variant("append", "value", value), () -> node.append(value));
            default ->
                server.call(
                        variant("changeVoters", "sets", sets),
                        () -> Reconfiguration.changeVoters(node, new Voters(sets)));
        }
    }

    private void callWithIndex(RecordedServer server, RaftNode node) {
        String peer = pick(NAMES);
        long index = near(ServerCalls.handedOut(node));
        long last = near(node.lastIndex());
        switch (random.nextInt(6)) {
            case 0, 1 -> server.call(variant("compact", "index", index), () -> Compaction.compact(node, index));
            case 2, 3 ->
                server.call(
                        variant("snapshotFor", "peer", peer, "applied", index),
                        () -> Compaction.snapshotFor(node, peer, index));
            case 4 ->
                server.call(
                        variant("sendSnapshot", "peer", peer, "index", index),
                        () -> ServerCalls.snapshot(node, peer, index));
            default ->
                server.call(
                        variant(
                                "sendEntries",
                                "peer",
                                peer,
                                "prevLogIndex",
                                index,
                                "lastIndex",
                                last,
                                "maxCommit",
                                last),
                        () -> ServerCalls.appendEntries(node, peer, index, last, last));
        }
    }

    private void stepDownOrAddServer(RecordedServer server, RaftNode node) {
        if (node.config().servers().equals(NAMES)) {
            server.call(variant("stepDown"), () -> {
                ServerCalls.stepDown(node);
                return null;
            });
        } else {
            Config larger = config(server.id, NAMES);
            server.call(variant("addServer", "larger", larger), () -> {
                ServerCalls.addServer(node, larger);
                return null;
            });
        }
    }

    /** Delivers a well-formed packet that no server has sent. */
    private void forge(RaftNode node) {
        String peer = pick(node.config().peers());
        long term = Math.max(1, node.currentTerm() + random.nextInt(2));
        long older = Math.max(1, term - random.nextInt(3));
        long index = Math.max(1, near(ServerCalls.handedOut(node)));
        long last = Math.max(1, near(node.lastIndex()));
        List<Entry> entries = List.of(new Entry(term, "forged"));
        deliver(
                switch (random.nextInt(3)) {
                    case 0 -> new Message.AppendEntries(term, peer, node.id(), index, older, entries, last);
                    case 1 -> new Message.AppendEntriesResponse(term, peer, node.id(), random.nextBoolean(), last);
                    default -> new InstallSnapshot(term, peer, node.id(), new Snapshot(last, older, initial), index);
                });
    }

    private void deliver(Object packet) {
        String address = packet instanceof Message message ? message.to() : ((InstallSnapshot) packet).to();
        RecordedServer server = random.nextInt(50) == 0 ? pick(servers) : servers.get(NAMES.indexOf(address));
        if (server.node != null) {
            server.call(
                    variant("receive", "packet", LeanJson.packet(packet)),
                    () -> packet instanceof Message message
                            ? server.node.step(message)
                            : Compaction.install(server.node, (InstallSnapshot) packet));
            flushSome(server);
        }
    }

    private void flushSome(RecordedServer server) {
        while (!server.pending.isEmpty() && random.nextInt(4) > 0) {
            List<?> packets = server.flush();
            sent.addAll(packets);
            undelivered.addAll(packets);
        }
    }

    private Config config(String id, List<String> known) {
        return new Config(id, known, 3, 7, 2, 1 + random.nextInt(4), random.nextLong(), initial);
    }

    /** Occasionally with a duplicate. */
    private List<String> someNames() {
        List<String> names = new ArrayList<>(NAMES);
        if (random.nextInt(10) == 0) {
            names.add("a");
        }
        Collections.shuffle(names, random);
        return names.subList(0, 1 + random.nextInt(4));
    }

    private long near(long index) {
        return index + 1 - random.nextInt(4);
    }

    private <T> T pick(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }
}
