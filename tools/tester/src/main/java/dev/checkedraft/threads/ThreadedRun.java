package dev.checkedraft.threads;

import dev.checkedraft.emit.Emitter;
import dev.checkedraft.explain.Judgement;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceSink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Runs a cluster of multi-threaded servers under faults and client load, and validates its trace. A seed fixes the
 * choice of faults and client requests, but not the run, which also depends on thread scheduling.
 *
 * <pre>{@code
 * new ThreadedRun(Faults.CRASHES, 3, seed, 150, MyServer::new).live(40).mustConform();
 * }</pre>
 *
 * <p>Connect a {@link ThreadedServer} in three places. Its transport passes each message to {@link Surroundings#send},
 * which returns the response. Its state machine applies entries to {@link Surroundings#machine}. Optionally, its
 * storage writes through {@link Surroundings#write}, so that crashes can also occur at writes.
 *
 * <p>The run fails if the trace diverges from AnyRaft.tla, two state machines differ, an acknowledged write is lost, or
 * a read is stale. {@link ThreadedReport#failures} can accept known divergences, provided that the trace is still shown
 * to satisfy the five rules. Since a run cannot be repeated, save the report's {@code header} and {@code events} after
 * a failure.
 */
public final class ThreadedRun {
    /** The maximum time for all servers to catch up at the end, in election timeouts. */
    private static final int CATCH_UP_TIMEOUTS = 20;

    final Faults faults;
    final int timeout;
    final ThreadedNetwork network;
    final ClientHistory history;
    final List<String> decisions = new ArrayList<>();

    private final long seed;
    private final TraceHeader header;
    private final Map<String, Surroundings> servers = new LinkedHashMap<>();
    private final List<TraceEvent> events = new ArrayList<>();

    /** Whether to isolate the first leader before it can send any message. */
    private final AtomicBoolean isolatesFirstLeader;

    /** Appends events to the trace. All emitters also use it as their lock. */
    private final TraceSink sink = events::add;

    /**
     * Creates a cluster that has not started.
     *
     * @param size the number of servers; their names are n1, n2 and so on
     * @param timeout the shortest election timeout, in milliseconds
     * @param factory creates a server; the same object is started again after a crash
     */
    public ThreadedRun(Faults faults, int size, long seed, int timeout, Supplier<? extends ThreadedServer> factory) {
        this.faults = faults;
        this.seed = seed;
        this.timeout = timeout;
        List<String> names =
                IntStream.rangeClosed(1, size).mapToObj(k -> "n" + k).toList();
        List<ThreadedServer> instances = new ArrayList<>();
        names.forEach(name -> instances.add(factory.get()));
        Map<String, String> about = Map.of("faults", faults.name(), "seed", Long.toString(seed));
        header = new TraceHeader(
                TraceHeader.ANY_RAFT, names, instances.get(0).observes(), about, Set.of(), null, Map.of());
        double lossRate = faults == Faults.CALM ? 0 : 0.02;
        int lossDelayMillis = faults == Faults.FIRST_ENTRY ? timeout / 2 : 10;
        network = new ThreadedNetwork(seed, lossRate, lossDelayMillis);
        history = new ClientHistory(names);
        isolatesFirstLeader = new AtomicBoolean(faults == Faults.FIRST_ENTRY);
        for (int k = 0; k < size; k++) {
            String name = names.get(k);
            servers.put(name, new Surroundings(name, this, instances.get(k), new Emitter(name, header, sink)));
        }
    }

    /**
     * Runs the cluster, shuts it down, and checks its trace and what clients observed.
     *
     * @param rounds the number of rounds, of about a third of an election timeout each
     * @throws IOException if a server does not start or stop
     */
    public ThreadedReport live(int rounds) throws IOException {
        List<String> behind;
        try (network) {
            for (Surroundings server : servers.values()) {
                server.start();
            }
            FaultInjector faultInjector = new FaultInjector(this, new Random(seed));
            for (int round = 1; round <= rounds; round++) {
                round += faultInjector.runRound(round);
            }
            behind = awaitCatchUp();
        } finally {
            for (Surroundings server : servers.values()) {
                server.crash();
            }
        }
        servers.forEach((name, server) ->
                history.checkFinalValues(name, server.machine().values()));
        List<TraceEvent> recorded;
        synchronized (sink) {
            recorded = List.copyOf(events);
        }
        Judgement trace = ThreadedReport.judge(header, recorded, Set.of());
        return new ThreadedReport(
                List.copyOf(decisions),
                history.acknowledgedCount(),
                history.readCount(),
                behind,
                history.violations(),
                trace.verdict(),
                trace.divergences(),
                header,
                recorded);
    }

    /**
     * Heals partitions, restarts crashed servers, and waits until all servers have applied a new write. Returns the servers that
     * do not do so in time. Random message loss continues, and a crash that is scheduled for a write may still happen.
     */
    private List<String> awaitCatchUp() throws IOException {
        network.heal();
        for (Surroundings server : servers.values()) {
            server.start();
        }
        int earlierProposals = history.proposalCount();
        List<String> behind = List.of();
        for (int k = 0; k < 2 * CATCH_UP_TIMEOUTS; k++) {
            write(1);
            WallClock.sleep(timeout / 2);
            behind = servers().stream()
                    .filter(name -> !history.hasNewerThan(server(name).machine().values(), earlierProposals))
                    .toList();
            if (behind.isEmpty()) {
                break;
            }
        }
        return behind;
    }

    /** The leader of the newest term; null if none is known. */
    @Nullable
    Surroundings leader() {
        return servers.values().stream()
                .filter(Surroundings::leads)
                .max(Comparator.comparingLong(Surroundings::term))
                .orElse(null);
    }

    /** Called each time a server is traced as leader, before the messages of that step are sent. */
    void onLeader(String leader) {
        if (isolatesFirstLeader.compareAndSet(true, false)) {
            for (String other : servers()) {
                network.cut(leader, other);
                network.cut(other, leader);
            }
        }
    }

    /** Writes to every server that considers itself leader, since clients may still use an isolated leader. */
    void write(int count) {
        for (Surroundings server : servers.values()) {
            for (int k = 0; k < count && server.leads(); k++) {
                String value = history.propose();
                try {
                    var _ = server.server().write(value).thenRun(() -> history.acknowledged(value));
                } catch (IOException e) {
                    break; // The server is no longer leader.
                }
            }
        }
    }

    /** Reads from every server that considers itself leader. */
    void read() {
        for (Surroundings server : servers.values()) {
            if (server.leads()) {
                int acked = history.acknowledgedCount();
                try {
                    var _ = server.server().read().thenAccept(last -> history.read(server.name(), acked, last));
                } catch (IOException e) {
                    // The server is no longer leader.
                }
            }
        }
    }

    Collection<Surroundings> allServers() {
        return servers.values();
    }

    Surroundings server(String name) {
        Surroundings server = servers.get(name);
        if (server == null) {
            throw new IllegalArgumentException("unknown server " + name + ", expected one of " + servers.keySet());
        }
        return server;
    }

    List<String> servers() {
        return header.servers();
    }
}
