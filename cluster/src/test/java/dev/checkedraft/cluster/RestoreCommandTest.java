package dev.checkedraft.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cluster.server.Member;
import dev.checkedraft.cluster.server.Node;
import dev.checkedraft.cluster.server.TestNodes;
import dev.checkedraft.host.disk.NodeTrace;
import dev.checkedraft.host.disk.Sqlite;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.TraceOptions;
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
import java.util.stream.Stream;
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
    private KvClient start(List<Member> members, Path data) throws IOException {
        for (Member member : members) {
            Node.Options options = TestNodes.options(
                    member.id(),
                    "raft",
                    members,
                    null,
                    data.resolve(member.id()),
                    new TraceOptions(1 << 20, Long.MAX_VALUE, false));
            nodes.add(TestNodes.start(options, line -> {}));
        }
        return new KvClient(KvClient.http(), members.stream().map(Member::url).toList(), Duration.ofMinutes(1));
    }

    @AfterEach
    void stop() throws IOException {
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

    /** Returns the refusal; empty if there is none. */
    private static String backUp(Path data, Path file) {
        StringBuilder refusal = new StringBuilder();
        new CommandLine(new BackupCommand())
                .setExecutionExceptionHandler(
                        (e, line, parsed) -> refusal.append(e.getMessage()).length())
                .execute(data.toString(), file.toString());
        return refusal.toString();
    }

    @Test
    void backupReplacesEarlierOneOnlyIfItIsWhole() throws IOException, InterruptedException {
        List<Member> alone = FreePorts.members(1);
        KvClient client = start(alone, directory.resolve("old"));
        Path node = directory.resolve("old/n1");
        Path file = Files.createDirectory(directory.resolve("backups")).resolve("last.db");
        assertEquals(200, client.put("a", "1").status());
        assertEquals("", backUp(node, file));
        assertEquals(200, client.put("b", "2").status());
        assertEquals("", backUp(node, file));
        assertTrue(backUp(node, node.resolve(SqliteStore.FILE)).contains("outside the directory of a node"));
        assertTrue(backUp(node, directory).contains("expected the name of a file"));
        assertTrue(backUp(node, directory.resolve("missing/last.db")).contains("a directory that exists"));
        assertTrue(backUp(directory, file).contains("expected the database of a node"));
        assertEquals(200, client.put("later", "3").status());
        stop();
        assertEquals("", backUp(node, directory.resolve("stopped.db")));
        Files.writeString(node.resolve(SqliteStore.FILE), "no database");
        assertTrue(backUp(node, file).contains("damaged database"));
        try (Stream<Path> files = Files.list(file.getParent())) {
            assertEquals(List.of(file), files.toList());
        }

        assertEquals(ExitCode.OK, restore(file, directory.resolve("new")));
        checkKeys(alone, directory.resolve("new"));
    }

    private void checkKeys(List<Member> members, Path data) throws IOException, InterruptedException {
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
    void startsClustersFromCopyOfRunningNode() throws IOException, InterruptedException, SQLException {
        List<Member> members = FreePorts.members(3);
        KvClient client = start(members, directory.resolve("old"));
        assertEquals(200, client.put("a", "1").status());
        assertEquals(200, client.put("b", "2").status());
        String leader = nodes.get(0).status().server().leader();
        Path backup = directory.resolve("backup.db");
        try (Connection db =
                        Sqlite.connect(directory.resolve("old").resolve(leader).resolve(SqliteStore.FILE));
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
