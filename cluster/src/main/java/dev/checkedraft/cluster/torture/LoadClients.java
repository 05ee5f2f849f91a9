package dev.checkedraft.cluster.torture;

import dev.checkedraft.cluster.KvClient;
import dev.checkedraft.cluster.KvClient.KvResponse;
import dev.checkedraft.cluster.torture.Operation.Kind;
import dev.checkedraft.concurrent.Daemons;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Runs clients that concurrently read and write a few keys, new ones every few seconds, and records each key's history.
 */
final class LoadClients {
    static final List<Kind> KINDS = List.of(Kind.GET, Kind.PUT, Kind.DELETE, Kind.CAS);
    private static final int COUNT = 6;

    /**
     * The number of clients that only read. Writers soon notice a leader change and move on, so only readers keep
     * asking a deposed leader.
     */
    private static final int READERS = 2;

    private static final int KEYS = 2;

    /**
     * The number of reads in {@link #readFrom}. There are several because a deposed leader may serve stale reads only
     * briefly.
     */
    private static final int READS_FROM_NODE = 6;

    private static final Duration READ_TIMEOUT = Duration.ofMillis(200);

    /** A client's timeout: long enough to keep retrying while a killed cluster restarts. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The number of operations after which clients change to new keys. Short histories are checked quickly. */
    private static final int OPERATIONS_PER_KEY = 300;

    private final List<String> nodes;
    private final long seed;
    private final HttpClient http = KvClient.http();
    private final AtomicLong time = new AtomicLong();
    private final AtomicLong begun = new AtomicLong();
    private final AtomicLong answered = new AtomicLong();
    private final Map<String, List<Operation>> histories = new TreeMap<>();

    /** The keys with new operations since the last call of {@link #takeChanged}. */
    private final Set<String> changed = new TreeSet<>();

    /** The pending write of each client, which may have taken effect. */
    private final Map<Integer, Write> open = new HashMap<>();

    private record Write(String key, Operation operation) {}

    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped = false;
    private volatile @Nullable Throwable failure;

    LoadClients(List<String> nodes, long seed) {
        this.nodes = nodes;
        this.seed = seed;
    }

    void start() {
        for (int k = 0; k < COUNT; k++) {
            int client = k;
            threads.add(Daemons.start("client " + k, () -> run(client)));
        }
    }

    void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /** Describes a response that no correct cluster gives; null if there was none. */
    @Nullable
    String problem() {
        Throwable cause = failure;
        return cause == null ? null : String.valueOf(cause.getMessage());
    }

    private void run(int client) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed * 31 + client);
        KvClient kv = new KvClient(KvClient.http(), nodes, TIMEOUT);
        try {
            for (int n = 0; !stopped; n++) {
                long now = (client < READERS ? begun.get() : begun.incrementAndGet()) / OPERATIONS_PER_KEY;
                operate(kv, client, "k" + now + "-" + random.nextInt(KEYS), random, client + "." + n);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Throwable e) { // reported by problem()
            failure = e;
        }
    }

    /** The number of operations that were answered. */
    long answered() {
        return answered.get();
    }

    /** The number of operations that writing clients have begun, each after the previous one was answered. */
    long written() {
        return begun.get();
    }

    private void operate(KvClient kv, int client, String key, RandomGenerator random, String fresh)
            throws InterruptedException {
        Kind kind = client < READERS ? Kind.GET : KINDS.get(random.nextInt(KINDS.size()));
        String expect = kind == Kind.CAS ? lastValue(key) : null;
        String value = kind == Kind.PUT || kind == Kind.CAS ? fresh : null;
        Operation asked = new Operation(kind, expect, value, true, time.incrementAndGet(), Operation.OPEN);
        if (kind != Kind.GET) {
            begin(client, key, asked);
        }
        try {
            KvResponse answer = switch (kind) {
                case GET -> kv.get(key);
                case PUT -> kv.put(key, fresh);
                case DELETE -> kv.delete(key);
                case CAS -> kv.compareAndSet(key, expect, value);
            };
            if (answer.status() == 410) {
                // This client's session has been evicted by newer sessions.
                end(client, key, asked);
                kv.newSession();
                return;
            }
            if (answer.status() != 200 && (kind != Kind.GET || answer.status() != 404)) {
                throw new IllegalStateException(kind + " " + key + ": " + answer);
            }
            end(client, key, asked.answered(answer, time.incrementAndGet()));
            if (kind != Kind.GET && random.nextBoolean()) {
                kv.newSession();
            }
        } catch (KvClient.NoAnswerException e) {
            if (kind != Kind.GET) {
                end(client, key, asked);
                kv.newSession();
            }
        }
    }

    /** A value that the key is likely to have now. */
    private synchronized @Nullable String lastValue(String key) {
        List<Operation> history = histories.getOrDefault(key, List.of());
        return history.isEmpty() ? null : history.getLast().value();
    }

    private synchronized void begin(int client, String key, Operation operation) {
        open.put(client, new Write(key, operation));
    }

    private synchronized void end(int client, String key, Operation operation) {
        answered.addAndGet(operation.isOpen() ? 0 : 1);
        open.remove(client);
        histories.computeIfAbsent(key, name -> new ArrayList<>()).add(operation);
        changed.add(key);
    }

    /** Reads all keys once more, to check that acknowledged writes are still there. */
    void readAll(Duration patience) throws InterruptedException, KvClient.NoAnswerException {
        KvClient kv = new KvClient(KvClient.http(), nodes, patience);
        for (String key : keys()) {
            Operation asked = new Operation(Kind.GET, null, null, false, time.incrementAndGet(), Operation.OPEN);
            end(COUNT, key, asked.answered(kv.get(key), time.incrementAndGet()));
        }
    }

    /**
     * Reads the newest keys from one node, which may be a deposed leader. Only successful reads are recorded, since the
     * node is free to refuse or to redirect.
     */
    void readFrom(String url) throws InterruptedException {
        for (int n = 0; n < READS_FROM_NODE; n++) {
            String key = "k" + begun.get() / OPERATIONS_PER_KEY + "-" + n % KEYS;
            Operation asked = new Operation(Kind.GET, null, null, false, time.incrementAndGet(), Operation.OPEN);
            KvResponse answer = KvClient.getFrom(http, url + KvClient.path(key), READ_TIMEOUT);
            if (answer != null && (answer.status() == 200 || answer.status() == 404)) {
                end(COUNT, key, asked.answered(answer, time.incrementAndGet()));
            }
        }
    }

    /** The operations on a key, including pending writes. */
    synchronized List<Operation> history(String key) {
        List<Operation> history = new ArrayList<>(histories.getOrDefault(key, List.of()));
        open.values().stream().filter(write -> write.key.equals(key)).forEach(write -> history.add(write.operation));
        return history;
    }

    /** Returns the keys with new operations since the last call. */
    synchronized List<String> takeChanged() {
        List<String> keys = List.copyOf(changed);
        changed.clear();
        return keys;
    }

    /** All keys. */
    synchronized List<String> keys() {
        return List.copyOf(histories.keySet());
    }
}
