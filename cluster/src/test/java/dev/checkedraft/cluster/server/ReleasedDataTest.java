package dev.checkedraft.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.cluster.FreePorts;
import dev.checkedraft.cluster.KvClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Starts nodes on data that a released commit wrote, without traces. Each archive has two of three nodes: n1 was killed,
 * and n2 was stopped. The keys {@code early} and {@code gone} were written first, and then so much that a snapshot has
 * them. After that, {@code late} was written and {@code gone} deleted.
 */
@Tag("real-time") // nodes with their threads and sockets
class ReleasedDataTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"f811af07", "45564793", "3fb84817"})
    void nodesHaveAllKeysAndGoOn(String commit) throws IOException, InterruptedException {
        unpack("data-of-" + commit + ".zip");
        List<Member> members = FreePorts.members(3);
        List<Member> up = members.subList(0, 2);
        List<Node> nodes = new ArrayList<>();
        try {
            for (Member member : up) {
                Path data = directory.resolve(member.id());
                nodes.add(TestNodes.start(TestNodes.options(member.id(), "raft", members, data, 0, null), line -> {}));
            }
            KvClient client =
                    new KvClient(KvClient.http(), up.stream().map(Member::url).toList(), Duration.ofMinutes(1));
            assertEquals("1", client.get("early").value());
            assertEquals("3", client.get("late").value());
            assertEquals(404, client.get("gone").status());
            assertEquals(200, client.put("new", "4").status());
        } finally {
            for (Node node : nodes) {
                node.close();
            }
        }
    }

    private void unpack(String archive) throws IOException {
        try (InputStream packed = ReleasedDataTest.class.getResourceAsStream(archive);
                ZipInputStream files = new ZipInputStream(packed)) {
            for (ZipEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
                Path to = directory.resolve(file.getName());
                Files.createDirectories(to.resolveSibling(""));
                Files.copy(files, to);
            }
        }
    }
}
