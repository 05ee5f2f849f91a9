package org.apache.kafka.raft;

import dev.checkedraft.core.Config;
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
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.raft.internals.BatchMemoryPool;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.serialization.RecordSerde;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A voter of Kafka's KRaft behind {@link RaftServer}: the library's unmodified client, with its network, inbox, disk
 * and clock replaced. A step is the part of a poll that handles one message, or the rest of the poll.
 */
final class KraftServer implements RaftServer, Time, NetworkChannel, RaftMessageQueue, ExpirationService {
    private static final ListenerName LISTENER = new ListenerName("CONTROLLER");
    private static final int MILLIS_A_TICK = 100;

    /** The client may ask to be polled again until the clock advances, so the number of polls is limited. */
    private static final int MAX_POLLS = 50;

    /** Shared by all voters, since each buffer has eight megabytes. */
    private static final BatchMemoryPool POOL = new BatchMemoryPool(5, KafkaRaftClient.MAX_BATCH_SIZE_BYTES);

    /** A request with its sender. */
    private record Request(int from, ApiMessage data, int correlation) {}

    private record Response(int from, ApiMessage data, Request to) {}

    private record QueuedMessage(RaftMessage message, CompletableFuture<RaftMessage> future) implements QueueEntry {}

    private record PendingTimeout(long at, CompletableFuture<?> future) {}

    private final Queue<QueueEntry> inbox = new ArrayDeque<>();
    private final IdentityHashMap<Request, CompletableFuture<RaftResponse.Inbound>> pendingRequests =
            new IdentityHashMap<>();
    private final List<PendingTimeout> pendingTimeouts = new ArrayList<>();

    /** The fetches to send at the end of this step. */
    private final List<Runnable> fetches = new ArrayList<>();

    private long now = 1_000_000;
    private int correlation = 0;

    /** Whether the current step is the first for its input. */
    private boolean isFirst = true;

    private boolean isIdle = false;
    private int id;
    private KafkaRaftClient<String> client;
    private KraftDisk disk;
    private Deeds did;

    @Override
    public List<String> abilities() {
        return List.of("transfer");
    }

    @Override
    public void start(Config config, List<String> with, List<?> records, Deeds deeds) {
        did = deeds;
        disk = new KraftDisk(config.id(), records, deeds);
        correlation = 1_000 * records.size(); // makes each request unique, since each has its own response
        id = config.servers().indexOf(config.id()) + 1;
        Map<Integer, InetSocketAddress> voters = new HashMap<>();
        for (int voter = 1; voter <= config.servers().size(); voter++) {
            voters.put(voter, address(voter));
        }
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
        client = new KafkaRaftClient<>(
                OptionalInt.of(id),
                new Uuid(7, id),
                new StringSerde(),
                this,
                this,
                disk,
                POOL,
                this,
                this,
                500,
                true,
                "cluster",
                List.of(),
                Endpoints.fromInetSocketAddresses(Map.of(LISTENER, address(id))),
                Feature.KRAFT_VERSION.supportedVersionRange(),
                new LogContext(),
                // Mixed, because seeds that are close to each other would lead to similar timeouts.
                new Random(Objects.hash(config.seed(), id, records.size()) * 0x9E3779B97F4A7C15L),
                new QuorumConfig(new AbstractConfig(QuorumConfig.CONFIG_DEF, new HashMap<>(settings), false)));
        if (voters.size() == 1) {
            did.stepped(disk.state()); // It becomes leader during the start.
        }
        client.initialize(voters, disk, new Metrics(this), metrics -> {});
        did.stepped(state());
        work();
    }

    private static InetSocketAddress address(int id) {
        return InetSocketAddress.createUnresolved(KraftDisk.name(id), 9093);
    }

    @Override
    public void tick() {
        now += MILLIS_A_TICK;
        for (PendingTimeout pendingTimeout : List.copyOf(pendingTimeouts)) {
            if (pendingTimeout.at <= now) {
                pendingTimeouts.remove(pendingTimeout);
                pendingTimeout.future.completeExceptionally(new TimeoutException());
            }
        }
        work();
    }

    @Override
    public void receive(Object message) {
        if (message instanceof Request request) {
            ApiMessage data = request.data;
            client.handle(new RaftRequest.Inbound(
                            LISTENER, request.correlation, data.highestSupportedVersion(), data, now))
                    .whenComplete((response, failure) -> {
                        if (response != null) {
                            answer(request, response.data());
                        }
                    });
        } else if (message instanceof Response response && pendingRequests.containsKey(response.to)) {
            RaftResponse.Inbound inbound =
                    new RaftResponse.Inbound(response.to.correlation, response.data, node(response.from));
            if (!pendingRequests.get(response.to).complete(inbound)) {
                add(inbound); // a duplicate
            }
        }
        work();
    }

    private void answer(Request request, ApiMessage data) {
        String to = KraftDisk.name(request.from);
        Response response = new Response(id, data, request);
        MessageFields is = KraftMessages.response(request.data, data, disk, KraftDisk.name(id), to);
        if (is == null) {
            did.sent(response, to);
        } else if (!isA(is, "AppendEntries") || client.quorum().isLeader()) {
            did.sent(response, is);
        } // Otherwise drop it: a former leader answers an old fetch, which the trace format cannot represent.
    }

    private static boolean isA(@Nullable MessageFields message, String type) {
        return message != null && type.equals(message.map().get("type"));
    }

    private static Node node(int id) {
        return new Node(id, KraftDisk.name(id), 9093);
    }

    @Override
    public void propose(String value) {
        if (client.quorum().isLeader()) {
            try {
                client.prepareAppend(client.quorum().epoch(), List.of(value));
                client.schedulePreparedAppend();
            } catch (RuntimeException e) {
                // The leader is about to resign.
            }
            work();
        }
    }

    /** Makes the leader resign. KRaft does not choose the successor. */
    @Override
    public void transfer(String to) {
        if (client.quorum().isLeader()) {
            client.resign(client.quorum().epoch());
            work();
        }
    }

    /** Polls the client until it is idle. */
    private void work() {
        isFirst = true;
        try {
            isIdle = false;
            for (int polls = 0; polls < MAX_POLLS && !isIdle; polls++) {
                isIdle = true;
                client.poll();
                endStep();
            }
        } catch (RuntimeException e) {
            did.ended(); // as Kafka's process would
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
        String name = KraftDisk.name(id);
        String vote = disk.vote(quorum.leaderIdOrSentinel(), quorum.votedKey());
        // A node that voted for itself may restart as a candidate until it hears of a leader.
        String other = name.equals(vote) && !quorum.hasLeader() ? "Candidate" : "Follower";
        return new StateFields()
                .currentTerm(quorum.epoch())
                .votedFor(vote)
                .role(quorum.isLeader() ? "Leader" : other)
                .commitIndex(disk.highWatermark().offset());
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
        int to = request.destination().id();
        Request outgoing = new Request(id, request.data(), request.correlationId());
        pendingRequests.put(outgoing, answer);
        MessageFields is = KraftMessages.request(request.data(), KraftDisk.name(id), KraftDisk.name(to));
        boolean isFetch = isA(is, "AppendEntriesResponse");
        if (is == null || (isFetch && client.quorum().leaderIdOrSentinel() != to)) {
            // A node that does not hear from its leader fetches from any other.
            did.sent(outgoing, KraftDisk.name(to));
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
    private static final class StringSerde implements RecordSerde<String> {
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
