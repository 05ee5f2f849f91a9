package dev.checkedraft.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cli.Main;
import dev.checkedraft.cluster.FreePorts;
import dev.checkedraft.cluster.KvClient;
import dev.checkedraft.cluster.NodeProcess;
import dev.checkedraft.cluster.torture.FaultyNode;
import dev.checkedraft.host.disk.NodeTrace;
import dev.checkedraft.report.ExitCode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code raft node} and {@code raft cluster} as processes: how they end, and which files they leave. */
@Tag("real-time") // nodes in processes
class NodeProcessTest {
    /** How long a client repeats a request. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    @TempDir
    Path data;

    /** The processes' temporary directory. */
    @TempDir
    Path temporary;

    private final List<String> lines = new CopyOnWriteArrayList<>();

    /** Starts a command that runs a node, and waits until the node leads. */
    private NodeProcess start(List<String> command, String... jvm) throws IOException, InterruptedException {
        CountDownLatch leads = new CountDownLatch(1);
        List<String> arguments = new ArrayList<>(command);
        List<String> options = new ArrayList<>(List.of("-Djava.io.tmpdir=" + temporary));
        options.addAll(List.of(jvm));
        arguments.addAll(List.of("--data", data.toString()));
        NodeProcess process = NodeProcess.start(
                Main.class.getName(),
                arguments,
                line -> {
                    lines.add(line);
                    if (line.startsWith("n1: leader of term ")) {
                        leads.countDown();
                    }
                },
                options.toArray(String[]::new));
        assertTrue(leads.await(2, TimeUnit.MINUTES));
        return process;
    }

    private static List<String> files(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void nodeStopsOnRequestAndLeavesNoTemporaryFiles() throws IOException, InterruptedException {
        Member alone = FreePorts.members(1).get(0);
        List<String> command = List.of("node", "--id", "n1", "--peers", alone.text());
        NodeProcess interrupted = start(command);
        interrupted.signal("TERM");
        assertEquals(ExitCode.OK, interrupted.await());
        start(command).kill();
        assertEquals(List.of(), files(temporary));
        List<String> durable = List.of(
                "lock",
                "raft.db",
                "raft.db-saves",
                "raft.db-shm",
                "raft.db-wal",
                "trace-000001.ndjson",
                "trace-waiting");
        assertEquals(durable, files(data));
    }

    /** Earlier versions saved nothing while a cluster was idle, so that a restarted node has to check a long trace. */
    @Test
    void restartsWithLongTraceAndLittleMemory() throws IOException, InterruptedException {
        Member alone = FreePorts.members(1).get(0);
        List<String> command = List.of("node", "--id", "n1", "--peers", alone.text());
        start(command).kill();
        byte[] idle = "{\"event\":\"Restart\",\"node\":\"n1\"}\n".repeat(10_000).getBytes(StandardCharsets.UTF_8);
        for (int part = 1; part <= 3; part++) {
            try (OutputStream trace = Files.newOutputStream(
                    data.resolve(NodeTrace.file(part)), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
                for (int written = 0; written < 32 << 20; written += idle.length) {
                    trace.write(idle);
                }
            }
        }
        start(command, "-Xmx32m").kill();
    }

    /** Without limits on its keys, as a node that has less memory than its leader. */
    @Test
    void endsWhenMemoryRunsOut() throws IOException, InterruptedException {
        Member alone = FreePorts.members(1).get(0);
        NodeProcess process = NodeProcess.start(
                FaultyNode.class.getName(),
                List.of("--id", "n1", "--peers", alone.text(), "--data", data.toString(), "--no-trace"),
                lines::add,
                "-Xms16m",
                "-Xmx20m");
        KvClient client = new KvClient(KvClient.http(), List.of("http://127.0.0.1:" + alone.httpPort()), PATIENCE);
        String value = "v".repeat(3_500);
        int keys = 0;
        while (process.isAlive()) {
            try {
                client.put("k" + keys++, value);
            } catch (KvClient.NoAnswerException e) {
                // Unless the process has ended, the loop goes on.
            }
        }
        assertEquals(ExitCode.UNDECIDED, process.await(), lines::toString);
        assertTrue(keys > 1_000, keys + " keys");
    }

    @Test
    void clusterStopsOnRequestWithItsNodes() throws IOException, InterruptedException {
        Member alone = FreePorts.members(1).get(0);
        NodeProcess cluster = start(List.of(
                "cluster", "--nodes", "1", "--peer-port", "" + alone.peerPort(), "--http-port", "" + alone.httpPort()));
        List<ProcessHandle> nodes =
                ProcessHandle.of(cluster.pid()).orElseThrow().children().toList();
        assertEquals(1, nodes.size());
        cluster.signal("TERM");
        assertEquals(ExitCode.OK, cluster.await());
        assertTrue(lines.stream().noneMatch(line -> line.startsWith("WARNING: ")), lines::toString);
        assertTrue(nodes.stream().noneMatch(ProcessHandle::isAlive));
    }

    /** The nodes replace their traces by copies with a longer header, which is no change of their disks. */
    @Test
    void validatesTracesOfFirstRelease() throws IOException, InterruptedException {
        TestNodes.unpack("data-of-first-release.zip", data);
        // These six ports follow each other, unless one was taken.
        List<Member> ports = FreePorts.members(3);
        List<String> command = List.of(
                "cluster",
                "--validate",
                "--data",
                data.toString(),
                "--peer-port",
                "" + ports.get(0).peerPort(),
                "--http-port",
                "" + ports.get(1).httpPort());
        NodeProcess cluster = NodeProcess.start(Main.class.getName(), command, lines::add);
        try {
            TestNodes.await(
                    () -> !cluster.isAlive() || lines.stream().anyMatch(line -> line.contains(": leader of term ")));
        } finally {
            cluster.signal("TERM");
        }
        assertEquals(ExitCode.OK, cluster.await(), lines::toString);
        assertTrue(lines.stream().anyMatch(line -> line.contains(": accepted, ")), lines::toString);
    }
}
