package dev.checkedraft.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cluster.server.Member;
import dev.checkedraft.cluster.server.TestNodes;
import dev.checkedraft.report.ExitCode;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the options of {@code raft node} that change how it answers, with nodes in processes. */
@Tag("real-time") // nodes in processes
class NodeOptionsTest {
    @TempDir
    Path data;

    private final HttpClient http = KvClient.http();
    private final Map<Member, NodeProcess> nodes = new HashMap<>();
    private final List<String> lines = new CopyOnWriteArrayList<>();

    private NodeProcess start(Member member, List<Member> members, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "--id",
                member.id(),
                "--peers",
                ClusterCommand.peers(members),
                "--data",
                data.resolve(member.id()).toString(),
                "--new-cluster"));
        arguments.addAll(List.of(options));
        nodes.put(member, NodeProcess.node(arguments, lines::add));
        return nodes.get(member);
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (NodeProcess node : nodes.values()) {
            node.kill();
        }
    }

    /** The status of the answer; 0 if there is none. */
    private int send(String method, Member node) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.url() + "/kv/a"))
                .method(method, HttpRequest.BodyPublishers.ofString(method.equals("PUT") ? "1" : ""))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .handle((response, failure) -> response == null ? 0 : response.statusCode())
                .join();
    }

    /** Only n1 votes, so it leads. n2 forwards, and n3 redirects, but not to a leader that has died. */
    @Test
    void followerForwardsOrRedirects() throws IOException, InterruptedException {
        List<Member> members = FreePorts.members(3);
        Member forwarding = members.get(1);
        Member redirecting = members.get(2);
        start(members.get(0), members, "--voters=n1");
        start(forwarding, members, "--voters=n1", "--forward", "--request-timeout=1");
        start(redirecting, members, "--voters=n1");
        TestNodes.await(() -> send("PUT", forwarding) == 200);
        TestNodes.await(() -> send("GET", forwarding) == 200);
        TestNodes.await(() -> send("GET", redirecting) == 307);

        nodes.get(members.get(0)).kill();
        TestNodes.await(() -> send("GET", redirecting) == 503);
        assertEquals(503, send("GET", forwarding));
    }

    /** The node knows no leader, and waits for one. */
    @Test
    void answersAfterRequestTimeout() throws IOException, InterruptedException {
        List<Member> members = FreePorts.members(2);
        start(members.get(0), members, "--forward", "--request-timeout=8");
        TestNodes.await(() -> lines.stream().anyMatch(line -> line.contains(NodeCommand.LISTENS)));
        long begun = System.nanoTime();
        assertEquals(503, send("PUT", members.get(0)));
        assertTrue(Duration.ofNanos(System.nanoTime() - begun).toSeconds() >= 7);
    }

    /** Its peers know the node by another address of this machine. */
    @Test
    void listensOnAnotherAddress() throws IOException, InterruptedException {
        Member bound = FreePorts.members(1).get(0);
        Member known = new Member("n1", "127.0.0.2", bound.peerPort(), bound.httpPort());
        start(known, List.of(known), "--listen=127.0.0.1");
        TestNodes.await(() -> send("PUT", bound) == 200);
        new Socket(bound.host(), bound.peerPort()).close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --listen=0.0.0.0    | expected a loopback address, or --tls
            --request-timeout=0 | --request-timeout: expected 1 or more, found 0
            """)
    void refusesOption(String option, String problem) throws IOException, InterruptedException {
        List<Member> alone = FreePorts.members(1);
        assertEquals(ExitCode.USAGE, start(alone.get(0), alone, option).await());
        assertTrue(lines.stream().anyMatch(line -> line.contains(problem)), lines::toString);
    }
}
