package dev.checkedraft.benchmark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.benchmark.ComparisonWorker.Library;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the host with sofa-jraft. Each has a JVM of its own, and they work in alternating rounds, since a shared
 * machine changes its speed within seconds.
 *
 * <p>All requests go to the leader, and a failed request fails the benchmark. sofa-jraft has the same Netty version as
 * the host, and a 3 s election timeout.
 *
 * <ul>
 *   <li>{@code latency} sends a write every 8 ms and a linearizable read every 7.3 ms. Latency is measured from each
 *       request's scheduled send time. A preloaded library replaces every fsync with a 10 ms wait.
 *   <li>{@code cpu} runs with 1 and with 64 closed-loop clients, and uses real fsyncs in the temporary directory. CPU
 *       time includes all three nodes, the clients, the kernel and the garbage collector, but not the JIT compiler.
 *       Each ratio is the median of the rounds' ratios, so it differs from the ratio of the two columns.
 * </ul>
 */
final class JRaftBenchmark {
    private static final int FSYNC_MILLIS = 10;
    private static final List<String> JVM_OPTIONS =
            List.of("-Xms1g", "-Xmx1g", "-Xmn256m", "-XX:+UseSerialGC", CpuTime.JVM_OPTION);

    @TempDir
    Path directory;

    @Test
    void latency() throws IOException, InterruptedException {
        Map<String, String> slowDisk = Map.of("LD_PRELOAD", compileSlowFsync().toString());
        try (Fork host = warmFork(Library.HOST, Fork.FIRST_PORT, slowDisk);
                Fork jraft = warmFork(Library.JRAFT, Fork.FIRST_PORT + 3, slowDisk)) {
            for (int round = 0; round < Timing.rounds(5); round++) {
                host.ask("open-loop");
                jraft.ask("open-loop");
            }
            System.out.printf(
                    "%nFsyncs of %d ms, a write every %d ms%n", FSYNC_MILLIS, ComparisonWorker.WRITE_INTERVAL_MILLIS);
            System.out.println("| latency in ms | host | sofa-jraft | ratio |\n| --- | --- | --- | --- |");
            for (String kind : List.of("write", "read")) {
                for (int percent : List.of(50, 99)) {
                    double ours = number(host, kind + "-percentile " + percent);
                    double theirs = number(jraft, kind + "-percentile " + percent);
                    System.out.printf(
                            Locale.ROOT,
                            "| %s, p%d | %.1f | %.1f | %.2f |%n",
                            kind,
                            percent,
                            ours,
                            theirs,
                            ours / theirs);
                }
            }
            for (Fork fork : List.of(host, jraft)) {
                assertTrue(number(fork, "write-percentile 1") >= FSYNC_MILLIS, "writes did not wait for the slow disk");
            }
        }
    }

    @Test
    void cpu() throws IOException {
        try (Fork host = warmFork(Library.HOST, Fork.FIRST_PORT, Map.of());
                Fork jraft = warmFork(Library.JRAFT, Fork.FIRST_PORT + 3, Map.of())) {
            System.out.println("\nWrites per CPU second, medians of the rounds");
            System.out.println("| clients | host | sofa-jraft | ratio (quartiles) |\n| --- | --- | --- | --- |");
            compareCpu(host, jraft, 64);
            compareCpu(host, jraft, 1);
        }
    }

    private static void compareCpu(Fork host, Fork jraft, int clients) throws IOException {
        Samples hostRates = new Samples();
        Samples jraftRates = new Samples();
        Samples ratios = new Samples();
        for (int round = 0; round < Timing.rounds(11); round++) {
            double ours = number(host, "closed-loop " + clients);
            double theirs = number(jraft, "closed-loop " + clients);
            hostRates.add(ours);
            jraftRates.add(theirs);
            ratios.add(ours / theirs);
        }
        System.out.printf(
                Locale.ROOT,
                "| %d | %,.0f | %,.0f | %.2f (%.2f to %.2f) |%n",
                clients,
                hostRates.percentile(50),
                jraftRates.percentile(50),
                ratios.percentile(50),
                ratios.percentile(25),
                ratios.percentile(75));
    }

    private static double number(Fork fork, String command) throws IOException {
        return Double.parseDouble(fork.ask(command));
    }

    private Fork warmFork(Library library, int firstPort, Map<String, String> environment) throws IOException {
        Fork fork = new Fork(directory, environment, JVM_OPTIONS, ComparisonWorker.class, library, firstPort);
        fork.ask("warm-up");
        return fork;
    }

    private Path compileSlowFsync() throws IOException, InterruptedException {
        try (InputStream source = JRaftBenchmark.class.getResourceAsStream("slow-fsync.c")) {
            Files.copy(source, directory.resolve("slow-fsync.c"));
        }
        Process compiler = new ProcessBuilder(
                        "cc",
                        "-Wall",
                        "-Wextra",
                        "-Werror",
                        "-shared",
                        "-fPIC",
                        "-DFSYNC_MILLIS=" + FSYNC_MILLIS,
                        "-o",
                        "slow-fsync.so",
                        "slow-fsync.c")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, compiler.waitFor(), output);
        return directory.resolve("slow-fsync.so");
    }
}
