package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.server.Command;
import dev.checkedraft.server.Output;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Save;
import dev.checkedraft.server.ServerBuilder;
import dev.checkedraft.trace.ServerTracer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that servers open records of format 65 and continue the traces that were written with them. Commit 5b5056210
 * wrote the files in {@code saved/started-servers}; never replace them with current output.
 *
 * <p>In that run, a and b committed p and q, and took a snapshot, whose name is its content. Only b deleted the records
 * that the snapshot replaced. Then c installed the snapshot and became a voter, and r was committed. Finally, a traced
 * the proposal of x, and all servers were killed before a had persisted it.
 */
class SavedServersTest {
    private static final List<String> FIRST_VOTERS = List.of("a", "b");
    private static final List<String> SERVERS = List.of("a", "b", "c");

    @TempDir
    Path folder;

    private final Map<String, List<byte[]>> records = new TreeMap<>();
    private final Map<String, RaftServer> servers = new TreeMap<>();

    /** The commands that each server has applied, concatenated. */
    private final Map<String, String> applied = new TreeMap<>();

    @BeforeEach
    void copySample() throws IOException {
        for (String id : SERVERS) {
            copy(id + ".ndjson");
            copy(id + ".ndjson.marks");
            records.put(id, new ArrayList<>());
            for (String line : Files.readAllLines(copy(id + ".records"))) {
                records.get(id).add(HexFormat.of().parseHex(line));
            }
        }
    }

    private Path copy(String name) throws IOException {
        try (InputStream in = getClass().getResourceAsStream("/saved/started-servers/" + name)) {
            return Files.write(folder.resolve(name), in.readAllBytes());
        }
    }

    @Test
    void openedServersKeepAllCommandsAndContinueTheirTraces() throws IOException {
        assertTrue(tracesUnpersistedProposal());
        restartAndCommit("c", "s");
        assertEquals(Map.of("a", "pqrs", "b", "pqrs", "c", "pqrs"), applied);
        assertFalse(tracesUnpersistedProposal());

        // Now the records are of both formats.
        restartAndCommit("a", "t");
        assertEquals(Map.of("a", "pqrst", "b", "pqrst", "c", "pqrst"), applied);
        assertEquals(List.of(), TraceFiles.judge(folder).reasons());
    }

    private boolean tracesUnpersistedProposal() throws IOException {
        return Files.readString(folder.resolve("a.ndjson")).contains("\"value\":\"x\"");
    }

    private void restartAndCommit(String leader, String command) {
        applied.clear();
        for (String id : SERVERS) {
            ServerBuilder builder = RaftServer.builder(id, FIRST_VOTERS).seed(1);
            ServerTracer.traceTo(builder, ServerTracer.header(SERVERS, FIRST_VOTERS), folder.resolve(id + ".ndjson"));
            servers.put(id, builder.open(Save.sum(records.get(id)), 0));
        }
        settle();
        servers.get(leader).campaign();
        settle();
        servers.get(leader).propose(command.getBytes(StandardCharsets.UTF_8));
        settle();
        servers.get(leader).tick(); // announces the commit
        settle();
    }

    private void settle() {
        while (servers.values().stream().anyMatch(RaftServer::hasOutput)) {
            servers.forEach(this::processOutput);
        }
    }

    private void processOutput(String id, RaftServer server) {
        Output output = server.takeOutput();
        if (output.save() != null) {
            records.get(id).add(output.save().encode());
            server.saved(output.save());
        }
        output.packets().forEach(packet -> servers.get(packet.to()).receive(packet));
        if (output.restore() != null) {
            applied.put(id, output.restore());
        }
        for (Command command : output.commands()) {
            applied.merge(id, new String(command.bytes(), StandardCharsets.UTF_8), String::concat);
        }
    }
}
