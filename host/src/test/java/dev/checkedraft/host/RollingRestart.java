package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.checkedraft.host.service.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Restarts three nodes in turn under load, each at a new address, as OPERATIONS.md describes. It needs a JVM of its own, whose
 * name service is the file {@code hosts}. It prints the acknowledged writes, the applied writes, and the longest pause.
 */
final class RollingRestart {
    static final List<String> NODES = List.of("a", "b", "c");

    private static final int CLIENTS = 4;

    /** About three seconds of work for the state machine. */
    private static final int MISSED_WRITES = 1_500;

    private final int port = Hosts.freePort();
    private final Map<String, String> addresses = new TreeMap<>();
    private final List<RaftHost> serving = new CopyOnWriteArrayList<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong longestPause = new AtomicLong();
    private volatile boolean isDone = false;

    private static final class SlowTally extends Tally {
        @Override
        void also(String command, Table table) {
            LockSupport.parkNanos(2_000_000);
        }
    }

    public static void main(String[] arguments) {
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        try {
            System.out.println(new RollingRestart().run());
        } catch (Throwable e) { // the test waits for one line
            System.out.println(e);
        }
    }

    private String run() throws Exception {
        for (String id : NODES) {
            move(id, 1);
        }
        for (String id : NODES) {
            serving.add(start(id));
        }
        List<FutureTask<Boolean>> clients = new ArrayList<>();
        for (int k = 0; k < CLIENTS; k++) {
            long session = onAnyNode(k, RaftHost::openSession);
            clients.add(new FutureTask<>(() -> writeUntilDone(session), true));
        }
        clients.forEach(client -> new Thread(client).start());
        List<RaftHost> remaining = new ArrayList<>(serving);
        while (!remaining.isEmpty()) {
            RaftHost leader = leader();
            // A follower first, so that the leader could choose it as its successor.
            RaftHost next = remaining.stream()
                    .filter(host -> (host == leader) == (remaining.size() == 2))
                    .findFirst()
                    .orElse(remaining.get(0));
            remaining.remove(next);
            restart(next);
        }
        isDone = true;
        for (FutureTask<Boolean> client : clients) {
            client.get();
        }
        String applied = onAnyNode(0, host -> host.read("count"));
        serving.forEach(host -> assertFalse(host.stopped().isDone()));
        return acknowledged + " " + applied + " " + TimeUnit.NANOSECONDS.toMillis(longestPause.get());
    }

    private void restart(RaftHost old) throws IOException {
        String id = old.status().server().id();
        serving.remove(old);
        old.close();
        long goal = acknowledged.get() + MISSED_WRITES;
        Hosts.await(() -> acknowledged.get() >= goal);
        move(id, 2);
        RaftHost restarted = start(id);
        long begun;
        do {
            begun = System.nanoTime();
            long committed = leader().status().server().commitIndex();
            Hosts.await(() -> restarted.status().appliedIndex() >= committed);
        } while (System.nanoTime() - begun > TimeUnit.MILLISECONDS.toNanos(500));
        serving.add(restarted);
    }

    private void move(String id, int subnet) throws IOException {
        addresses.put(id, "127.0." + subnet + "." + (NODES.indexOf(id) + 1));
        List<String> lines = addresses.keySet().stream()
                .map(node -> addresses.get(node) + " " + node)
                .toList();
        Files.move(Files.write(Path.of("hosts.new"), lines), Path.of("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }

    private RaftHost start(String id) throws IOException {
        Map<String, String> members = NODES.stream().collect(Collectors.toMap(node -> node, node -> node + ":" + port));
        return RaftHost.builder(id, members, Path.of(id))
                .listenOn(addresses.get(id) + ":" + port)
                .start(new SlowTally());
    }

    private RaftHost leader() {
        return Retries.until(
                () -> serving.stream().filter(host -> host.status().isLeader()).findFirst());
    }

    private void writeUntilDone(long session) {
        for (long next = 1; !isDone; next++) {
            long seq = next;
            long begun = System.nanoTime();
            onAnyNode(seq, host -> host.write(session, seq, "x"));
            longestPause.accumulateAndGet(System.nanoTime() - begun, Math::max);
            acknowledged.incrementAndGet();
            LockSupport.parkNanos(12_000_000); // A saturated state machine could never catch up.
        }
    }

    private <T> T onAnyNode(long choice, Function<RaftHost, CompletableFuture<T>> request) {
        return Retries.until(() -> {
            List<RaftHost> nodes = List.copyOf(serving);
            CompletableFuture<T> reply = request.apply(nodes.get((int) (choice % nodes.size())));
            return Hosts.reason(reply) == null ? Optional.of(reply.join()) : Optional.empty();
        });
    }
}
