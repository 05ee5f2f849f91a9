package dev.checkedraft.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cluster.kv.KvStore;
import dev.checkedraft.cluster.kv.KvWrite;
import dev.checkedraft.cluster.kv.KvWrite.Op;
import dev.checkedraft.core.Voters;
import dev.checkedraft.host.disk.MemoryStore;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.NodeTrace;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.disk.TraceOptions;
import dev.checkedraft.host.disk.TraceReset;
import dev.checkedraft.host.message.Envelope;
import dev.checkedraft.host.message.PeerMessage;
import dev.checkedraft.host.message.PeerMessage.RaftPacket;
import dev.checkedraft.host.replica.Input;
import dev.checkedraft.host.replica.Metrics;
import dev.checkedraft.host.replica.NodeSettings;
import dev.checkedraft.host.replica.Replica;
import dev.checkedraft.host.replica.Seams;
import dev.checkedraft.host.snapshot.MemoryLimits;
import dev.checkedraft.host.table.Proposal;
import dev.checkedraft.host.table.Sessions;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.Merger;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the node's loop, store, trace and state machine in one thread, with message loss and crashes drawn from a seed.
 */
class ReplicaTracesTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    @TempDir
    Path directory;

    /** A cluster in one thread. */
    private final class Cluster {
        final Random random;
        final boolean traced;

        /** Whether the voters change. */
        final boolean voters;

        /** The size at which a trace ends. */
        final long maxBytes;

        final double crashes;
        final Map<Integer, Store> memory = new HashMap<>();
        final List<Replica> replicas = new ArrayList<>();

        final List<List<Input>> inboxes = new ArrayList<>();
        final List<String> sent = new ArrayList<>();
        final List<String> answers = new ArrayList<>();

        /** Whether each message arrives in the next turn, in order. */
        boolean isOrderly = false;

        int crashed = 0;
        int changes = 0;
        long turns = 0;

        Cluster(long seed, boolean traced, double crashes) throws StoreException {
            this(seed, traced, crashes, false, Long.MAX_VALUE);
        }

        Cluster(long seed, boolean traced, double crashes, boolean voters, long maxBytes) throws StoreException {
            random = new Random(seed);
            this.maxBytes = maxBytes;
            this.voters = voters;
            this.traced = traced;
            this.crashes = crashes;
            for (int k = 0; k < IDS.size(); k++) {
                inboxes.add(new ArrayList<>());

                replicas.add(start(k));
            }
        }

        private Path data(int node) {
            return directory.resolve(traced ? "traced" : "untraced").resolve(IDS.get(node));
        }

        private Replica start(int node) throws StoreException {
            NodeIdentity owner = new NodeIdentity("raft", IDS.get(node), IDS);
            Store disk = traced
                    ? SqliteStore.open(data(node), owner, false)
                    : memory.computeIfAbsent(node, _ -> new MemoryStore());
            Store store = new CrashingStore(disk, random, crashes);
            NodeTrace trace = traced
                    ? NodeTrace.open(data(node), IDS, Voters.of(IDS), store, new TraceOptions(20_000, maxBytes, false))
                    : null;
            MemoryLimits limits = new MemoryLimits(20, 500, 2_000, Long.MAX_VALUE, 2);
            NodeSettings settings =
                    new NodeSettings(owner, IDS, random.nextLong() >>> 1, 100, limits, voters, true, true);
            Seams seams = new Seams() {
                @Override
                public long nanoTime() {
                    return turns * NodeSettings.TICK.toNanos() / IDS.size();
                }

                @Override
                public Sessions sessions(Store opened) {
                    return new Sessions(3);
                }
            };
            try {
                return Replica.start(
                        settings,
                        new KvStore(),
                        seams,
                        new Replica.Disk(store, trace, null),
                        this::send,
                        new Metrics());
            } catch (StoreException e) {
                store.close();
                if (trace != null) {
                    trace.close();
                }
                assertTrue(e.getMessage().startsWith("crash"), e::toString);
                return start(node);
            }
        }

        private void send(Envelope envelope) {
            PeerMessage message = envelope.message();
            if (!message.type().equals("AppendEntriesResponse")) {
                sent.add(
                        message instanceof RaftPacket raft
                                ? raft + Arrays.toString(raft.packet().encode())
                                : message.toString());
            }
            inboxes.get(IDS.indexOf(message.to())).add(new Input.Received(envelope));
        }

        /** Runs a turn of one node with a tick and some of the messages for it. */
        void turn(int node, double loss) throws StoreException {
            List<Input> inputs = new ArrayList<>(List.of(new Input.Tick()));
            turns++;

            List<Input> inbox = inboxes.get(node);
            if (!isOrderly) {
                Collections.shuffle(inbox, random);
                inbox.removeIf(input -> random.nextDouble() < loss);
            }
            List<Input> arriving = inbox.subList(isOrderly ? 0 : inbox.size() / 3, inbox.size());
            inputs.addAll(arriving);
            arriving.clear();
            try {
                replicas.get(node).turn(inputs);
            } catch (StoreException e) {
                crashed++;
                replicas.get(node).close();
                replicas.set(node, start(node));
            }
        }

        void request(int node, Proposal proposal) {
            inboxes.get(node).add(new Input.Write(proposal, result -> answers.add(result.toString())));
        }

        void close() throws StoreException {
            for (Replica replica : replicas) {
                replica.close();
            }
        }

        void run(int turns) throws StoreException {
            for (int k = 0; k < turns; k++) {
                int node = random.nextInt(IDS.size());
                if (random.nextInt(12) == 0) {
                    request(node, Proposal.openSession());
                }
                if (random.nextInt(4) == 0) {
                    String value = String.valueOf(k);
                    request(
                            node,
                            Proposal.write(new KvWrite(Op.PUT, 0, 0, "k" + random.nextInt(3), null, value).encoded()));
                }
                if (random.nextInt(4) == 0) {
                    inboxes.get(node).add(new Input.Read("k0", outcome -> {}));
                }
                if (voters && random.nextInt(50) == 0) {
                    List<String> others = new ArrayList<>(IDS);
                    Collections.shuffle(others, random);
                    List<String> add = others.subList(0, 1 + random.nextInt(IDS.size()));
                    List<String> remove = others.subList(add.size(), IDS.size());
                    inboxes.get(node)
                            .add(new Input.ChangeVoters(
                                    add, remove, result -> changes += result.reason() == null ? 1 : 0));
                }
                turn(node, 0.05);
            }
        }
    }

    @Test
    void refusesTraceResetAfterMembershipChange() throws StoreException {
        Cluster cluster = new Cluster(7, true, 0.02, true, Long.MAX_VALUE);
        while (cluster.replicas.get(0).server().status().voters().size() == IDS.size()) {
            assertTrue(cluster.turns < 10_000, "the voters have never changed");
            cluster.run(10);
        }
        cluster.close();
        Map<String, Path> directories = new LinkedHashMap<>();
        IDS.forEach(id -> directories.put(id, directory.resolve("traced").resolve(id)));
        String refusal = String.valueOf(
                assertThrows(StoreException.class, () -> TraceReset.reset("raft", directories, Voters.of(IDS)))
                        .getMessage());
        assertTrue(refusal.contains("cannot start new traces"), refusal);
    }

    private Verdict verdict() throws IOException {
        List<TraceReader> readers = new ArrayList<>();
        for (String id : IDS) {
            List<InputStream> parts = new ArrayList<>();
            Path data = directory.resolve("traced").resolve(id);
            for (int part = 1; Files.exists(data.resolve(NodeTrace.file(part))); part++) {
                parts.add(Files.newInputStream(data.resolve(NodeTrace.file(part))));
            }
            readers.add(
                    TraceReader.open(new SequenceInputStream(Collections.enumeration(parts)), id, TraceLimits.DEFAULT));
        }
        ValidatorOptions all = ValidatorOptions.DEFAULT;
        return Merger.validate(readers, new ValidatorOptions(all.frontier(), all.messages(), all.bytes(), true));
    }

    /** An operator starts new traces to free space, or after running the nodes without traces. */
    @Test
    void resetTracesConform() throws StoreException, IOException {
        Cluster before = new Cluster(9, true, 0.02);
        before.run(3_000);
        before.close();
        Map<String, Path> directories = new LinkedHashMap<>();
        IDS.forEach(id -> directories.put(id, directory.resolve("traced").resolve(id)));
        TraceReset.reset("raft", directories, Voters.of(IDS));
        // As if a crash came just before the new trace was in place: the node does not start, but the reset can be
        // repeated.
        Path second = before.data(1);
        Files.delete(second.resolve(NodeTrace.file(1)));

        try (Store store = SqliteStore.open(second, new NodeIdentity("raft", "n2", IDS))) {
            assertThrows(
                    StoreException.class,
                    () -> NodeTrace.open(
                            second, IDS, Voters.of(IDS), store, new TraceOptions(20_000, Long.MAX_VALUE, false)));
        }
        TraceReset.reset("raft", directories, Voters.of(IDS));
        for (int life = 0; life < 2; life++) {
            Cluster after = new Cluster(10 + life, true, 0.02);
            after.run(1_500);
            after.close();
        }
        Verdict verdict = verdict();
        assertTrue(verdict instanceof Verdict.Accepted, verdict::toString);
        long events = verdict.evidence().events();
        assertTrue(events > 1_000 && events < 8_000, events + " events");
    }

    /**
     * Configurations are in logs and snapshots, are sent, lost in crashes and truncated, and the trace reports all of
     * that. These nodes have leases.
     */
    @Test
    void tracesOfMembershipChangesConform() throws StoreException, IOException {
        Cluster cluster = new Cluster(7, true, 0.02, true, Long.MAX_VALUE);
        cluster.run(3_000);
        int changes = cluster.changes;
        assertTrue(changes > 5 && cluster.crashed > 10, changes + " changes, " + cluster.crashed + " crashes");
        cluster.close();
        Verdict verdict = verdict();
        assertTrue(verdict instanceof Verdict.Accepted, verdict::toString);
        long leased = verdict.evidence().byAction().getOrDefault(TraceAction.LEASE_READ, 0L);
        assertTrue(leased > 10, leased + " turns with reads by lease");
    }

    /** Once one node's trace is full, all traces end, so that none reports a message that no trace sends. */
    @Test
    void allTracesEndTogether() throws StoreException, IOException {
        Cluster cluster = new Cluster(8, true, 0.02, false, 150_000);
        cluster.run(3_000);
        assertTrue(cluster.replicas.stream().noneMatch(Replica::isTraced));
        cluster.close();
        Verdict verdict = verdict();
        assertTrue(verdict instanceof Verdict.Accepted, verdict::toString);
        assertTrue(verdict.evidence().events() > 500, () -> verdict.evidence().toString());
    }

    /** Except for responses to entries: a node that traces leaves out those that a later one of the same turn outdoes. */
    @Test
    void tracingDoesNotChangeMessagesOrAnswers() throws StoreException {
        Cluster traced = new Cluster(5, true, 0);
        Cluster untraced = new Cluster(5, false, 0);
        traced.isOrderly = true;
        untraced.isOrderly = true;
        traced.run(1_000);
        untraced.run(1_000);
        traced.close();
        untraced.close();
        assertTrue(traced.sent.size() > 500, traced.sent.size() + " messages");
        assertIterableEquals(traced.sent, untraced.sent);
        assertEquals(traced.answers, untraced.answers);
    }
}
