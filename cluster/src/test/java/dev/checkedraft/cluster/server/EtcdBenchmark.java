package dev.checkedraft.cluster.server;

import dev.checkedraft.cluster.FreePorts;
import dev.checkedraft.cluster.KvClient;
import dev.checkedraft.cluster.NodeProcess;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares a cluster without traces with etcd, three processes each, in turns on one disk. The same clients write to
 * the leader or read from it; for reads, there is also a cluster with leases. Needs {@code etcd} on the path. Runs only
 * on request; {@code docs/BENCHMARKS.md} has the command.
 */
final class EtcdBenchmark {
    private static final int ROUNDS = Integer.getInteger("rounds", 10);
    private static final int WARM_UP = 2;
    private static final int KEYS = 1_000;
    private static final long TURN_NANOS = 1_500_000_000L;
    private static final List<Integer> WINDOWS = List.of(1, 16, 64, 256);

    private static final Load.Request ETCD_PUT = Load.Request.post(
            "/v3/kv/put",
            number -> "{\"key\":\"" + base64("k" + number % KEYS) + "\",\"value\":\"" + base64("12345678") + "\"}");

    /** A linearizable read, like ours. */
    private static final Load.Request ETCD_GET =
            Load.Request.post("/v3/kv/range", number -> "{\"key\":\"" + base64("k" + number % KEYS) + "\"}");

    @TempDir
    Path directory;

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static boolean hasEtcd() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, "etcd")));
    }

    /** Starts etcd with its default timeouts, on the members' ports. */
    private List<Process> startEtcd(List<Member> members) throws IOException {
        String cluster = members.stream()
                .map(member -> member.id() + "=http://127.0.0.1:" + member.peerPort())
                .collect(Collectors.joining(","));
        List<Process> processes = new ArrayList<>();
        for (Member member : members) {
            String clients = "http://127.0.0.1:" + member.httpPort();
            String peers = "http://127.0.0.1:" + member.peerPort();
            ProcessBuilder etcd = new ProcessBuilder(
                    "etcd",
                    "--name",
                    member.id(),
                    "--data-dir",
                    directory.resolve("etcd-" + member.id()).toString(),
                    "--listen-client-urls",
                    clients,
                    "--advertise-client-urls",
                    clients,
                    "--listen-peer-urls",
                    peers,
                    "--initial-advertise-peer-urls",
                    peers,
                    "--initial-cluster",
                    cluster);
            processes.add(etcd.redirectErrorStream(true)
                    .redirectOutput(directory.resolve(member.id() + ".log").toFile())
                    .start());
        }
        return processes;
    }

    private List<NodeProcess> startRaft(List<Member> members, String... more) throws IOException {
        String peers = members.stream().map(Member::text).collect(Collectors.joining(","));
        List<NodeProcess> processes = new ArrayList<>();
        for (Member member : members) {
            String data = directory.resolve("raft-" + member.id()).toString();
            List<String> arguments =
                    new ArrayList<>(List.of("--id", member.id(), "--peers", peers, "--data", data, "--no-trace"));
            arguments.addAll(List.of(more));
            processes.add(NodeProcess.node(arguments, line -> {}));
        }
        return processes;
    }

    /** Queries each member until one reports that it leads. */
    private static Member leader(HttpClient http, List<Member> members, String method, String path, String leaderMark)
            throws InterruptedException {
        while (true) {
            for (Member member : members) {
                HttpRequest status = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + member.httpPort() + path))
                        .method(method, HttpRequest.BodyPublishers.ofString(method.equals("POST") ? "{}" : ""))
                        .timeout(Duration.ofSeconds(5))
                        .build();
                try {
                    String body = http.send(status, HttpResponse.BodyHandlers.ofString())
                            .body();
                    if (leads(body, leaderMark)) {
                        return member;
                    }
                } catch (IOException e) {
                    // Not up yet.
                }
            }
        }
    }

    /** Whether a status is that of a leader. A member of etcd reports its own ID and the leader's. */
    private static boolean leads(String body, String leaderMark) {
        if (!leaderMark.isEmpty()) {
            return body.contains(leaderMark);
        }
        String self = body.replaceAll("(?s).*\"member_id\":\"(\\d+)\".*", "$1");
        return body.contains("\"leader\":\"" + self + "\"");
    }

    private static double rate(Member leader, int window, Load.Request request) throws InterruptedException {
        try (Load load = new Load("127.0.0.1", leader.httpPort(), window, request)) {
            long start = System.nanoTime();
            return load.run(TURN_NANOS).size() * 1e9 / (System.nanoTime() - start);
        }
    }

    /** The memory of this process's children that run etcd, or of the others, in megabytes. */
    private static double memory(boolean etcd) {
        return ProcessHandle.current()
                .children()
                .filter(child -> child.info().command().orElse("").endsWith("etcd") == etcd)
                .mapToDouble(child -> {
                    try (Stream<String> lines = Files.lines(Path.of("/proc", "" + child.pid(), "status"))) {
                        return lines.filter(line -> line.startsWith("VmRSS:"))
                                .mapToDouble(line -> Double.parseDouble(line.replaceAll("\\D", "")) / 1024)
                                .sum();
                    } catch (IOException e) {
                        return Double.NaN;
                    }
                })
                .sum();
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    /** A cluster with its requests. */
    private record Contender(List<Member> members, boolean isEtcd, Load.Request write, Load.Request read) {
        Member leader(HttpClient http) throws InterruptedException {
            return isEtcd
                    ? EtcdBenchmark.leader(http, members, "POST", "/v3/maintenance/status", "")
                    : EtcdBenchmark.leader(http, members, "GET", "/status", "\"role\":\"Leader\"");
        }
    }

    /** Writes all keys. */
    private static void fill(Contender contender) throws InterruptedException {
        int written = 0;
        for (long nanos = TURN_NANOS; written < KEYS; nanos *= 2) {
            Member leader = contender.leader(KvClient.http());
            try (Load load = new Load("127.0.0.1", leader.httpPort(), 64, contender.write)) {
                written = load.run(nanos).size();
            }
        }
    }

    private static void compare(String what, List<Contender> contenders, Function<Contender, Load.Request> request)
            throws InterruptedException {
        HttpClient http = KvClient.http();
        System.out.println("| clients | " + what + " a second | ratios to the last, least to most |");
        System.out.println("| --- | --- | --- |");
        for (int window : WINDOWS) {
            Map<Contender, List<Double>> rates = new LinkedHashMap<>();
            for (int round = -WARM_UP; round < ROUNDS; round++) {
                for (Contender contender : contenders) {
                    double rate = rate(contender.leader(http), window, request.apply(contender));
                    if (round >= 0) {
                        rates.computeIfAbsent(contender, none -> new ArrayList<>())
                                .add(rate);
                    }
                }
            }
            List<Double> last = rates.get(contenders.get(contenders.size() - 1));
            List<String> medians = new ArrayList<>();
            List<String> ratios = new ArrayList<>();
            rates.forEach((contender, its) -> {
                medians.add(String.format(Locale.ROOT, "%.0f", median(its)));
                DoubleSummaryStatistics to = IntStream.range(0, ROUNDS)
                        .mapToDouble(round -> its.get(round) / last.get(round))
                        .summaryStatistics();
                ratios.add(String.format(Locale.ROOT, "%.2f to %.2f", to.getMin(), to.getMax()));
            });
            System.out.println("| " + window + " | " + String.join(", ", medians) + " | "
                    + String.join(", ", ratios.subList(0, ratios.size() - 1)) + " |");
        }
    }

    @Test
    void writes() throws IOException, InterruptedException {
        compare("writes, etcd's", false);
    }

    @Test
    void reads() throws IOException, InterruptedException {
        compare("reads, by lease, etcd's", true);
    }

    private void compare(String what, boolean reads) throws IOException, InterruptedException {
        Assumptions.assumeTrue(hasEtcd(), "no etcd on the path: install etcd-server");
        List<Member> members = FreePorts.members(9);
        List<Contender> contenders = new ArrayList<>(List.of(
                new Contender(members.subList(0, 3), false, Load.Request.PUT, Load.Request.GET),
                new Contender(members.subList(3, 6), true, ETCD_PUT, ETCD_GET)));
        List<NodeProcess> nodes = new ArrayList<>(startRaft(contenders.get(0).members));
        List<Process> etcd = startEtcd(contenders.get(1).members);
        try {
            if (reads) {
                contenders.add(1, new Contender(members.subList(6, 9), false, Load.Request.PUT, Load.Request.GET));
                nodes.addAll(startRaft(contenders.get(1).members, "--lease"));
                for (Contender contender : contenders) {
                    fill(contender);
                }
            }
            compare(what, contenders, reads ? Contender::read : Contender::write);
            System.out.printf(
                    Locale.ROOT,
                    "%nMemory of all nodes: %.0f MB, etcd's %.0f MB. Load %.1f on %d processors, JDK %s%n",
                    memory(false),
                    memory(true),
                    ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
                    Runtime.getRuntime().availableProcessors(),
                    System.getProperty("java.version"));
        } finally {
            for (NodeProcess node : nodes) {
                node.kill();
            }
            etcd.forEach(Process::destroyForcibly);
        }
    }
}
