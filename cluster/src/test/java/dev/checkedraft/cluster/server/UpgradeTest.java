package dev.checkedraft.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cluster.FreePorts;
import dev.checkedraft.cluster.KvClient;
import dev.checkedraft.cluster.OnlineValidation;
import dev.checkedraft.cluster.kv.KvStore;
import dev.checkedraft.host.RaftHost;
import dev.checkedraft.host.disk.TraceOptions;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.TraceReport;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Opens what released versions have left of a cluster of three, of which n2 was stopped and the others were killed. Each
 * archive also has {@code expected.json}, with the answers of that version, and perhaps a backup. For
 * {@code data-compacted}, that version was told to keep 40 entries, so that the archive is small. No node has run
 * yet on {@code data-just-restored-by-3fb84817}.
 */
@Tag("real-time") // nodes with their threads and sockets
class UpgradeTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    @TempDir
    Path directory;

    private final HttpClient http = KvClient.http();
    private final List<Node> nodes = new ArrayList<>();

    private JsonNode unpack(String sample) throws IOException {
        TestNodes.unpack(sample + ".zip", directory);
        return JSON.readTree(directory.resolve("expected.json").toFile());
    }

    @AfterEach
    void stop() throws IOException {
        for (Node node : nodes) {
            node.close();
        }
        nodes.clear();
    }

    /** The number of events in the traces, which must be accepted strictly. */
    private static long checkedEvents(Path data) throws InterruptedException {
        TraceReport report =
                new OnlineValidation(IDS.stream().map(data::resolve).toList()).finish();
        assertEquals(ExitCode.OK, report.exit(), () -> report.explained(false));
        return report.evidence().events();
    }

    /** Sends a write to one node after the other, until one leads. */
    private JsonNode answer(List<Member> members, JsonNode write) throws IOException, InterruptedException {
        for (int attempt = 0; ; attempt++) {
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create(members.get(attempt % members.size()).url() + "/kv"))
                    .POST(HttpRequest.BodyPublishers.ofString(write.toString()))
                    .build();
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (attempt == 1_000 || !Set.of(307, 503, 504).contains(response.statusCode())) {
                return JSON.readTree(response.body());
            }
            Thread.sleep(20);
        }
    }

    /** @param digest null if the rows may have changed */
    private void check(Path data, JsonNode expected, @Nullable String digest) throws IOException, InterruptedException {
        List<Member> members = FreePorts.members(IDS.size());
        for (Member member : members) {
            TraceOptions trace = new TraceOptions(64 << 20, Long.MAX_VALUE, false);
            nodes.add(TestNodes.start(
                    TestNodes.options(member.id(), "raft", members, IDS, data.resolve(member.id()), trace),
                    line -> {}));
        }
        KvClient client = new KvClient(http, members.stream().map(Member::url).toList(), Duration.ofMinutes(1));
        for (Map.Entry<String, JsonNode> key : expected.get("keys").properties()) {
            assertEquals(key.getValue().asString(), client.get(key.getKey()).value());
        }
        TestNodes.await(() ->
                nodes.stream().map(node -> node.status().applied()).distinct().count() == 1);
        for (Node node : nodes) {
            assertEquals(expected.get("count").asInt(), node.status().rows());
            assertEquals(expected.get("sessions").asInt(), node.status().sessions());
            assertEquals(nodes.get(0).status().digest(), node.status().digest());
        }
        if (digest != null) {
            assertEquals(digest, Long.toHexString(nodes.get(0).status().digest()));
        }
        for (JsonNode repeated : expected.get("repeated")) {
            assertEquals(repeated.get(1), answer(members, repeated.get(0)));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "data-of-first-release",
                "data-compacted",
                "data-with-count-of-saves",
                "data-restored",
                "data-of-version-4",
                "data-traced-by-3fb84817",
                "data-restored-by-3fb84817",
                "data-just-restored-by-3fb84817",
                "data-traced-by-14031c0f"
            })
    void opensDataAndContinuesTraces(String sample) throws IOException, InterruptedException {
        JsonNode expected = unpack(sample);
        check(directory, expected, expected.get("digest").stringValue());
        if (expected.hasNonNull("voters")) {
            assertEquals(
                    expected.get("voters").get(0),
                    JSON.valueToTree(nodes.get(0).status().server().voters()));
        }
        stop();
        long events = checkedEvents(directory);
        // The second time, the databases are of this version.
        check(directory, expected, null);
        stop();
        assertTrue(checkedEvents(directory) > events);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"backup-of-version-3", "data-of-version-4", "data-traced-by-3fb84817", "data-traced-by-14031c0f"
            })
    void restoresBackup(String sample) throws IOException, InterruptedException {
        JsonNode expected = unpack(sample);
        Path data = directory.resolve("restored");
        RaftHost.restore(directory.resolve("backup.db"), data, IDS, new KvStore());
        check(data, expected, null);
        stop();
        assertTrue(checkedEvents(data) > 0);
    }
}
