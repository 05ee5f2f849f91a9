package dev.checkedraft.benchmark;

import dev.checkedraft.host.RaftHost;
import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs one case of {@link OverloadBenchmark}, such as {@code slow-read-leader}, and answers with its table row. */
final class OverloadRun {
    static final long MEMORY_MIB = 64;
    static final String HEADER = """
            | case | peak per second | offered / peak | goodput / peak | peak live heap, MiB | recovery, s | new terms |
            | --- | --- | --- | --- | --- | --- | --- |""";

    private static final int OVERLOAD_FACTOR = 10;
    private static final Duration ROUND = Duration.ofSeconds(2);
    private static final Duration MAX_RECOVERY = Duration.ofSeconds(30);
    private static final int NORMAL_IN_A_ROW = 10;

    private final String name;
    private final Hosts hosts;
    private final Supplier<CompletableFuture<String>> request;
    private long peakLiveBytes;

    /** The request {@code slow} takes 2 ms, and {@code long} has a reply of 60 kB. */
    private static final class Service implements StateMachine {
        @Override
        public String apply(String command, Table table) {
            table.put("last", String.valueOf(table.index()));
            return query(command, table);
        }

        @Override
        public String query(String question, Table table) {
            if (question.equals("long")) {
                return "r".repeat(60_000);
            }
            // It waits rather than spins, as if each node had a CPU of its own.
            Timing.pause(Duration.ofMillis(2));
            return "";
        }
    }

    private OverloadRun(String name, int firstPort) throws IOException {
        this.name = name;
        hosts = Hosts.start(
                Path.of("data").toAbsolutePath(), firstPort, new Service(), host -> host.memory(MEMORY_MIB << 20));
        String[] words = name.split("-", -1);
        RaftHost node =
                words[2].equals("leader") ? hosts.leader() : hosts.followers().get(0);
        request = words[1].equals("read") ? () -> node.read(words[0]) : () -> node.write(words[0]);
    }

    public static void main(String[] arguments) throws Exception {
        Fork.serve(() -> name -> new OverloadRun(name, Integer.parseInt(arguments[0])).measure());
    }

    private String measure() {
        long firstTerm = hosts.term();
        double peak = 0;
        for (int round = 0; round < Timing.rounds(3); round++) {
            peak = Math.max(peak, peakThroughput());
        }
        double normalMillis = normalMillis();

        Load load = Load.openLoop(OVERLOAD_FACTOR * peak, request, millis -> {});
        // Goodput counts only after the default request timeout, when queues are full and their heads begin to expire.
        sampleHeap(Timing.rounds(3));
        Load.Counts before = load.counts();
        sampleHeap(Timing.rounds(4));
        Timing.pause(ROUND);
        Load.Counts after = load.counts();
        load.stop();

        String recovery = recoverySeconds(normalMillis);
        load.drain();
        hosts.checkAllRun();
        // A peak that was measured before the JVM was warm would flatter the goodput.
        peak = Math.max(peak, peakThroughput());
        return String.format(
                Locale.ROOT,
                "| %s | %,.0f | %.1f | %.0f%% | %d | %s | %d |",
                name,
                peak,
                after.offeredSince(before) / peak,
                100 * after.goodputSince(before) / peak,
                peakLiveBytes >> 20,
                recovery,
                hosts.term() - firstTerm);
    }

    /** The best of several closed loops. */
    private double peakThroughput() {
        double peak = 0;
        for (int clients : Timing.IS_SMOKE_RUN ? List.of(16) : List.of(16, 64, 256)) {
            Load load = Load.closedLoop(clients, request);
            Load.Counts before = load.counts();
            Timing.pause(ROUND);
            load.drain();
            peak = Math.max(peak, load.counts().goodputSince(before));
        }
        if (peak == 0) {
            throw new IllegalStateException("no request succeeded in a closed loop");
        }
        return peak;
    }

    /** Twice the 99th percentile of a single client. */
    private double normalMillis() {
        Samples millis = new Samples();
        for (int k = 0; k < 200; k++) {
            long start = System.nanoTime();
            request.get().join();
            millis.add((System.nanoTime() - start) / 1e6);
        }
        return 2 * millis.percentile(99);
    }

    private void sampleHeap(int rounds) {
        for (int round = 0; round < rounds; round++) {
            Timing.pause(ROUND);
            System.gc();
            long live = ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getType() == MemoryType.HEAP)
                    .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                    .sum();
            peakLiveBytes = Math.max(peakLiveBytes, live);
        }
    }

    /** The time until a single client's requests begin to succeed with normal latency, several in a row. */
    private String recoverySeconds(double normalMillis) {
        long loadEnded = System.nanoTime();
        long normalSince = loadEnded;
        int inARow = 0;
        while (inARow < NORMAL_IN_A_ROW) {
            long start = System.nanoTime();
            if (start - loadEnded > MAX_RECOVERY.toNanos()) {
                return "over " + MAX_RECOVERY.toSeconds();
            }
            boolean succeeded =
                    request.get().handle((reply, failure) -> failure == null).join();
            if (succeeded && (System.nanoTime() - start) / 1e6 <= normalMillis) {
                inARow++;
            } else {
                inARow = 0;
                Timing.pause(Duration.ofMillis(10));
                normalSince = System.nanoTime();
            }
        }
        return String.format(Locale.ROOT, "%.2f", (normalSince - loadEnded) / 1e9);
    }
}
