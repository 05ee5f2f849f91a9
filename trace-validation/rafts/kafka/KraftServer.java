package org.apache.kafka.raft;

import static org.apache.kafka.raft.KraftVoters.LISTENER;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.existing.Deeds;
import dev.checkedraft.existing.RaftServer;
import dev.checkedraft.trace.StateFields;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.raft.MockLog.LogBatch;
import org.apache.kafka.raft.errors.NotLeaderException;
import org.apache.kafka.raft.internals.BatchMemoryPool;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.server.common.serialization.RecordSerde;
import org.apache.kafka.snapshot.SnapshotWriter;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A server of Kafka's KRaft behind {@link RaftServer}: the library's unmodified client, with its network, inbox, disk
 * and clock replaced. A step is the part of a poll that handles one message, or the rest of the poll.
 *
 * <p>The log is the library's {@code MockLog}, and an exception during a poll is fatal to the server. Each record batch
 * is one write, fsynced when the library flushes. Term and vote are written together and fsynced immediately. Storing a
 * snapshot and then deleting its entries are two writes, each fsynced immediately. The state machine is a hash of the
 * applied values, which is the only data record of each snapshot.
 *
 * <p>A write is rejected if {@code prepareAppend} throws {@code NotLeaderException}. Otherwise the listener, {@link
 * KraftStateMachine}, acknowledges it. The library has no reads.
 */
final class KraftServer implements RaftServer, Time, NetworkChannel, RaftMessageQueue, ExpirationService {
    private static final String CLUSTER = "cluster";
    private static final int MILLIS_A_TICK = 100;

    /** The client may ask to be polled again until the clock advances, so the number of polls is limited. */
    private static final int MAX_POLLS = 50;

    /** Shared by all voters, since each buffer has eight megabytes. */
    private static final BatchMemoryPool POOL = new BatchMemoryPool(5, KafkaRaftClient.MAX_BATCH_SIZE_BYTES);

    /** A request with its sender. The id of its receiver is negative if that is known only as a bootstrap server. */
    private record Request(String from, Node to, ApiMessage data, int correlation) {
        @Override
        public String toString() {
            return data.getClass().getSimpleName();
        }
    }

    /** @param snapshot the entries that a snapshot in the response stands for */
    private record Response(ApiMessage data, Request to, List<Entry> snapshot) {
        @Override
        public String toString() {
            return data.getClass().getSimpleName();
        }
    }

    private record QueuedMessage(RaftMessage message, CompletableFuture<RaftMessage> future) implements QueueEntry {}

    private record Change(String server, boolean isAdded) {}

    private record PendingTimeout(long at, CompletableFuture<?> future) {}

    private final Queue<QueueEntry> inbox = new ArrayDeque<>();
    private final IdentityHashMap<Request, CompletableFuture<RaftResponse.Inbound>> pendingRequests =
            new IdentityHashMap<>();
    private final List<PendingTimeout> pendingTimeouts = new ArrayList<>();

    /** The fetches to send at the end of this step. */
    private final List<Runnable> fetches = new ArrayList<>();

    /** A resigned leader's refusals of fetches. Each is followed by a new fetch at once, so they take a tick. */
    private final List<Runnable> refusals = new ArrayList<>();

    private long now = 1_000_000;
    private int correlation = 0;

    /** Whether the current step is the first for its input. */
    private boolean isFirst = true;

    private boolean isIdle = false;

    /** The change of voters that was asked for, until it is in the log. */
    private @Nullable Change changing = null;

    private String name;
    private List<String> servers;
    private Random lags;
    private KafkaRaftClient<String> client;
    private KraftDisk disk;
    private KraftStateMachine machine;
    private Deeds did;

    @Override
    public List<String> abilities() {
        return List.of("members", "learners", "one-voter", "transfer", "snapshots");
    }

    @Override
    public void start(Config config, List<String> with, List<?> records, Deeds deeds) {
        did = deeds;
        correlation = 1_000 * records.size(); // makes each request unique, since each has its own response
        name = config.id();
        servers = config.servers();
        int id = KraftVoters.id(name);
        // Fixed voters are in the configuration. Others are in a first snapshot, and then in the log.
        boolean isDynamic = with.contains("members");
        List<String> firstVoters = config.voters().sets().get(0);
        disk = new KraftDisk(name, isDynamic && firstVoters.contains(name) ? firstVoters : List.of(), records, deeds);
        int timeout = config.minElectionTimeout() * MILLIS_A_TICK;
        Map<String, Object> settings = Map.of(
                "controller.quorum.election.timeout.ms",
                timeout,
                "controller.quorum.fetch.timeout.ms",
                2 * timeout,
                "controller.quorum.request.timeout.ms",
                timeout,
                "controller.quorum.append.linger.ms",
                0);
        // Mixed, because seeds that are close to each other would lead to similar timeouts.
        long seed = Objects.hash(config.seed(), id, records.size()) * 0x9E3779B97F4A7C15L;
        lags = new Random(~seed);
        client = new KafkaRaftClient<>(
                OptionalInt.of(id),
                KraftVoters.key(name).directoryId().orElseThrow(),
                new StringSerde(),
                this,
                this,
                disk,
                POOL,
                this,
                this,
                500,
                true,
                CLUSTER,
                isDynamic ? servers.stream().map(KraftVoters::address).toList() : List.of(),
                KraftVoters.endpoints(name),
                KraftVoters.VERSIONS,
                new LogContext(),
                new Random(seed),
                new QuorumConfig(new AbstractConfig(QuorumConfig.CONFIG_DEF, new HashMap<>(settings), false)));
        if (disk.voters(config.voters()).equals(Voters.of(List.of(name)))) {
            did.stepped(disk.state()); // It becomes leader during the start.
        }
        Map<Integer, InetSocketAddress> fixedVoters = new HashMap<>();
        if (!isDynamic) {
            servers.forEach(server -> fixedVoters.put(KraftVoters.id(server), KraftVoters.address(server)));
        }
        machine = new KraftStateMachine(did);
        client.register(machine);
        client.initialize(fixedVoters, disk, new Metrics(this), metrics -> {});
        did.stepped(state());
        work();
    }

    @Override
    public void tick() {
        now += MILLIS_A_TICK;
        refusals.forEach(Runnable::run);
        refusals.clear();
        for (PendingTimeout pendingTimeout : List.copyOf(pendingTimeouts)) {
            if (pendingTimeout.at <= now) {
                pendingTimeouts.remove(pendingTimeout);
                pendingTimeout.future.completeExceptionally(new TimeoutException());
            }
        }
        work();
        repeatChange();
    }

    @Override
    public void receive(Object message) {
        if (message instanceof Request request && request.from.equals(name)) {
            return; // Lost: a server without a leader fetches from any bootstrap server, which may be itself.
        }
        if (message instanceof Request request && request.data instanceof ApiVersionsRequestData) {
            answer(request, KraftVoters.apiVersions());
        } else if (message instanceof Request request) {
            handle(request.data, request.correlation).thenAccept(response -> answer(request, response.data()));
        } else if (message instanceof Response response && pendingRequests.containsKey(response.to)) {
            disk.arriving = response.snapshot;
            RaftResponse.Inbound inbound =
                    new RaftResponse.Inbound(response.to.correlation, response.data, response.to.to);
            if (!pendingRequests.get(response.to).complete(inbound)) {
                add(inbound); // a duplicate
            }
        }
        work();
    }

    private CompletionStage<RaftResponse.Outbound> handle(ApiMessage request, int itsCorrelation) {
        return client.handle(
                new RaftRequest.Inbound(LISTENER, itsCorrelation, request.highestSupportedVersion(), request, now));
    }

    private void answer(Request request, ApiMessage data) {
        String to = request.from;
        Response response = new Response(data, request, KraftMessages.snapshotEntries(data, disk));
        MessageFields is = KraftMessages.response(request.data, data, disk, name, to);
        if (is == null && data instanceof FetchResponseData && client.quorum().isResigned()) {
            refusals.add(() -> did.sent(response, to));
        } else if (is == null) {
            did.sent(response, to);
        } else if (!isA(is, "AppendEntries") || client.quorum().isLeader()) {
            did.sent(response, is);
        } // Otherwise drop it: a former leader answers an old fetch, which the trace format cannot represent.
    }

    private static boolean isA(@Nullable MessageFields message, String type) {
        return message != null && type.equals(message.map().get("type"));
    }

    @Override
    public void propose(String value) {
        int epoch = client.quorum().epoch();
        try {
            machine.awaitCommit(did.proposal(), epoch, client.prepareAppend(epoch, List.of(value)));
        } catch (NotLeaderException e) {
            did.rejected(did.proposal());
            return;
        }
        client.schedulePreparedAppend();
        work();
    }

    /** Makes the leader resign. KRaft does not choose the successor. */
    @Override
    public void transfer(String to) {
        if (client.quorum().isLeader()) {
            client.resign(client.quorum().epoch());
            work();
        }
    }

    /** Adds or removes one voter. Every other server is an observer. */
    @Override
    public void changeVoters(Voters next) {
        List<String> voters = voters();
        changing = next.sets().stream()
                .flatMap(set -> servers.stream().filter(server -> set.contains(server) != voters.contains(server)))
                .findFirst()
                .map(server -> new Change(server, !voters.contains(server)))
                .orElse(null);
        repeatChange();
    }

    /** A leader refuses a change while it is busy, or the new voter is behind. So it is asked again at each tick. */
    private void repeatChange() {
        Change change = changing;
        if (change == null || !client.quorum().isLeader() || voters().contains(change.server) == change.isAdded) {
            changing = null;
            return;
        }
        ReplicaKey key = KraftVoters.key(change.server);
        Endpoints endpoints = KraftVoters.endpoints(change.server);
        handle(
                change.isAdded
                        ? RaftUtil.addVoterRequest(CLUSTER, Integer.MAX_VALUE, key, endpoints, true)
                        : RaftUtil.removeVoterRequest(CLUSTER, key),
                0);
        work();
    }

    /** Empty at an observer that has not fetched them yet. */
    private List<String> voters() {
        return servers.stream()
                .filter(server ->
                        client.voterNode(KraftVoters.id(server), LISTENER).isPresent())
                .toList();
    }

    /** Replaces the committed entries by a snapshot. A state machine may lag, so the last batch is often left. */
    @Override
    public void compact() {
        List<LogBatch> committed = disk.readBatches(
                disk.startOffset(), OptionalLong.of(disk.highWatermark().offset()));
        if (!committed.isEmpty()) {
            LogBatch last = committed.get(Math.max(0, committed.size() - 1 - lags.nextInt(2)));
            OffsetAndEpoch snapshot = new OffsetAndEpoch(last.lastOffset() + 1, last.epoch());
            try (SnapshotWriter<String> writer =
                    client.createSnapshot(snapshot, now).orElseThrow()) {
                machine.writeTo(writer);
                writer.freeze();
            }
            disk.deleteBeforeSnapshot(snapshot);
        }
    }

    /** Polls the client until it is idle. An exception is fatal, as it is to Kafka's process. */
    private void work() {
        isFirst = true;
        isIdle = false;
        for (int polls = 0; polls < MAX_POLLS && !isIdle; polls++) {
            isIdle = true;
            client.poll();
            endStep();
        }
    }

    private void endStep() {
        isFirst = false;
        did.stepped(state());
        List<Runnable> leaving = List.copyOf(fetches);
        fetches.clear();
        leaving.forEach(Runnable::run);
    }

    @Override
    public StateFields state() {
        QuorumState quorum = client.quorum();
        String vote = disk.vote(quorum.leaderIdOrSentinel(), quorum.votedKey());
        // A node that voted for itself may restart as a candidate until it hears of a leader.
        String other = name.equals(vote) && !quorum.hasLeader() ? "Candidate" : "Follower";
        StateFields state = new StateFields()
                .currentTerm(quorum.epoch())
                .votedFor(vote)
                .role(quorum.isLeader() ? "Leader" : other)
                .commitIndex(disk.highWatermark().offset());
        List<String> voters = voters();
        return voters.isEmpty() ? state : state.voters(Voters.of(voters));
    }

    // Inbox -----------------------------------------------------------------------------------------------------------

    @Override
    public Optional<QueueEntry> poll(long timeout) {
        QueueEntry next = inbox.poll();
        isIdle &= next == null && timeout > 0;
        if (next != null) {
            if (!isFirst) {
                endStep();
            }
            isFirst = false;
        }
        return Optional.ofNullable(next);
    }

    @Override
    public CompletionStage<RaftMessage> add(RaftMessage message) {
        QueuedMessage queued = new QueuedMessage(message, new CompletableFuture<>());
        inbox.add(queued);
        return queued.future;
    }

    @Override
    public boolean isEmpty() {
        return inbox.isEmpty();
    }

    @Override
    public void wakeup() {
        isIdle = false;
    }

    // Network ---------------------------------------------------------------------------------------------------------

    @Override
    public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
        CompletableFuture<RaftResponse.Inbound> answer = new CompletableFuture<>();
        String to = request.destination().host();
        Request outgoing = new Request(name, request.destination(), request.data(), request.correlationId());
        pendingRequests.put(outgoing, answer);
        MessageFields is = KraftMessages.request(request.data(), name, to);
        boolean isFetch = isA(is, "AppendEntriesResponse");
        if (is == null || (isFetch && client.quorum().leaderIdOrSentinel() != KraftVoters.id(to))) {
            // A node that does not hear from its leader fetches from any other.
            did.sent(outgoing, to);
        } else if (isFetch) {
            // The spec has no fetches: this is an acknowledgement without a request, and a step of its own.
            fetches.add(() -> {
                did.sent(outgoing, is);
                did.stepped(state());
            });
        } else {
            did.sent(outgoing, is);
        }
        return answer;
    }

    @Override
    public int newCorrelationId() {
        return correlation++;
    }

    @Override
    public ListenerName listenerName() {
        return LISTENER;
    }

    @Override
    public void close() {}

    // Clock -----------------------------------------------------------------------------------------------------------

    @Override
    public <T> CompletableFuture<T> failAfter(long ms) {
        CompletableFuture<T> future = new CompletableFuture<>();
        pendingTimeouts.add(new PendingTimeout(now + ms, future));
        return future;
    }

    @Override
    public long milliseconds() {
        return now;
    }

    @Override
    public long nanoseconds() {
        return now * 1_000_000;
    }

    @Override
    public void sleep(long ms) {
        throw new IllegalStateException("the client must not sleep");
    }

    /** Serializes the values that clients propose. */
    static final class StringSerde implements RecordSerde<String> {
        @Override
        public int recordSize(String text, ObjectSerializationCache cache) {
            return text.getBytes(StandardCharsets.UTF_8).length;
        }

        @Override
        public void write(String text, ObjectSerializationCache cache, Writable out) {
            out.writeByteArray(text.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String read(Readable in, int size) {
            return new String(in.readArray(size), StandardCharsets.UTF_8);
        }
    }
}
