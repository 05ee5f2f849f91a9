package dev.checkedraft.trace;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class TraceWriterTest {
    private static final List<String> SERVERS = List.of("a", "b");
    private static final TraceHeader HEADER =
            new TraceHeader(SERVERS, Set.copyOf(TraceEvent.STATE_FIELDS), Map.of("seed", "1"));

    /** A run of two servers: a is elected and commits a value, b learns of the commit and restarts. */
    private static void run(TraceSink sink) {
        TracedNode a = new TracedNode("a", sink);
        TracedNode b = new TracedNode("b", sink);
        Message requestVote =
                a.handle(RaftNode::startElection, null, null).messages().get(0);
        Message append = a.receive(b.receive(requestVote));
        a.receive(b.receive(append));
        Message proposed = a.handle(node -> node.propose("x\n\u00e9\ud83d\ude00"), null, "x\n\u00e9\ud83d\ude00")
                .messages()
                .get(0);
        a.receive(b.receive(proposed));
        Message heartbeat =
                a.handle(RaftNode::sendHeartbeats, null, null).messages().get(0);
        b.receive(heartbeat);
        b.restart();
        b.handle(RaftNode::startElection, null, null);
    }

    private static final String EXPECTED = """
            {"format":"checked-raft-trace","version":1,"servers":["a","b"],"observes":["currentTerm","votedFor","role","commitIndex","votesGranted","votesRefused","matchIndex","log"],"about":{"seed":"1"}}
            {"event":"StartElection","node":"a","sent":{"term":1,"lastLogIndex":0,"lastLogTerm":0},"state":{"currentTerm":1,"votedFor":"a","role":"Candidate","votesGranted":["a"]}}
            {"event":"HandleRequestVote","node":"b","msg":{"type":"RequestVote","term":1,"from":"a","to":"b","lastLogIndex":0,"lastLogTerm":0},"sent":{"term":1,"voteGranted":true},"state":{"currentTerm":1,"votedFor":"a"}}
            {"event":"HandleRequestVoteResponse","node":"a","msg":{"type":"RequestVoteResponse","term":1,"from":"b","to":"a","voteGranted":true},"state":{"role":"Leader","votesGranted":[],"log":{"from":1,"entries":[{"term":1,"value":""}]}}}
            {"event":"SendAppendEntries","node":"a","msg":{"type":"AppendEntries","term":1,"from":"a","to":"b","prevLogIndex":0,"prevLogTerm":0,"entries":[{"term":1,"value":""}],"leaderCommit":0}}
            {"event":"HandleAppendEntries","node":"b","msg":{"type":"AppendEntries","term":1,"from":"a","to":"b","prevLogIndex":0,"prevLogTerm":0,"entries":[{"term":1,"value":""}],"leaderCommit":0},"sent":{"term":1,"success":true,"matchIndex":1},"state":{"log":{"from":1,"entries":[{"term":1,"value":""}]}}}
            {"event":"HandleAppendEntriesResponse","node":"a","msg":{"type":"AppendEntriesResponse","term":1,"from":"b","to":"a","success":true,"matchIndex":1},"state":{"commitIndex":1,"matchIndex":{"b":1}}}
            {"event":"Propose","node":"a","value":"x\\né\\uD83D\\uDE00","state":{"log":{"from":2,"entries":[{"term":1,"value":"x\\né\\uD83D\\uDE00"}]}}}
            {"event":"SendAppendEntries","node":"a","msg":{"type":"AppendEntries","term":1,"from":"a","to":"b","prevLogIndex":1,"prevLogTerm":1,"entries":[{"term":1,"value":"x\\né\\uD83D\\uDE00"}],"leaderCommit":1}}
            {"event":"HandleAppendEntries","node":"b","msg":{"type":"AppendEntries","term":1,"from":"a","to":"b","prevLogIndex":1,"prevLogTerm":1,"entries":[{"term":1,"value":"x\\né\\uD83D\\uDE00"}],"leaderCommit":1},"sent":{"term":1,"success":true,"matchIndex":2},"state":{"commitIndex":1,"log":{"from":2,"entries":[{"term":1,"value":"x\\né\\uD83D\\uDE00"}]}}}
            {"event":"HandleAppendEntriesResponse","node":"a","msg":{"type":"AppendEntriesResponse","term":1,"from":"b","to":"a","success":true,"matchIndex":2},"state":{"commitIndex":2,"matchIndex":{"b":2}}}
            {"event":"SendAppendEntries","node":"a","msg":{"type":"AppendEntries","term":1,"from":"a","to":"b","prevLogIndex":2,"prevLogTerm":1,"entries":[],"leaderCommit":2}}
            {"event":"HandleAppendEntries","node":"b","msg":{"type":"AppendEntries","term":1,"from":"a","to":"b","prevLogIndex":2,"prevLogTerm":1,"entries":[],"leaderCommit":2},"sent":{"term":1,"success":true,"matchIndex":2},"state":{"commitIndex":2}}
            {"event":"Restart","node":"b","state":{"commitIndex":0}}
            {"event":"StartElection","node":"b","sent":{"term":2,"lastLogIndex":2,"lastLogTerm":1},"state":{"currentTerm":2,"votedFor":"b","role":"Candidate","votesGranted":["b"]}}
            """;

    private static final class TracedNode {
        private RaftNode node;
        private final Tracer tracer;

        TracedNode(String id, TraceSink sink) {
            node = RaftNode.restart(Config.of(id, SERVERS, 1), DurableState.INITIAL);
            tracer = new Tracer(id, node.config().peers(), sink);
        }

        Ready handle(Function<RaftNode, Ready> input, @Nullable Message message, @Nullable String value) {
            Ready ready = input.apply(node);
            tracer.handled(node, message, value, ready);
            return ready;
        }

        /** Returns the message sent first, if any. */
        @Nullable
        Message receive(@Nullable Message message) {
            List<Message> sent =
                    handle(raft -> raft.step(message), message, null).messages();
            return sent.isEmpty() ? null : sent.get(0);
        }

        void restart() {
            node = RaftNode.restart(node.config(), node.durableState());
            tracer.restarted(node);
        }
    }

    private static byte[] written(TraceHeader header) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (TraceWriter writer = new TraceWriter(out, header)) {
            run(writer);
        }
        return out.toByteArray();
    }

    @Test
    void writesExpectedTrace() {
        assertEquals(EXPECTED, new String(written(HEADER), StandardCharsets.UTF_8));
    }

    @Test
    void sameEventsGiveSameBytes() {
        assertArrayEquals(written(HEADER), written(HEADER));
    }

    @Test
    void writesHeaderInFixedOrder() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new TraceWriter(
                        out,
                        new TraceHeader(
                                SERVERS,
                                Set.of("log", "currentTerm", "role"),
                                Map.of("seed", "1", "made-by", "hand", "nodes", "2", "z", "")))
                .close();

        assertEquals("""
                {"format":"checked-raft-trace","version":1,"servers":["a","b"],"observes":["currentTerm","role","log"],"about":{"made-by":"hand","nodes":"2","seed":"1","z":""}}
                """, out.toString(StandardCharsets.UTF_8));
    }

    @Test
    void writesOneLinePerEvent() {
        String trace = new String(written(HEADER), StandardCharsets.UTF_8);

        assertTrue(trace.endsWith("}\n"));
        assertTrue(trace.lines().allMatch(line -> line.startsWith("{\"") && line.endsWith("}")));
    }

    @Test
    void rejectsValueOfUnknownType() {
        TraceEvent event = new TraceEvent(Action.RESTART, "a", null, null, null, Map.of("currentTerm", 1.5));
        TraceWriter writer = new TraceWriter(OutputStream.nullOutputStream(), HEADER);

        assertEquals(
                "cannot write a value of class java.lang.Double as JSON",
                assertThrows(IllegalArgumentException.class, () -> writer.accept(event))
                        .getMessage());
    }

    @Test
    void reportsWriteErrors() {
        OutputStream full = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("no space left on device");
            }
        };
        TraceWriter writer = new TraceWriter(full, HEADER);
        TraceEvent large = new TraceEvent(Action.PROPOSE, "a", null, null, "x".repeat(100_000), Map.of());
        TraceHeader largeHeader = new TraceHeader(SERVERS, Set.of(), Map.of("note", "x".repeat(100_000)));

        for (Executable write : List.<Executable>of(
                writer::close,
                () -> new TraceWriter(full, HEADER).flush(),
                () -> new TraceWriter(full, HEADER).accept(large),
                () -> new TraceWriter(full, largeHeader))) {
            assertEquals(
                    "no space left on device",
                    assertThrows(UncheckedIOException.class, write).getCause().getMessage());
        }
    }

    @Test
    void emptyTraceHasOnlyHeader() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new TraceWriter(out, HEADER).close();

        assertEquals(1, out.toString(StandardCharsets.UTF_8).lines().count());
        TraceSink.NONE.accept(new TraceEvent(Action.RESTART, "a", null, null, null, Map.of()));
    }
}
