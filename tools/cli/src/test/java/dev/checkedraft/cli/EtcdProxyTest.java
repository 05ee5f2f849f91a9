package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Records three members of an unmodified etcd with examples/etcd/proxy.py, as its README.md describes. */
@Tag("real-time") // processes, sockets and elections
class EtcdProxyTest {
    private static final Path ETCD = Path.of("/usr/bin/etcd");
    private static final int MEMBERS = 3;
    private static final int TIMEOUT_MILLIS = 20_000;

    @TempDir
    Path folder;

    private final List<Process> processes = new ArrayList<>();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<Port, List<Integer>> ports = new EnumMap<>(Port.class);

    /** The ports of a member. For peers, it uses either the first two, or the third alone. */
    private enum Port {
        PROXY,
        BEHIND_PROXY,
        DIRECT,
        CLIENTS
    }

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

    private int port(int member, Port kind) {
        return ports.get(kind).get(member);
    }

    private String url(int member, Port kind) {
        return "http://127.0.0.1:" + port(member, kind);
    }

    private Process startMember(int k) throws IOException {
        return startMember(k, Port.PROXY);
    }

    private Process startMember(int k, Port advertised) throws IOException {
        String cluster = IntStream.range(0, MEMBERS)
                .mapToObj(any -> "m" + any + "=" + url(any, advertised))
                .collect(Collectors.joining(","));
        return start(new ProcessBuilder(
                        ETCD.toString(),
                        "--name=m" + k,
                        "--data-dir=" + folder.resolve("m" + k),
                        "--initial-cluster=" + cluster,
                        "--initial-advertise-peer-urls=" + url(k, advertised),
                        "--listen-peer-urls=" + url(k, advertised == Port.PROXY ? Port.BEHIND_PROXY : advertised),
                        "--listen-client-urls=" + url(k, Port.CLIENTS),
                        "--advertise-client-urls=" + url(k, Port.CLIENTS))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD));
    }

    /** Calls a member's API, as soon as the cluster has a leader. */
    private JsonNode call(int member, String path, String body) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url(member, Port.CLIENTS) + "/v3/" + path))
                .timeout(Duration.ofSeconds(2))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        String last = "";
        for (int k = 0; k < 100; k++) {
            try {
                HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() == 200) {
                    return new ObjectMapper().readTree(response.body());
                }
                last = response.body();
            } catch (IOException | JacksonException e) {
                last = e.toString();
            }
            Thread.sleep(300);
        }
        return fail("etcd does not answer " + path + ": " + last);
    }

    /** Writes a key, and returns the member's id. */
    private String put(int member) throws InterruptedException {
        return call(member, "kv/put", "{\"key\":\"aw==\",\"value\":\"dg==\"}")
                .at("/header/member_id")
                .asString();
    }

    @BeforeEach
    void findPorts() throws IOException {
        Set<Integer> found = new HashSet<>();
        for (Port kind : Port.values()) {
            ports.put(kind, new ArrayList<>());
            while (ports.get(kind).size() < MEMBERS) {
                try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                    if (found.add(free.getLocalPort())) {
                        ports.get(kind).add(free.getLocalPort());
                    }
                }
            }
        }
    }

    private Path log() {
        return folder.resolve("etcd.ndjson");
    }

    /** Starts the proxy after a command of the shell. Its errors are among its output. */
    private Process startProxy(String before, String options) throws IOException {
        String routes = IntStream.range(0, MEMBERS)
                .mapToObj(k -> port(k, Port.PROXY) + "=" + port(k, Port.BEHIND_PROXY))
                .collect(Collectors.joining(" "));
        String command = before + " exec python3 -B examples/etcd/proxy.py " + options + " \"$0\" " + routes;
        return start(new ProcessBuilder("sh", "-c", command, log().toString()).redirectErrorStream(true));
    }

    private static void expect(Process proxy, String text) throws IOException {
        String line = String.valueOf(proxy.inputReader(UTF_8).readLine());
        assertTrue(line.contains(text), line);
    }

    private void signal(Process proxy, String name) throws IOException, InterruptedException {
        String command = "kill -s " + name + " " + proxy.pid();
        assertEquals(0, start(new ProcessBuilder("sh", "-c", command)).waitFor());
    }

    /** Sends the first member a vote through the proxy, as etcd would, and waits until it has arrived. */
    private void passVote(int term) throws IOException {
        InetAddress local = InetAddress.getLoopbackAddress();
        String request = "POST /raft HTTP/1.1\r\nContent-Length: 8\r\n\r\n\10\6\20\1\30\2\40" + (char) term;
        try (ServerSocket member = new ServerSocket(port(0, Port.BEHIND_PROXY), 1, local);
                Socket peer = new Socket(local, port(0, Port.PROXY))) {
            member.setSoTimeout(TIMEOUT_MILLIS);
            peer.getOutputStream().write(request.getBytes(UTF_8));
            try (Socket received = member.accept()) {
                received.setSoTimeout(TIMEOUT_MILLIS);
                assertEquals(request, new String(received.getInputStream().readNBytes(request.length()), UTF_8));
            }
        }
    }

    /** Validates the log, and returns the number of its messages. */
    private int validMessages() throws IOException {
        CommandRun run = raft("validate", log().toString());
        assertEquals(0, run.exit(), run::toString);
        return Files.readAllLines(log()).size() - 1;
    }

    @ParameterizedTest
    @ValueSource(strings = {"HUP", "TERM", "KILL"})
    void keepsRecordingHoweverItEnds(String signal) throws IOException, InterruptedException {
        Process proxy = startProxy("", "");
        expect(proxy, "recording");
        passVote(1);
        passVote(2);
        signal(proxy, signal);
        // If the tests run under nohup, the proxy does too.
        proxy.toHandle().destroy();
        proxy.waitFor();
        assertEquals(2, validMessages());
    }

    @Test
    void goesOnUnderNohup() throws IOException, InterruptedException {
        Process proxy = startProxy("trap '' HUP;", "");
        expect(proxy, "recording");
        signal(proxy, "HUP");
        passVote(1);
        passVote(2);
        assertEquals(2, validMessages());
    }

    @Test
    void passesMessagesOnWhenDiskIsFull() throws IOException, InterruptedException {
        Process proxy = startProxy("ulimit -f 8;", "");
        expect(proxy, "recording");
        for (int term = 1; term <= 100; term++) {
            passVote(term);
        }
        expect(proxy, "the recording has ended");
        assertTrue(validMessages() < 100);
        signal(proxy, "TERM");
        assertEquals(2, proxy.waitFor());
    }

    @Test
    void refusesTlsAtOnce() throws IOException {
        Process proxy = startProxy("", "");
        expect(proxy, "recording");
        InetAddress local = InetAddress.getLoopbackAddress();
        try (ServerSocket member = new ServerSocket(port(0, Port.BEHIND_PROXY), 1, local);
                Socket peer = SSLSocketFactory.getDefault().createSocket(local, port(0, Port.PROXY))) {
            peer.setSoTimeout(TIMEOUT_MILLIS);
            IOException refusal =
                    assertThrows(IOException.class, () -> peer.getOutputStream().write(0));
            assertFalse(refusal instanceof SocketTimeoutException, refusal::toString);
            expect(proxy, "without TLS, on the way to 127.0.0.1:" + member.getLocalPort());
        }
    }

    @Test
    void leavesNoFileIfPortIsTaken() throws IOException, InterruptedException {
        try (ServerSocket taken = new ServerSocket(port(1, Port.PROXY), 1, InetAddress.getLoopbackAddress())) {
            Process proxy = startProxy("", "");
            expect(proxy, "" + taken.getLocalPort());
            assertEquals(2, proxy.waitFor());
        }
        assertFalse(Files.exists(log()));
    }

    /** Lets one member after the other advertise another port, and restarts it. */
    private void moveMembers(List<Process> members, Port advertised) throws IOException, InterruptedException {
        for (int k = 0; k < MEMBERS; k++) {
            String update = "{\"ID\":\"" + put(k) + "\",\"peerURLs\":[\"" + url(k, advertised) + "\"]}";
            call(k, "cluster/member/update", update);
            members.get(k).toHandle().destroy();
            members.get(k).waitFor();
            members.set(k, startMember(k, advertised));
            put(k);
        }
    }

    @Test
    void runningClusterIsCheckedAndKeepsRunning() throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(ETCD), "needs Debian's etcd-server");
        List<Process> members = new ArrayList<>();
        for (int k = 0; k < MEMBERS; k++) {
            members.add(startMember(k, Port.DIRECT));
        }
        Process proxy = startProxy("", "--paused --complete tail");
        expect(proxy, "kill -USR1 " + proxy.pid());
        moveMembers(members, Port.PROXY);
        signal(proxy, "USR1");
        expect(proxy, "recording");
        // One of them leads, so there is an election.
        for (int k = 0; k < MEMBERS; k++) {
            put(k);
            members.get(k).destroyForcibly().waitFor();
            put((k + 1) % MEMBERS);
            members.set(k, startMember(k));
            put(k);
        }
        signal(proxy, "USR2");
        expect(proxy, "the recording has ended");
        long size = Files.size(log());
        moveMembers(members, Port.DIRECT);
        signal(proxy, "TERM");
        assertEquals(0, proxy.waitFor());
        for (int k = 0; k < MEMBERS; k++) {
            put(k);
        }

        assertEquals(size, Files.size(log()));
        CommandRun run = raft("validate", "--format", "json", log().toString());
        assertEquals(0, run.exit(), run::toString);
        JsonNode checked = new ObjectMapper().readTree(run.out()).get("checked");
        assertTrue(checked.at("/commits/checked").asInt() > 0, checked::toString);
    }

    @Test
    void runWithCrashesIsCheckedInFull() throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(ETCD), "needs Debian's etcd-server");
        Path log = log();
        Process proxy = startProxy("", "--complete run");
        expect(proxy, "recording");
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
        expect(proxy, "cut off");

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
        assertEquals("CommitRule", violation.get("rule").asString());
        assertTrue(violation.has("time"), violation::toString);
    }
}
