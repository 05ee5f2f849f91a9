package dev.checkedraft.cluster.torture;

import dev.checkedraft.cluster.KvClient.KvResponse;
import dev.checkedraft.cluster.kv.CommandResult;
import dev.checkedraft.cluster.kv.KvStore;
import dev.checkedraft.cluster.kv.KvWrite;
import dev.checkedraft.cluster.kv.KvWrite.Op;
import dev.checkedraft.cluster.sim.RowComparison;
import dev.checkedraft.cluster.torture.Operation.Kind;
import dev.checkedraft.cluster.torture.ProcessFaults.Violation;
import dev.checkedraft.core.Voters;
import dev.checkedraft.explain.Explanation;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.NodeTrace;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.disk.TraceOptions;
import dev.checkedraft.host.message.Envelope;
import dev.checkedraft.host.message.PeerMessage;
import dev.checkedraft.host.replica.Input;
import dev.checkedraft.host.replica.Metrics;
import dev.checkedraft.host.replica.NodeFailure;
import dev.checkedraft.host.replica.NodeSettings;
import dev.checkedraft.host.replica.Replica;
import dev.checkedraft.host.replica.Seams;
import dev.checkedraft.host.snapshot.MemoryLimits;
import dev.checkedraft.host.table.Proposal;
import dev.checkedraft.host.table.Result;
import dev.checkedraft.host.table.Sessions;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.server.Status;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Simulates torture in one thread, without processes, sockets and clock: the same nodes, stores, planted faults and
 * checks, with kills, power failures, partitions, and a network that duplicates and reorders messages. The seed
 * determines everything.
 */
final class TortureSimulation {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final int CLIENTS = 5;

    /** The average number of turns between two faults. */
    private static final int TURNS_PER_FAULT = 60;

    /** After so many turns without an answer, a client asks another node. */
    private static final int TIMEOUT_TURNS = 60;

    /** The nodes keep so few entries for slow followers that snapshots are sent. */
    private static final MemoryLimits LIMITS = new MemoryLimits(10, 300, 2_000, Long.MAX_VALUE, 1024);

    /** How many clients only read. */
    private static final int READERS = 2;

    /** The number of writes after which clients change to the next key. */
    private static final int WRITES_PER_KEY = 100;

    private final Path directory;
    private final @Nullable PlantedFault plant;
    private final Random random;
    private final Map<String, Replica> nodes = new HashMap<>();
    private final Map<String, Path> data = new HashMap<>();
    private final RowComparison rows = new RowComparison();
    private final Map<String, List<Input>> inboxes = new HashMap<>();
    private final List<Client> clients = new ArrayList<>();
    private final Map<String, List<Operation>> histories = new TreeMap<>();
    private final Set<String> isolated = new HashSet<>();
    private int isolatedUntil = 0;
    private int copies = 0;
    private int turn = 0;
    private long time = 0;
    private int writes = 0;
    private int kills = 0;
    private int snapshots = 0;

    TortureSimulation(Path directory, @Nullable PlantedFault plant, long seed) {
        this.directory = directory;
        this.plant = plant;
        random = new Random(seed);
    }

    int kills() {
        return kills;
    }

    int writes() {
        return writes;
    }

    /** The number of complete snapshots that were sent. */
    int snapshots() {
        return snapshots;
    }

    /** Runs for so many turns of nodes. Returns the first problem; empty if there is none. */
    String run(int turns) throws IOException, StoreException {
        for (String id : IDS) {
            inboxes.put(id, new ArrayList<>());
            data.put(id, directory.resolve(id));
            nodes.put(id, start(id));
        }
        for (int k = 0; k < CLIENTS; k++) {
            clients.add(new Client(k));
        }
        try {
            for (; turn < turns; turn++) {
                fault();
                clients.forEach(Client::act);
                String id = anyNode();
                turn(id);
                // Planted faults must be found through clients or traces.
                String differs = plant == null ? rows.check(id, node(id).state()) : "";
                if (!differs.isEmpty()) {
                    return differs;
                }
                if (turn % 100 == 99 && !linearizabilityProblem().isEmpty()) {
                    return linearizabilityProblem();
                }
            }
        } catch (StoreException e) {
            return "a node refuses its data: " + e.getMessage();
        } catch (Violation | NodeFailure e) {
            return String.valueOf(e.getMessage());
        }
        for (Replica node : nodes.values()) {
            node.close();
        }
        Verdict verdict = verdict();
        if (verdict instanceof Verdict.Diverged diverged) {
            return Explanation.of(diverged.divergence()).text(false);
        } else if (verdict instanceof Verdict.Unsafe unsafe) {
            return unsafe.headline();
        }
        return verdict instanceof Verdict.Accepted ? "" : verdict.toString();
    }

    /** Describes a history of clients that is not linearizable; empty if there is none. */
    private String linearizabilityProblem() {
        for (String key : histories.keySet()) {
            List<Operation> history = new ArrayList<>(histories.getOrDefault(key, List.of()));
            clients.forEach(client -> client.addOpen(key, history));
            if (Linearizability.check(history) == Linearizability.Verdict.NOT_LINEARIZABLE) {
                return key + " is not linearizable: " + Linearizability.firstViolation(history);
            }
        }
        return "";
    }

    private String anyNode() {
        return IDS.get(random.nextInt(IDS.size()));
    }

    /** Returns the leader, more often than not. */
    private String victim() {
        List<String> leaders = IDS.stream()
                .filter(id -> node(id).server().status().role() == Status.Role.LEADER)
                .toList();
        return leaders.isEmpty() || random.nextInt(3) == 0 ? anyNode() : leaders.get(random.nextInt(leaders.size()));
    }

    // ---------------------------------------------------------------------------------------------------------- nodes

    private Path data(String id) {
        return data.getOrDefault(id, directory);
    }

    private Replica start(String id) throws StoreException {
        NodeIdentity owner = new NodeIdentity("c", id, IDS);
        Store store = new FaultyStore(FaultyNode.directory(plant, data(id), owner), plant);
        TraceOptions options = new TraceOptions(1 << 20, Long.MAX_VALUE, false);
        NodeTrace trace = NodeTrace.open(data(id), IDS, Voters.of(IDS), store, options);
        NodeSettings settings =
                new NodeSettings(owner, IDS, random.nextLong() >>> 1, TIMEOUT_TURNS, LIMITS, false, false, true);
        return Replica.start(
                settings,
                new KvStore(),
                new PlantedSeams(),
                new Replica.Disk(store, trace, null),
                this::send,
                new Metrics());
    }

    private final class PlantedSeams implements Seams {
        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public Sessions sessions(Store store) {
            return FaultyNode.sessions(plant, store, Integer.MAX_VALUE);
        }

        @Override
        public boolean confirmsReads() {
            return plant != PlantedFault.READ_AT_ONCE;
        }
    }

    private void send(Envelope envelope) {
        PeerMessage message = envelope.message();
        if (!isolated.contains(message.from()) && !isolated.contains(message.to())) {
            boolean whole = message instanceof PeerMessage.SnapshotPart part && part.isLast();
            snapshots += whole ? 1 : 0;
            inbox(message.to())
                    .addAll(Collections.nCopies(random.nextInt(16) == 0 ? 2 : 1, new Input.Received(envelope)));
        }
    }

    private List<Input> inbox(String id) {
        return inboxes.getOrDefault(id, List.of());
    }

    private Replica node(String id) {
        Replica node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException(id);
        }
        return node;
    }

    /** Runs a turn of a node with a tick and most of the messages for it, in random order. */
    private void turn(String id) throws StoreException {
        List<Input> inputs = new ArrayList<>(List.of(new Input.Tick()));
        List<Input> inbox = inbox(id);
        Collections.shuffle(inbox, random);
        List<Input> now = inbox.subList(inbox.size() / 4, inbox.size());
        inputs.addAll(now);
        now.clear();
        node(id).turn(inputs);
    }

    private void fault() throws StoreException, IOException, Violation {
        if (turn == isolatedUntil) {
            isolated.clear();
        }
        int drawn = random.nextInt(TURNS_PER_FAULT * 8);
        if (drawn == 0) {
            kill(IDS);
        } else if (drawn < 4) {
            kill(List.of(victim()));
        } else if (drawn < 7 && isolated.isEmpty()) {
            isolated.add(victim());
            isolatedUntil = turn + 100 + random.nextInt(200);
        } else if (drawn == 7) {
            String id = anyNode();
            String other = anyNode();
            if (!id.equals(other)) {
                checkRefuses(other, new NodeIdentity("c", id, IDS), id + " takes the data of " + other);
            }
            List<String> five = List.of("n1", "n2", "n3", "n4", "n5");
            if (node(id).server().status().role() != Status.Role.REJOINING) { // An empty disk has no data yet.
                checkRefuses(
                        id,
                        new NodeIdentity("c", id, five),
                        id + " takes the data of a cluster of three for one of five");
            }
        }
    }

    private void checkRefuses(String data, NodeIdentity owner, String otherwise) throws IOException, Violation {
        try {
            FaultyNode.directory(plant, copy(data), owner).close();
        } catch (StoreException e) {
            return;
        }
        throw new Violation(otherwise);
    }

    /** Copies a node's files before anything is closed, as a killed process leaves them. */
    private Path copy(String id) throws IOException {
        Path copy = Files.createDirectory(directory.resolve(id + "-" + ++copies));
        try (var files = Files.list(data(id))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        return copy;
    }

    private void kill(List<String> ids) throws StoreException, IOException {
        boolean power = random.nextBoolean();
        for (String id : ids) {
            Path left = copy(id);
            node(id).close();
            data.put(id, left);
            inbox(id).clear();
            if (power) {
                PageCache.lose(left);
            }
            kills++;
        }
        for (String id : ids) {
            nodes.put(id, start(id));
        }
    }

    private Verdict verdict() throws IOException {
        List<TraceReader> readers = new ArrayList<>();
        for (String id : IDS) {
            List<InputStream> parts = new ArrayList<>();
            for (int part = 1; Files.exists(data(id).resolve(NodeTrace.file(part))); part++) {
                parts.add(Files.newInputStream(data(id).resolve(NodeTrace.file(part))));
            }
            readers.add(
                    TraceReader.open(new SequenceInputStream(Collections.enumeration(parts)), id, TraceLimits.DEFAULT));
        }
        ValidatorOptions all = ValidatorOptions.DEFAULT;
        return Merger.validate(readers, new ValidatorOptions(all.frontier(), all.messages(), all.bytes(), true));
    }

    // -------------------------------------------------------------------------------------------------------- clients

    /** Sends one request at a time, and repeats it until it is answered. */
    private final class Client {
        private final int number;
        private long session = 0;
        private long seq = 0;
        private String key = "";

        /** The pending operation; null if there is none. */
        private @Nullable Operation open;

        /** The turn in which the request is sent again, to any node. */
        private int again = 0;

        private String asks = anyNode();

        Client(int number) {
            this.number = number;
        }

        void act() {
            if (open == null) {
                begin();
            } else if (turn >= again) {
                asks = anyNode();
                send();
            }
        }

        private void begin() {
            boolean reads = number < READERS;
            writes += reads ? 0 : 1;
            key = "k" + writes / WRITES_PER_KEY;
            Kind kind = reads ? Kind.GET : LoadClients.KINDS.get(random.nextInt(LoadClients.KINDS.size()));
            List<Operation> known = histories.getOrDefault(key, List.of());
            String last = known.isEmpty() ? null : known.get(known.size() - 1).value();
            String fresh = kind == Kind.PUT || kind == Kind.CAS ? "v" + time : null;
            seq += kind == Kind.GET ? 0 : 1;
            open = new Operation(kind, kind == Kind.CAS ? last : null, fresh, true, ++time, Operation.OPEN);
            send();
        }

        private void send() {
            Operation now = open;
            if (now == null) {
                return;
            }
            again = turn + TIMEOUT_TURNS;
            if (now.kind() == Kind.GET) {
                inbox(asks).add(new Input.Read(key, result -> answered(now, result)));
            } else if (session == 0) {
                inbox(asks).add(new Input.Write(Proposal.openSession(), this::sessionOpened));
            } else {
                Op op = Op.valueOf(now.kind().name());
                String command = new KvWrite(op, 0, 0, key, now.expect(), now.value()).encoded();
                inbox(asks)
                        .add(new Input.Write(Proposal.write(session, seq, command), result -> answered(now, result)));
            }
        }

        private void sessionOpened(Result result) {
            if (session == 0 && result.reason() == null) {
                session = Long.parseLong(result.text());
                seq = 1;
                again = turn;
            }
        }

        private void answered(Operation asked, Result result) {
            if (!asked.equals(open) || result.reason() != null) {
                return;
            }
            KvResponse answer = answer(CommandResult.ofReply(result.text()));
            open = null;
            histories.computeIfAbsent(key, name -> new ArrayList<>()).add(asked.answered(answer, ++time));
        }

        /** Adds the pending write on this key, which may have taken effect. */
        void addOpen(String of, List<Operation> history) {
            if (open != null && open.kind() != Kind.GET && key.equals(of)) {
                history.add(open);
            }
        }

        private static KvResponse answer(CommandResult outcome) {
            return new KvResponse(outcome.status(), new JsonMapper().readTree(outcome.json()));
        }
    }
}
