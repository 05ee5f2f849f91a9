package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.MemoryStore;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.NodeTrace;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.disk.TraceOptions;
import dev.checkedraft.host.disk.TraceReset;
import dev.checkedraft.cluster.kv.KvWrite;
import dev.checkedraft.cluster.kv.KvWrite.Op;
import dev.checkedraft.cluster.kv.KvStore;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Voters;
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
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the node's loop, store, trace and state machine in one thread, with message loss and crashes drawn from a seed.
 */
class ReplicasTest {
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

        /** The messages sent by nodes whose traces had ended. */
        final Set<Input> untraced = Collections.newSetFromMap(new IdentityHashMap<>());

        final double crashes;
        final Map<Integer, Store> memory = new HashMap<>();
        final List<Replica> replicas = new ArrayList<>();
        final List<KvStore> machines = new ArrayList<>();
        final List<List<Input>> inboxes = new ArrayList<>();
        final List<String> sent = new ArrayList<>();
        final List<String> answers = new ArrayList<>();
        int crashed = 0;
        int turns = 0;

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
                machines.add(new KvStore());
                replicas.add(start(k));
            }
        }

        private Path data(int node) {
            return directory.resolve(traced ? "traced" : "untraced").resolve(IDS.get(node));
        }

        private Replica start(int node) throws StoreException {
            Config config = new Config(IDS.get(node), IDS, 10, 20, 3, AppendSize.MAX_ENTRIES, 42);
            Store disk = traced
                    ? SqliteStore.open(data(node), new NodeIdentity("raft", IDS.get(node), IDS))
                    : memory.computeIfAbsent(node, unused -> new MemoryStore());
            Store store = new CrashingStore(disk, random, crashes);
            NodeTrace trace = traced
                    ? NodeTrace.open(data(node), config, voters, store, new TraceOptions(20_000, maxBytes, false))
                    : null;
            KvStore machine = new KvStore(3);
            machines.set(node, machine);
            return new Replica(
                    config,
                    store,
                    trace,
                    new Replica.Parts(machine, new PendingReads(), 20),
                    transport(),
                    new Metrics());
        }

        private Transport transport() {
            return new Transport() {
                private boolean isTraced = true;

                @Override
                public void untraced() {
                    isTraced = false;
                }

                @Override
                public void send(Input.PeerMessage message) {
                    if (!isTraced) {
                        untraced.add(message);
                    }
                    Cluster.this.send(message);
                }
            };
        }

        private void send(Input.PeerMessage message) {
            sent.add(message.toString());
            inboxes.get(IDS.indexOf(message.to())).add(message);
        }

        /** Runs a turn of one node with a tick and some of the messages for it. */
        void turn(int node, double loss) throws StoreException {
            List<Input> inputs = new ArrayList<>(List.of(new Input.Tick()));
            turns++;
            if (voters) {
                inputs.add(0, new Input.Time(turns / IDS.size()));
            }
            List<Input> inbox = inboxes.get(node);
            Collections.shuffle(inbox, random);
            inbox.removeIf(input -> random.nextDouble() < loss);
            for (Input input : inbox.subList(inbox.size() / 3, inbox.size())) {
                inputs.addAll(untraced.contains(input) ? List.of(new Input.Untraced(), input) : List.of(input));
            }
            inbox.subList(inbox.size() / 3, inbox.size()).clear();
            try {
                replicas.get(node).turn(inputs);
            } catch (StoreException e) {
                crashed++;
                replicas.get(node).close();
                replicas.set(node, start(node));
            }
        }

        /** Runs turns of all nodes until one leads. */
        int leader() throws StoreException {
            for (int k = 0; k < 1_000; k++) {
                int node = k % IDS.size();
                turn(node, 0);
                if (replicas.get(node).status().role().equals("Leader")) {
                    return node;
                }
            }
            throw new AssertionError("no leader");
        }

        void request(int node, KvWrite command) {
            inboxes.get(node).add(new Input.Write(command, outcome -> answers.add(outcome.status() + outcome.json())));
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
                    request(node, KvWrite.openSession());
                }
                if (random.nextInt(4) == 0) {
                    String value = String.valueOf(k);
                    request(node, new KvWrite(Op.PUT, 0, 0, "k" + random.nextInt(3), null, value));
                }
                if (random.nextInt(4) == 0) {
                    inboxes.get(node).add(new Input.Read("k0", outcome -> {}));
                }
                if (voters && random.nextInt(50) == 0) {
                    List<String> others = new ArrayList<>(IDS);
                    Collections.shuffle(others, random);
                    List<String> add = others.subList(0, 1 + random.nextInt(IDS.size()));
                    List<String> remove = others.subList(add.size(), IDS.size());
                    inboxes.get(node).add(new Input.ChangeVoters(add, remove, outcome -> answers.add(outcome.json())));
                }
                turn(node, 0.05);
            }
        }
    }

    @Test
    void refusesTraceResetAfterMembershipChange() throws StoreException {
        Cluster cluster = new Cluster(7, true, 0.02, true, Long.MAX_VALUE);
        cluster.run(2_000);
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
        Config config = new Config("n2", IDS, 10, 20, 3, AppendSize.MAX_ENTRIES, 42);
        try (Store store = SqliteStore.open(second, new NodeIdentity("raft", "n2", IDS))) {
            assertThrows(
                    StoreException.class,
                    () -> NodeTrace.open(
                            second, config, false, store, new TraceOptions(20_000, Long.MAX_VALUE, false)));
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
        long changes = cluster.answers.stream()
                .filter(answer -> answer.startsWith("{\"voters\""))
                .count();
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

    @Test
    void tracingDoesNotChangeMessagesOrAnswers() throws StoreException {
        Cluster traced = new Cluster(5, true, 0);
        Cluster untraced = new Cluster(5, false, 0);
        traced.run(1_000);
        untraced.run(1_000);
        traced.close();
        untraced.close();
        assertTrue(traced.sent.size() > 500, traced.sent.size() + " messages");
        assertEquals(traced.sent, untraced.sent);
        assertEquals(traced.answers, untraced.answers);
    }

    /**
     * Otherwise, a leader would send and trace up to {@code AppendSize.MAX_ENTRIES} entries per turn while a node is
     * down.
     */
    @Test
    void silentNodeGetsHeartbeatsWithoutEntries() throws StoreException {
        Cluster cluster = new Cluster(6, false, 0);
        int leader = cluster.leader();
        int silent = (leader + 1) % IDS.size();
        int other = (leader + 2) % IDS.size();
        String to = "to=" + IDS.get(silent);
        for (int turn = 0; turn < 40; turn++) {
            if (turn == 20) {
                cluster.sent.clear();
            }
            cluster.request(leader, new KvWrite(Op.PUT, 0, 0, "k", null, String.valueOf(turn)));
            cluster.turn(leader, 0);
            cluster.turn(other, 0);
            cluster.inboxes.get(silent).clear();
        }
        List<String> heartbeats =
                cluster.sent.stream().filter(message -> message.contains(to)).toList();
        assertTrue(heartbeats.size() > 5, heartbeats::toString);
        assertTrue(heartbeats.stream().allMatch(message -> message.contains("entries=[]")), heartbeats::toString);

        for (int k = 0; k < 100; k++) {
            cluster.turn(k % IDS.size(), 0);
        }
        assertEquals("39", cluster.machines.get(silent).get("k"));
        cluster.close();
    }
}
