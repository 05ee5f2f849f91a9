package dev.checkedraft.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cluster.FreePorts;
import dev.checkedraft.cluster.KvClient;
import dev.checkedraft.cluster.KvClient.KvResponse;
import dev.checkedraft.host.disk.TraceOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests membership changes in a cluster of four nodes with three initial voters. */
class ClusterVotersTest {
    @TempDir
    Path directory;

    private final List<Member> members = FreePorts.members(4);
    private final Map<String, Node> nodes = new HashMap<>();

    private Node start(Member member, List<Member> known, @Nullable List<String> voters) throws IOException {
        Node.Options options = TestNodes.options(
                member.id(),
                "raft",
                known,
                voters,
                directory.resolve(member.id()),
                new TraceOptions(1 << 20, Long.MAX_VALUE, false));
        Node node = TestNodes.start(options, line -> {});
        nodes.put(member.id(), node);
        return node;
    }

    private KvClient client() {
        return new KvClient(KvClient.http(), members.stream().map(Member::url).toList(), Duration.ofMinutes(1));
    }

    private static List<String> voters(KvResponse answer) {
        assertEquals(200, answer.status(), answer::toString);
        List<String> voters = new ArrayList<>();
        answer.body().path("voters").forEach(voter -> voters.add(voter.asString()));
        return voters;
    }

    @AfterEach
    void stop() throws IOException {
        for (Node node : nodes.values()) {
            node.close();
        }
    }

    @Test
    void addsRemovesAndReplacesVoters() throws IOException, InterruptedException {
        List<String> first = List.of("n1", "n2", "n3");
        for (Member member : members) {
            start(member, members, first);
        }
        KvClient client = client();
        assertEquals(200, client.put("a", "1").status());
        assertEquals(List.of("n1", "n2", "n3", "n4"), voters(client.changeVoters(List.of("n4"), List.of())));
        assertEquals(List.of("n2", "n3", "n4"), voters(client.changeVoters(List.of(), List.of("n1"))));
        assertEquals(List.of("n1", "n3", "n4"), voters(client.changeVoters(List.of("n1"), List.of("n2"))));
        assertEquals(List.of("n1", "n3", "n4"), voters(client.changeVoters(List.of("n1"), List.of("n2"))));
        assertEquals(400, client.changeVoters(List.of("n9"), List.of()).status());
        assertEquals(
                400, client.changeVoters(List.of(), List.of("n1", "n3", "n4")).status());
        assertEquals(200, client.transferLeadership("n4").status());
        assertEquals(400, client.transferLeadership("n2").status());

        // The changes persist after a restart.
        stop();
        for (Member member : members) {
            start(member, members, first);
        }
        assertEquals("1", client().get("a").value());
        for (Node node : nodes.values()) {
            assertEquals(Set.of("n1", "n3", "n4"), node.status().server().voters());
            assertFalse(node.status().server().isJoint());
            assertNotEquals("n2", node.status().server().leader());
        }
    }

    /** The other nodes are restarted with one more node, which then becomes a voter. */
    @Test
    void addsNodeToExistingCluster() throws IOException, InterruptedException {
        List<Member> three = members.subList(0, 3);
        for (Member member : three) {
            start(member, three, null);
        }
        assertEquals(200, client().put("a", "1").status());
        assertEquals(409, client().changeVoters(List.of("n3"), List.of()).status());
        stop();
        assertThrows(IOException.class, () -> start(members.get(0), members, null));
        for (Member member : members) {
            start(member, members, List.of("n1", "n2", "n3"));
        }
        assertEquals(List.of("n1", "n2", "n3", "n4"), voters(client().changeVoters(List.of("n4"), List.of())));
        assertEquals("1", client().get("a").value());
        assertTrue(nodes.get("n4").status().server().lastIndex() > 2);
    }
}
