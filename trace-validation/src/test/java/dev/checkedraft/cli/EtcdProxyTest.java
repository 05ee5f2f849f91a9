package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records three members of an unmodified etcd with examples/etcd/proxy.py, as MESSAGES.md describes. */
@Tag("real-time") // processes, sockets and elections
class EtcdProxyTest {
    private static final Path ETCD = Path.of("/usr/bin/etcd");
    private static final int MEMBERS = 3;

    @TempDir
    Path folder;

    private final List<Process> processes = new ArrayList<>();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    /** For each member, its advertised port, its own for peers, and that for clients. */
    private final List<Integer> ports = new ArrayList<>();

    @AfterEach
    void endProcesses() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    private Process start(ProcessBuilder command) throws IOException {
        Process process = command.start();
        processes.add(process);
        return process;
    }

    private String url(int member, int kind) {
        return "http://127.0.0.1:" + ports.get(3 * member + kind);
    }

    private Process startMember(int k) throws IOException {
        String cluster = IntStream.range(0, MEMBERS)
                .mapToObj(any -> "m" + any + "=" + url(any, 0))
                .collect(Collectors.joining(","));
        return start(new ProcessBuilder(
                        ETCD.toString(),
                        "--name=m" + k,
                        "--data-dir=" + folder.resolve("m" + k),
                        "--initial-cluster=" + cluster,
                        "--initial-advertise-peer-urls=" + url(k, 0),
                        "--listen-peer-urls=" + url(k, 1),
                        "--listen-client-urls=" + url(k, 2),
                        "--advertise-client-urls=" + url(k, 2))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD));
    }

    /** Writes a key, as soon as the cluster has a leader. */
    private void put(int member) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url(member, 2) + "/v3/kv/put"))
                .timeout(Duration.ofSeconds(2))
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"aw==\",\"value\":\"dg==\"}"))
                .build();
        String last = "";
        for (int k = 0; k < 100; k++) {
            try {
                HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() == 200) {
                    return;
                }
                last = response.body();
            } catch (IOException e) {
                last = e.toString();
            }
            Thread.sleep(300);
        }
        fail("etcd takes no write: " + last);
    }

    @Test
    void runWithCrashesIsCheckedInFull() throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(ETCD), "needs Debian's etcd-server");
        while (ports.size() < 3 * MEMBERS) {
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                ports.remove(Integer.valueOf(free.getLocalPort()));
                ports.add(free.getLocalPort());
            }
        }
        Path log = folder.resolve("etcd.ndjson");
        List<String> command = new ArrayList<>(
                List.of("python3", "-B", "examples/etcd/proxy.py", "--complete", "run", log.toString()));
        IntStream.range(0, MEMBERS).forEach(k -> command.add(ports.get(3 * k) + "=" + ports.get(3 * k + 1)));
        Process proxy = start(new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT));
        assertEquals("recording", proxy.inputReader(UTF_8).readLine());
        List<Process> members = List.of(startMember(0), startMember(1), startMember(2));
        put(0);
        // One of them leads, so there is another election.
        for (int k = 0; k < MEMBERS; k++) {
            members.get(k).destroyForcibly().waitFor();
            put((k + 1) % MEMBERS);
            startMember(k);
            put(k);
        }
        proxy.toHandle().destroy();
        assertEquals(0, proxy.waitFor());

        CommandRun run = raft("validate", "--format", "json", log.toString());
        assertEquals(0, run.exit(), run::toString);
        JsonNode checked = new ObjectMapper().readTree(run.out()).get("checked");
        assertTrue(
                checked.at("/elections/checked").asInt() >= 2
                        && checked.at("/commits/checked").asInt() >= 7,
                checked::toString);

        List<String> withoutAcknowledgements = Files.readAllLines(log).stream()
                .filter(line -> !line.contains("\"success\":true"))
                .toList();
        CommandRun unsafe = raft(
                "validate",
                "--format",
                "json",
                Files.write(log, withoutAcknowledgements).toString());
        JsonNode violation = new ObjectMapper().readTree(unsafe.out()).get("violation");
        assertEquals("CommitRule", violation.get("rule").asText());
        assertTrue(violation.has("time"), violation::toString);
    }
}
