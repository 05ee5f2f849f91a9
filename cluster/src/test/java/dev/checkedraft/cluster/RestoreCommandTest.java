package dev.checkedraft.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.NodeTrace;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.disk.TraceOptions;
import dev.checkedraft.cluster.server.Member;
import dev.checkedraft.cluster.server.Node;
import dev.checkedraft.cluster.server.TestNodes;
import dev.checkedraft.report.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Backs up a running node, and starts other clusters from the copy. */
class RestoreCommandTest {
    @TempDir
    Path directory;

    private final List<Node> nodes = new ArrayList<>();

    /** Starts all nodes of a cluster. Returns a client. */
    private KvClient start(List<Member> members, Path data) throws StoreException {
        for (Member member : members) {
            Node.Options options = new Node.Options(
                    member.id(),
                    "raft",
                    members,
                    null,
                    data.resolve(member.id()),
                    new TraceOptions(1 << 20, Long.MAX_VALUE, false),
                    null,
                    false,
                    false);
            nodes.add(TestNodes.start(options, line -> {}));
        }
        return new KvClient(KvClient.http(), members.stream().map(Member::url).toList(), Duration.ofMinutes(1));
    }

    @AfterEach
    void stop() throws StoreException {
        for (Node node : nodes) {
            node.close();
        }
        nodes.clear();
    }

    private int restore(Path backup, Path data, String... more) {
        List<String> arguments = new ArrayList<>(List.of(backup.toString(), "--data", data.toString()));
        arguments.addAll(List.of(more));
        return new CommandLine(new RestoreCommand())
                .setExecutionExceptionHandler((e, line, parsed) -> ExitCode.USAGE)
                .execute(arguments.toArray(String[]::new));
    }

    private void checkKeys(List<Member> members, Path data) throws IOException, StoreException, InterruptedException {
        KvClient client = start(members, data);
        assertEquals("1", client.get("a").value());
        assertEquals("2", client.get("b").value());
        assertNull(client.get("later").value());
        assertEquals(200, client.put("new", "3").status());
        // Followers may not have applied the new session yet.
        assertEquals(
                2,
                nodes.stream().mapToInt(node -> node.status().sessions()).max().orElse(0));
        assertTrue(Files.size(data.resolve("n1").resolve(NodeTrace.file(1))) > 1_500);
        stop();
    }

    @Test
    void startsClustersFromCopyOfRunningNode() throws StoreException, IOException, InterruptedException, SQLException {
        List<Member> members = FreePorts.members(3);
        KvClient client = start(members, directory.resolve("old"));
        assertEquals(200, client.put("a", "1").status());
        assertEquals(200, client.put("b", "2").status());
        String leader = nodes.get(0).status().leader();
        Path backup = directory.resolve("backup.db");
        try (Connection db = SqliteStore.connect(
                        directory.resolve("old").resolve(leader).resolve(SqliteStore.FILE));
                Statement statement = db.createStatement()) {
            statement.execute("VACUUM INTO '" + backup + "'");
        }
        assertEquals(200, client.put("later", "3").status());
        stop();

        Path same = directory.resolve("same");
        assertEquals(ExitCode.OK, restore(backup, same));
        assertEquals(ExitCode.USAGE, restore(backup, same));
        checkKeys(members, same);

        Path alone = directory.resolve("alone");
        assertEquals(ExitCode.OK, restore(backup, alone, "--voters", "n1"));
        checkKeys(members.subList(0, 1), alone);
    }
}
