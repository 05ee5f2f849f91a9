package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cluster.FreePorts;
import dev.checkedraft.cluster.KvClient;
import dev.checkedraft.cluster.server.Member;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.text.Plurals;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the options of {@code raft cluster}, {@code node} and {@code kv} on clusters of processes. */
@Tag("real-time") // nodes in processes
class ClusterOptionsTest {
    @TempDir
    private Path directory;

    private final HttpClient http = KvClient.http();

    /** The first of three ports for clients, which three for peers follow. */
    private final int port = sixFreePorts();

    private static int sixFreePorts() {
        while (true) {
            List<Member> free = FreePorts.members(3);
            if (free.get(2).httpPort() == free.get(0).peerPort() + 5) {
                return free.get(0).peerPort();
            }
        }
    }

    private RaftProcess cluster(String options) throws IOException {
        return RaftProcess.start(
                directory, "cluster --data=data --http-port=" + port + " --peer-port=" + (port + 3) + " " + options);
    }

    private RaftProcess node(int number, int size, String options) throws IOException {
        String peers = IntStream.range(0, size)
                .mapToObj(k -> "n" + (k + 1) + "=127.0.0.1:" + (port + 3 + k) + "/" + (port + k))
                .collect(Collectors.joining(","));
        return RaftProcess.start(
                directory, "node --id=n" + number + " --data=n" + number + " --peers=" + peers + " " + options);
    }

    /** Runs a command in this JVM. $out is the test's directory. */
    private void assertShows(String line, String pattern) throws IOException {
        Observation run = Observation.of(new OptionInputs(directory).words(line, directory));
        assertTrue(run.shows(pattern), () -> line + ": " + run);
    }

    private void put(String value) throws IOException {
        assertShows("kv put a " + value + " --timeout=120 --nodes=127.0.0.1:" + port, "exit 0");
    }

    private HttpResponse<String> get(int node, String path) throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port + node - 1) + path))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private double metric(int node, String name) throws IOException, InterruptedException {
        return get(node, "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.replaceFirst(".* ", "")))
                .sum();
    }

    @Test
    void clientsReachTheClusterThatTheirOptionsName() throws Exception {
        assertShows("certs $out/tls", "exit 0");
        try (RaftProcess cluster = cluster("--nodes=2 --voters=1 --tls=tls")) {
            cluster.awaitText("n2: https://127.0.0.1:" + (port + 1) + " for clients, port " + (port + 4));
            String options = " --tls=$out/tls --timeout=90 --nodes=127.0.0.1:" + port;
            assertShows("kv put a 1" + options, "exit 0");
            assertEquals(
                    List.of(true, false),
                    List.of(Files.exists(directory.resolve("data/n2")), Files.exists(directory.resolve("data/n3"))));
            assertShows("kv cas a 2 --expect=1" + options, "exit 0");
            assertShows("cluster replace n1 n2" + options, "exit 0");
            assertShows("cluster add n1" + options, "exit 0");
            assertShows("cluster lead n1" + options, "exit 0");
            assertShows("cluster remove n2" + options, "exit 0");
            assertShows(
                    "cluster --tls=$out/tls --nodes=2 --lease --http-port=" + port + " add n2",
                    "exit 0.*--lease has no effect");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"kv get a", "cluster add n1", "cluster remove n1", "cluster replace n1 n2", "cluster lead n1"})
    void clientGivesUpAfterItsTimeout(String command) {
        Assertions.assertTimeout(
                Duration.ofSeconds(9), () -> assertShows(command + " --timeout=1 --nodes=127.0.0.1:" + port, "exit 3"));
    }

    @Test
    void nodesGetTheClustersSettings() throws Exception {
        try (RaftProcess cluster = cluster("--nodes=2 --lease --forward --memory=100 --no-trace")) {
            put("1");
            cluster.await(
                    () -> get(1, "/kv/a").statusCode() == 200 && get(2, "/kv/a").statusCode() == 200);
            assertEquals(100 << 20, metric(1, "raft_memory_max_bytes"), 10 << 20);
            assertFalse(Files.exists(directory.resolve("data/n1/trace-000001.ndjson")));
            cluster.await(() -> readsWithoutMessages(1) || readsWithoutMessages(2));
        }
    }

    /** Without a lease, each read costs a message. */
    private boolean readsWithoutMessages(int node) throws IOException, InterruptedException {
        double before = metric(node, "raft_messages_sent_total");
        int answered = 0;
        for (int k = 0; k < 20; k++) {
            answered += get(node, "/kv/a").statusCode() == 200 ? 1 : 0;
        }
        return metric(node, "raft_messages_sent_total") - before < answered / 2.0;
    }

    @Test
    void tracesStartAnewAndAreValidated() throws Exception {
        try (RaftProcess cluster = cluster("--nodes=2 --no-trace")) {
            put("1");
            cluster.assertStops(ExitCode.OK, "");
        }
        try (RaftProcess cluster = cluster("--nodes=2 --new-traces --validate --short-trace")) {
            put("2");
            Path trace = directory.resolve("data/n1/trace-000001.ndjson");
            cluster.await(() -> {
                long size = Files.size(trace);
                double heartbeats = metric(1, "raft_messages_sent_total") + 10;
                cluster.await(() -> metric(1, "raft_messages_sent_total") > heartbeats);
                return Files.size(trace) == size;
            });
            cluster.assertStops(ExitCode.OK, "accepted");
        }
    }

    @Test
    void restoreTakesOptionsOnEitherSide() throws Exception {
        try (RaftProcess node = node(1, 1, "--no-trace --short-trace")) {
            put("1");
            node.assertStops(ExitCode.OK, "--short-trace has no effect");
        }
        Map<String, String> restored = Map.of(
                "cluster restore n1 --data=after --voters=a,b",
                "after/b",
                "cluster --data=before --nodes=2 restore n1",
                "before/n2");
        for (Map.Entry<String, String> each : restored.entrySet()) {
            try (RaftProcess restore = RaftProcess.start(directory, each.getKey())) {
                restore.assertEnds(ExitCode.OK, each.getValue());
                assertTrue(Files.exists(directory.resolve(each.getValue() + "/raft.db")));
            }
        }
    }

    @Test
    void rotatedTracesAreValidUpToTheirLimit() throws Exception {
        try (RaftProcess first = node(1, 2, "--trace-part=1 --trace-limit=2");
                RaftProcess second = node(2, 2, "--trace-part=1")) {
            put("1");
            try (RaftProcess follow = RaftProcess.start(directory, "validate --strict --merge --follow n1 n2")) {
                for (int k = 0; k < 1000 && !Files.exists(directory.resolve("n1/trace-ended")); k++) {
                    put("x".repeat(3500));
                }
                assertTrue(Files.exists(directory.resolve("n1/trace-ended")));
                assertTrue(Files.exists(directory.resolve("n1/trace-000002.ndjson")));
                first.assertStops(ExitCode.OK, "");
                second.assertStops(ExitCode.OK, "");
                String all = Plurals.of(events("n1") + events("n2"), "events");
                assertShows("validate --strict --merge $out/n1 $out/n2", "accepted, " + all);
                follow.assertStops(ExitCode.UNDECIDED, all + ": the node has stopped tracing");
            }
        }
    }

    private long events(String node) throws IOException {
        long lines = 0;
        try (DirectoryStream<Path> parts = Files.newDirectoryStream(directory.resolve(node), "*.ndjson")) {
            for (Path part : parts) {
                lines += Files.readAllLines(part).size();
            }
        }
        return lines - 1;
    }

    /** Without --new-cluster, the two would wait for the third. */
    @Test
    void majorityBootstrapsWithoutTheNodeOfAnotherCluster() throws Exception {
        try (RaftProcess first = node(1, 3, "--new-cluster");
                RaftProcess second = node(2, 3, "--new-cluster");
                RaftProcess other = node(3, 3, "--cluster=elsewhere")) {
            put("1");
            other.await(() -> (first.output() + second.output() + other.output()).contains("elsewhere"));
            other.awaitText(" for clients");
            assertEquals(0, metric(3, "raft_commit_index"));
        }
    }
}
