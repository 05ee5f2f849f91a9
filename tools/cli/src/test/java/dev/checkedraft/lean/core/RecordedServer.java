package dev.checkedraft.lean.core;

import static dev.checkedraft.lean.core.LeanJson.object;
import static dev.checkedraft.lean.core.LeanJson.variant;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.InvalidInputException;
import dev.checkedraft.core.Journal;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Reconfiguration;
import dev.checkedraft.core.ServerCalls;
import dev.checkedraft.core.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A real RaftNode with a caller and a disk. It records each event with what {@code Replay.lean} must observe after it. */
final class RecordedServer {
    final String id;

    /** Null while the server is down. */
    RaftNode node;

    /** What calls have returned, oldest first: a Ready, a Snapshot, a packet or null. */
    final List<Object> pending = new ArrayList<>();

    private final List<String> lines;
    private final Consumer<String> count;
    private HardState hardState = DurableState.INITIAL.hardState();
    private Snapshot snapshot = DurableState.INITIAL.snapshot();
    private final List<Entry> log = new ArrayList<>(DurableState.INITIAL.log());

    /** @param count is told of each situation that a good set of runs must reach */
    RecordedServer(String id, List<String> lines, Consumer<String> count) {
        this.id = id;
        this.lines = lines;
        this.count = count;
    }

    void restart(Config config) {
        pending.forEach(output -> count.accept("undone call"));
        pending.clear();
        try {
            node = RaftNode.restart(config, new DurableState(hardState, snapshot, log));
            count.accept(snapshot == null ? "restart" : "restart from a snapshot");
        } catch (IllegalArgumentException e) {
            node = null;
        }
        record(variant("restart", "config", config), object("node", observeNode(node)));
    }

    /** Runs a call, which is this {@code Call} in Lean. */
    void call(JsonNode call, Supplier<Object> body) {
        JsonNode outcome;
        try {
            Object output = body.get();
            pending.add(output);
            outcome = encode(output);
            count.accept(
                    call.isString()
                            ? call.asString()
                            : call.propertyNames().iterator().next());
        } catch (InvalidInputException e) {
            pending.add(null);
            outcome = variant("invalid input");
            count.accept("invalid input");
        } catch (RuntimeException e) {
            node = null;
            outcome = variant("other exception");
            count.accept("other exception");
        }
        record(variant("call", "call", call), object("outcome", outcome, "node", observeNode(node)));
    }

    /** Persists the oldest pending output, and returns its packets. */
    List<?> flush() {
        Object output = pending.remove(0);
        List<?> packets = List.of();
        List<List<?>> applied = new ArrayList<>();
        if (output instanceof Ready ready) {
            persist(ready);
            packets = ready.messages();
            for (Entry entry : ready.committed()) {
                applied.add(List.of(ready.committedFrom() + applied.size(), entry));
                count.accept("applied entry");
            }
        } else if (output instanceof Snapshot compacted) {
            log.subList(0, entriesUpTo(compacted.index())).clear();
            snapshot = compacted;
        } else if (output != null) {
            packets = List.of(output);
        }
        JsonNode disk = object("hardState", hardState, "snapshot", snapshot, "log", log);
        List<JsonNode> sent = packets.stream().map(LeanJson::packet).toList();
        record(variant("flush"), object("disk", disk, "sent", sent, "applied", applied));
        return packets;
    }

    private void persist(Ready ready) {
        if (ready.hardState() != null) {
            hardState = ready.hardState();
        }
        if (ready.snapshot() != null) {
            snapshot = ready.snapshot();
            log.clear();
            count.accept("installed snapshot");
        }
        if (ready.log() != null) {
            List<Entry> replaced = log.subList(entriesUpTo(ready.log().from() - 1), log.size());
            replaced.forEach(entry -> count.accept("truncated entry"));
            replaced.clear();
            log.addAll(ready.log().entries());
        }
    }

    private int entriesUpTo(long index) {
        return Math.toIntExact(index - (snapshot == null ? 0 : snapshot.index()));
    }

    private static JsonNode encode(Object output) {
        if (output instanceof Ready) {
            return variant("ready", "r", output);
        } else if (output instanceof Snapshot) {
            return variant("compacted", "s", output);
        }
        return variant("send", "packet", output == null ? null : LeanJson.packet(output));
    }

    /** What {@code observeNode} in {@code Prelude.lean} must return. */
    static ObjectNode observeNode(RaftNode node) {
        if (node == null) {
            return null;
        }
        List<List<Long>> progress = node.config().peers().stream()
                .map(peer -> List.of(node.matchIndex(peer), node.nextIndex(peer)))
                .toList();
        return object(
                "currentTerm", node.currentTerm(),
                "votedFor", node.votedFor(),
                "leader", node.leader(),
                "commitIndex", node.commitIndex(),
                "snapshot", node.snapshot(),
                "log", node.log(),
                "voters", node.voters(),
                "votersIndex", Reconfiguration.votersIndex(node),
                "elapsed", node.elapsed(),
                "electionDue", node.electionDue(),
                "handedOut", ServerCalls.handedOut(node),
                "votesGranted", node.votesGranted(),
                "votesRefused", node.votesRefused(),
                "progress", progress,
                "isDue", Journal.isDue(node),
                "hasFence", Journal.hasFence(node));
    }

    private void record(JsonNode event, JsonNode observed) {
        lines.add(object("id", id, "event", event, "observed", observed).toString());
    }
}
