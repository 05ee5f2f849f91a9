package dev.checkedraft.cluster.server;

import dev.checkedraft.cluster.FreePorts;
import dev.checkedraft.cluster.KvClient;
import dev.checkedraft.cluster.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares two clusters of three processes, with and without traces, and plain writes to the disk, in turns. Not named
 * {@code *Test}, so that it runs only on request; {@code docs/BENCHMARKS.md} has the command.
 */
final class ClusterBenchmark {
    private static final int ROUNDS = Integer.getInteger("rounds", 5);

    /** Rounds that do not count: at first, half of the processor time goes to the nodes' compilers. */
    private static final int WARM_UP = 4;

    private static final long TURN_NANOS = 3_000_000_000L;
    private static final List<Integer> WINDOWS = List.of(1, 64, 1024);

    @TempDir
    Path directory;

    /**
     * The measurements of one kind of turn: operations per second in each turn, the duration of each operation, and the
     * nodes' processor time.
     */
    private static final class Measurements {
        private final List<Double> rates = new ArrayList<>();
        private final List<Long> durations = new ArrayList<>();
        private long processorNanos = 0;

        void measure(Supplier<List<Long>> operations) {
            long processor = processorNanos();
            long start = System.nanoTime();
            List<Long> nanos = operations.get();
            rates.add(nanos.size() * 1e9 / (System.nanoTime() - start));
            processorNanos += processorNanos() - processor;
            durations.addAll(nanos);
        }

        double rate() {
            return rates.stream().sorted().toList().get(rates.size() / 2);
        }

        double millis(int percent) {
            return durations.stream().sorted().toList().get(durations.size() * percent / 100) / 1e6;
        }

        double processorMicros() {
            return processorNanos / 1e3 / durations.size();
        }
    }

    private interface Turn {
        void run(Measurements row) throws IOException, InterruptedException;
    }

    private record Cluster(List<Member> members, List<NodeProcess> processes) {
        Member leader() throws IOException, InterruptedException {
            HttpClient http = KvClient.http();
            KvClient client =
                    new KvClient(http, members.stream().map(Member::url).toList(), Duration.ofMinutes(3));
            while (true) {
                client.put("leader", "known");
                for (Member member : members) {
                    HttpRequest status = HttpRequest.newBuilder(URI.create(member.url() + "/status"))
                            .build();
                    String body = http.send(status, HttpResponse.BodyHandlers.ofString())
                            .body();
                    if (body.contains("\"role\":\"Leader\"")) {
                        return member;
                    }
                }
            }
        }
    }

    private Cluster start(boolean slow, boolean traced) throws IOException {
        List<Member> members = FreePorts.members(3);
        String peers = members.stream().map(Member::text).collect(Collectors.joining(","));
        List<NodeProcess> processes = new ArrayList<>();
        for (Member member : members) {
            String data =
                    directory.resolve(slow + "-" + traced + "-" + member.id()).toString();
            List<String> arguments = new ArrayList<>(List.of("--id", member.id(), "--peers", peers, "--data", data));
            if (!traced) {
                arguments.add("--no-trace");
            }
            if (slow) {
                arguments.add("--with-parent");
                processes.add(NodeProcess.start(SlowDiskNode.class.getName(), arguments, line -> {}));
            } else {
                processes.add(NodeProcess.node(arguments, line -> {}));
            }
        }
        return new Cluster(members, processes);
    }

    /** Repeatedly writes and syncs a page, with a pause after each sync for a slow disk. */
    private void flush(boolean slow, Measurements row) throws IOException {
        try (FileChannel file =
                FileChannel.open(directory.resolve("flushed"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            ByteBuffer page = ByteBuffer.allocate(4096);
            row.measure(() -> {
                List<Long> durations = new ArrayList<>();
                long end = System.nanoTime() + TURN_NANOS;
                for (long since = System.nanoTime(); since < end; since = System.nanoTime()) {
                    try {
                        file.write(page.clear());
                        file.force(false);
                        if (slow) {
                            SlowDiskNode.pause();
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    durations.add(System.nanoTime() - since);
                }
                return durations;
            });
        }
    }

    private static void write(Cluster cluster, int window, Measurements row) throws IOException, InterruptedException {
        while (true) {
            try (Load load = new Load(cluster.leader(), window)) {
                row.measure(() -> load.run(TURN_NANOS));
                return;
            } catch (Load.RefusedException e) {
                System.out.println("again: " + e.getMessage()); // the leader changed: the machine is busy
            }
        }
    }

    private static long processorNanos() {
        return ProcessHandle.current()
                .children()
                .mapToLong(node ->
                        node.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
                .sum();
    }

    @Test
    void printTable() throws IOException, InterruptedException {
        Map<String, Measurements> rows = new LinkedHashMap<>();
        List<Cluster> clusters = new ArrayList<>();
        try {
            Map<String, Turn> turns = new LinkedHashMap<>();
            for (boolean slow : List.of(false, true)) {
                String disk = slow ? SlowDiskNode.MILLIS + " ms more: " : "";
                Cluster plain = start(slow, false);
                clusters.add(plain);
                Cluster traced = start(slow, true);
                clusters.add(traced);
                turns.put(disk + "bare fsync", row -> flush(slow, row));
                for (int window : WINDOWS) {
                    turns.put(disk + "window " + window, row -> write(plain, window, row));
                    turns.put(disk + "window " + window + ", traced", row -> write(traced, window, row));
                }
            }
            for (int round = -WARM_UP; round < ROUNDS; round++) {
                for (Map.Entry<String, Turn> turn : turns.entrySet()) {
                    turn.getValue()
                            .run(
                                    round < 0
                                            ? new Measurements()
                                            : rows.computeIfAbsent(turn.getKey(), none -> new Measurements()));
                }
            }
        } finally {
            for (Cluster cluster : clusters) {
                for (NodeProcess process : cluster.processes) {
                    process.kill();
                }
            }
        }
        System.out.printf(
                "%nThree nodes and their clients on one machine, JDK %s, %d processors, load %.1f%n%n",
                System.getProperty("java.version"),
                Runtime.getRuntime().availableProcessors(),
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
        System.out.println("| | a second | p50, ms | p99, ms | nodes' processor time for each, us |");
        System.out.println("| --- | --- | --- | --- | --- |");
        rows.forEach((name, row) -> System.out.printf(
                "| %s | %.0f | %.2f | %.2f | %.0f |%n",
                name, row.rate(), row.millis(50), row.millis(99), row.processorMicros()));
    }
}
