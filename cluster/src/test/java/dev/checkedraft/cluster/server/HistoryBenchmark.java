package dev.checkedraft.cluster.server;

import dev.checkedraft.cluster.FreePorts;
import dev.checkedraft.cluster.KvClient;
import dev.checkedraft.cluster.NodeProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Measures a cluster of three processes after many writes to few keys: how soon it answers after {@code kill -9}, and
 * its memory and disk space. Runs only on request; {@code docs/BENCHMARKS.md} has the command.
 */
final class HistoryBenchmark {
    private static final int FEW = 100_000;
    private static final int WRITES = Integer.getInteger("writes", 10_000_000);
    private static final int MISSED = WRITES / 10;
    private static final int CLIENTS = 256;
    private static final long TURN_NANOS = 2_000_000_000L;

    @TempDir
    Path directory;

    private final List<Member> members = FreePorts.members(3);
    private final Map<String, NodeProcess> nodes = new TreeMap<>();
    private final HttpClient http = KvClient.http();

    private void start(Member member) throws IOException {
        String peers = members.stream().map(Member::text).collect(Collectors.joining(","));
        String data = directory.resolve(member.id()).toString();
        nodes.put(
                member.id(),
                NodeProcess.node(
                        List.of("--id", member.id(), "--peers", peers, "--data", data, "--no-trace"), line -> {}));
    }

    private NodeProcess node(Member member) {
        NodeProcess node = nodes.get(member.id());
        if (node == null) {
            throw new IllegalArgumentException(member.id());
        }
        return node;
    }

    /** A node's status; null if it does not answer. */
    private @Nullable JsonNode status(Member member) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(member.url() + "/status"))
                .timeout(Duration.ofSeconds(5))
                .build();
        try {
            return new JsonMapper()
                    .readTree(http.send(request, HttpResponse.BodyHandlers.ofString())
                            .body());
        } catch (IOException | JacksonException e) {
            return null;
        }
    }

    private Member leader() throws InterruptedException {
        while (true) {
            for (Member member : members) {
                JsonNode status = status(member);
                if (status != null && status.path("role").asString().equals("Leader")) {
                    return member;
                }
            }
        }
    }

    private void write(int writes) throws InterruptedException {
        int written = 0;
        while (written < writes) {
            try (Load load = new Load(leader(), CLIENTS)) {
                while (written < writes) {
                    written += load.run(TURN_NANOS).size();
                }
            } catch (Load.RefusedException e) {
                System.out.println("again: " + e.getMessage()); // the leader changed: the machine is busy
            }
        }
    }

    /** Kills and restarts all nodes. Prints how long that took, and the memory and disk space per node. */
    private void restartAndPrint(String what) throws IOException, InterruptedException {
        for (Member member : members) {
            node(member).kill();
        }
        long start = System.nanoTime();
        for (Member member : members) {
            start(member);
        }
        List<String> urls = members.stream().map(Member::url).toList();
        new KvClient(http, urls, Duration.ofMinutes(3)).get("k1");
        double seconds = (System.nanoTime() - start) / 1e9;
        System.out.printf(
                "| %s | %.1f | %.0f | %.1f |%n", what, seconds, memory() / members.size(), disk() / members.size());
    }

    private double memory() throws IOException {
        double sum = 0;
        for (NodeProcess node : nodes.values()) {
            for (String line : Files.readAllLines(Path.of("/proc", "" + node.pid(), "status"))) {
                sum += line.startsWith("VmRSS:") ? Double.parseDouble(line.replaceAll("\\D", "")) / 1024 : 0;
            }
        }
        return sum;
    }

    private double disk() throws IOException {
        double sum = 0;
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                sum += Files.size(file) / 1e6;
            }
        }
        return sum;
    }

    @Test
    void printTable() throws IOException, InterruptedException {
        try {
            for (Member member : members) {
                start(member);
            }
            write(FEW);
            System.out.println("| after | seconds to the first answer | MB of memory a node | MB on its disk |");
            System.out.println("| --- | --- | --- | --- |");
            restartAndPrint(String.format("%,d writes", FEW));
            write(WRITES - FEW);
            restartAndPrint(String.format("%,d writes", WRITES));

            Member gone = members.get(2);
            node(gone).kill();
            write(MISSED);
            JsonNode leader = status(leader());
            long last =
                    leader == null ? Long.MAX_VALUE : leader.path("commitIndex").asLong();
            long start = System.nanoTime();
            start(gone);
            JsonNode status = status(gone);
            while (status == null || status.path("applied").asLong() < last) {
                Thread.sleep(10);
                status = status(gone);
            }
            System.out.printf(
                    "%nA node that missed %,d writes has them %.1f s after its start.%n",
                    MISSED, (System.nanoTime() - start) / 1e9);
        } finally {
            for (NodeProcess node : nodes.values()) {
                node.kill();
            }
        }
    }
}
