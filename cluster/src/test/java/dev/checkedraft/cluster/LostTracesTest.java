package dev.checkedraft.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.checkedraft.host.disk.NodeTrace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LostTracesTest {
    private static final String HEADER = """
            {"format":"checked-raft-trace","version":2,"servers":["n1","n2"],"observes":[]}
            """;
    private static final String VOTE = """
            {"event":"HandleRequestVoteResponse","node":"n1","msg":{"from":"n2","term":1,"voteGranted":true}}
            """;
    private static final String STATE_RECEIVED = """
            {"event":"HandleAppendEntries","node":"n2","msg":{"from":"n1","entries":{"length":5,"lastTerm":3}},\
            "sent":{"term":3,"success":true,"matchIndex":5}}
            """;
    private static final String STATE_CONFIRMED = """
            {"event":"HandleAppendEntriesResponse","node":"n1","msg":{"from":"n2","term":3,"success":true,"matchIndex":5}}
            """;

    @TempDir
    Path data;

    private Path trace(String node, String text) throws IOException {
        return Files.writeString(Files.createDirectories(data.resolve(node)).resolve(NodeTrace.file(1)), text);
    }

    private String gap() {
        return LostTraces.before(List.of(data.resolve("n1"), data.resolve("n2")));
    }

    @Test
    void newClusterAndAddedNodeHaveNoGap() throws IOException {
        assertNull(gap());
        trace("n1", HEADER);
        assertNull(gap());
        trace("n1", HEADER + STATE_CONFIRMED);
        trace("n2", HEADER + STATE_RECEIVED);
        assertNull(gap());
    }

    @Test
    void replacedDiskIsGapAlsoAfterItWasFilled() throws IOException {
        trace("n1", HEADER + VOTE + STATE_CONFIRMED);
        assertEquals(LostTraces.lost(data.resolve("n2")), gap());
        trace("n2", HEADER + STATE_RECEIVED);
        assertEquals(LostTraces.lost(data.resolve("n2")), gap());
    }

    /** That is for the validation to report. */
    @Test
    void messageThatWasNeverSentIsNoGap() throws IOException {
        trace("n1", HEADER + VOTE);
        trace("n2", HEADER + "{\"event\":\"Restart\",\"node\":\"n2\"}\n");
        assertNull(gap());
    }

    @Test
    void endedTraceIsGap() throws IOException {
        Files.createFile(trace("n1", HEADER).resolveSibling("trace-ended"));
        assertEquals(LostTraces.ended(data.resolve("n1")), gap());
    }

    @Test
    void readerNoticesThatTraceWasReplacedOrHasEnded() throws IOException {
        for (String node : List.of("n1", "n2")) {
            Path file = trace(node, HEADER);
            List<String> gaps = new ArrayList<>();
            try (TraceParts parts = new TraceParts(data.resolve(node), () -> true, gaps::add, () -> {})) {
                assertEquals(HEADER.length(), parts.readAllBytes().length);
                if (node.equals("n1")) {
                    Files.delete(file);
                    trace(node, HEADER);
                } else {
                    Files.createFile(file.resolveSibling("trace-ended"));
                }
                assertThrows(IOException.class, parts::read);
            }
            Path directory = data.resolve(node);
            assertEquals(List.of(node.equals("n1") ? LostTraces.lost(directory) : LostTraces.ended(directory)), gaps);
        }
    }
}
