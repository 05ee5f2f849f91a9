package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.server.Output;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Save;
import dev.checkedraft.server.ServerBuilder;
import dev.checkedraft.trace.ServerTracer;
import dev.checkedraft.trace.TraceHeader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Traces servers as their page says, up to the verdict. A server that is dropped stands for a killed process. */
class TracedServersTest {
    private static final List<String> FIRST_VOTERS = List.of("a", "b", "c");
    private static final Path PAGE = Path.of("../impl/core/README.md");

    @TempDir
    Path traces;

    private final Map<String, List<byte[]>> disks = new TreeMap<>();
    private final Map<String, RaftServer> servers = new TreeMap<>();

    private void open(String id) {
        List<byte[]> records = disks.get(id);
        // The page begins.
        ServerBuilder builder = RaftServer.builder(id, FIRST_VOTERS);
        TraceHeader header = ServerTracer.header(List.of("a", "b", "c", "d"), FIRST_VOTERS); // d may join later
        ServerTracer.traceTo(builder, header, traces.resolve(id + ".ndjson"));
        RaftServer server = builder.open(Save.sum(records), 0);
        // The page ends.
        servers.put(id, server);
    }

    @BeforeEach
    void electLeader() {
        for (String id : FIRST_VOTERS) {
            byte[] first = RaftServer.builder(id, FIRST_VOTERS).create().encode();
            disks.put(id, new ArrayList<>(List.of(first)));
            open(id);
        }
        leader().campaign();
        settle();
    }

    private RaftServer leader() {
        return servers.get("a");
    }

    private void settle() {
        while (servers.values().stream().anyMatch(RaftServer::hasOutput)) {
            servers.forEach((id, server) -> {
                Output output = server.takeOutput();
                output.packets().forEach(this::deliver);
                if (output.save() != null) {
                    disks.get(id).add(output.save().encode());
                    server.saved(output.save());
                }
            });
        }
    }

    private void deliver(Packet packet) {
        RaftServer recipient = servers.get(packet.to());
        if (recipient != null && packet.snapshot() != null) {
            recipient.receiveSnapshot(packet, "copy");
        } else if (recipient != null) {
            recipient.receive(packet);
        }
    }

    private CommandRun validate() {
        return CommandRun.raft("validate", "--merge", file("a"), file("b"), file("c"));
    }

    private String file(String id) {
        return traces.resolve(id + ".ndjson").toString();
    }

    private void assertAccepted() {
        CommandRun run = validate();
        assertEquals(0, run.exit(), run.out() + run.err());
    }

    @Test
    void pageShowsTheCodeAndTheVerdict() throws IOException {
        leader().propose(new byte[] {1});
        leader().readIndex();
        settle();
        leader().propose(new byte[] {2});
        leader().takeOutput().packets().forEach(this::deliver);
        open("a");
        settle();

        CommandRun run = validate();
        assertEquals(0, run.exit(), run.out() + run.err());
        String page = Files.readString(PAGE);
        String printed = run.out().replace(traces + File.separator, "").replaceAll("[\\d.]+ s\\b", "0.9 s");
        String shown = between(page, "$ ./raft validate --merge a.ndjson b.ndjson c.ndjson\n", "```");
        assertTrue(shown.lines().count() > 2, shown);
        for (String line :
                shown.lines().filter(line -> !line.strip().equals("...")).toList()) {
            assertTrue(printed.lines().anyMatch(line::equals), line + " is not in\n" + printed);
        }
        String source =
                Files.readString(Path.of("../tools/cli/src/test/java/dev/checkedraft/cli/TracedServersTest.java"));
        String code = between(source, "// The page begins.\n", "        // The page ends.");
        assertTrue(page.contains("```java\n" + code.replaceAll("(?m)^ +", "") + "```"), code);
    }

    private CommandRun validate(String formula, int exit) {
        CommandRun run =
                CommandRun.raft("validate", "--merge", file("c"), file("b"), file("a"), "--invariant", formula);
        assertEquals(exit, run.exit(), run.out() + run.err());
        assertTrue(run.out().contains("one possible order"), run.out());
        return run;
    }

    /** The formula would be false if the files were read one after the other. */
    private void assertFollowersStayBehindLeader(int writes) {
        for (int k = 0; k < writes; k++) {
            leader().propose(new byte[] {1});
            settle();
        }
        validate("\\A i \\in Server : Len(log[i]) <= Len(log[\"a\"])", 0);
    }

    @Test
    void invariantIsCheckedInTheMergedOrder() throws IOException {
        open("c");
        assertFollowersStayBehindLeader(3);
        String out = validate("Len(log[\"b\"]) < 3", 1).out();
        assertTrue(out.startsWith(file("b") + ":"), out);
        int line = Integer.parseInt(between(out, file("b") + ":", ":"));
        assertTrue(Files.readAllLines(Path.of(file("b"))).get(line - 1).contains("\"log\":{\"from\":3"), out);
    }

    @Tag("long") // more events than the merge can undo
    @Test
    void invariantIsCheckedInLongMergedRun() {
        assertFollowersStayBehindLeader(4_000);
    }

    @Test
    void invariantIsNotSaidToHoldOfEventsWithoutAnOrder() throws IOException {
        Path ofLeader = Path.of(file("a"));
        Files.write(ofLeader, Files.readAllLines(ofLeader).subList(0, 2));
        String out = validate("\\A i \\in Server : Len(log[i]) = 0", 1).out();
        assertTrue(out.contains("Formula was not checked after the first "), out);
    }

    @Test
    void invariantIsCheckedOnTheDivergingEventAndAfterIt() throws IOException {
        leader().propose(new byte[] {1});
        settle();
        Path ofB = Path.of(file("b"));
        Files.writeString(ofB, Files.readString(ofB).replace("\"votedFor\":\"a\"", "\"votedFor\":\"c\""));
        String out = validate("votedFor[\"b\"] # \"c\"", 1).out();
        assertTrue(out.contains("Formula does not hold after HandleRequestVote of b"), out);
        Files.writeString(ofB, "malformed\n", StandardOpenOption.APPEND);
        out = validate("Len(log[\"b\"]) < 2", 1).out();
        assertTrue(out.contains("Formula does not hold after HandleAppendEntries of b"), out);
        out = validate("Len(log[\"b\"]) < 99", 1).out();
        assertTrue(out.contains("Formula was not checked after the first "), out);
    }

    @Test
    void invariantSeesTheEntriesOfASnapshot() throws IOException {
        RaftServer lagging = servers.remove("c");
        leader().propose(new byte[5_000_000]); // more than the tail that compaction keeps
        leader().propose(new byte[] {1});
        tickLeader(100);
        leader().compact(3, "snapshot");
        settle();
        servers.put("c", lagging);
        tickLeader(10);
        assertTrue(Files.readString(Path.of(file("c"))).contains("\"log\":{\"length\":3"));
        open("c");
        validate("\\A k \\in DOMAIN log[\"c\"] : log[\"c\"][k] = log[\"a\"][k]", 0);
        String out = validate("Holding == OneLeaderPerTerm\nShort == Len(log[\"c\"]) < 3", 1)
                .out();
        assertTrue(out.lines().toList().get(1).contains("false: Len"), out);
    }

    private void tickLeader(int ticks) {
        for (int k = 0; k < ticks; k++) {
            leader().tick();
            settle();
        }
    }

    private static String between(String text, String before, String after) {
        String[] parts = text.split(Pattern.quote(before), 2);
        assertEquals(2, parts.length, before);
        return parts[1].substring(0, parts[1].indexOf(after));
    }

    /** A zero byte takes six characters. Written in full, each burst would overflow a line. */
    @ParameterizedTest
    @ValueSource(ints = {200, 64})
    void burstIsAccepted(int bytes) {
        assertBurstIsAccepted(2000, bytes);
    }

    @Tag("long") // some seconds; minutes if validation were quadratic in the uncommitted entries
    @Test
    void burstOfTinyCommandsIsAccepted() {
        assertBurstIsAccepted(50_000, 1);
    }

    private void assertBurstIsAccepted(int commands, int bytes) {
        for (int k = 0; k < commands; k++) {
            leader().propose(new byte[bytes]);
        }
        settle();
        assertTrue(leader().status().commitIndex() > commands);
        assertAccepted();
    }

    @Test
    void largeCommandsAreToldApartByTheirDigests() throws IOException {
        byte[] command = new byte[5_000_000];
        leader().propose(command);
        command[command.length - 1] = 1;
        leader().propose(command);
        settle();
        assertAccepted();
        List<String> values = Files.readAllLines(Path.of(file("a"))).stream()
                .filter(line -> line.contains("\"Propose\""))
                .map(line -> between(line, "\"value\":", "\","))
                .distinct()
                .toList();
        assertEquals(2, values.size());
    }

    /** b is killed after it has voted in memory: before its sync, or after it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void killDuringSyncLeavesTraceOfWhatIsDurable(boolean isDurable) throws IOException {
        leader().transferLeadership("b");
        Save vote = null;
        while (vote == null) {
            leader().takeOutput().packets().forEach(this::deliver);
            Output output = servers.get("b").takeOutput();
            output.packets().forEach(this::deliver);
            vote = output.save();
        }
        assertTrue(Files.readString(Path.of(file("b"))).contains("StartElection"));
        if (isDurable) {
            disks.get("b").add(vote.encode());
        }
        open("b");
        settle();
        assertEquals(isDurable, Files.readString(Path.of(file("b"))).contains("StartElection"));
        assertAccepted();
    }

    @Test
    void tornLineAndTornMarkAreCutOff() throws IOException {
        Files.writeString(Path.of(file("b")), "{\"event\":\"Hand", StandardOpenOption.APPEND);
        Files.write(Path.of(file("b") + ".marks"), new byte[] {127, 0, 0});
        open("b");
        settle();
        assertAccepted();
    }

    @Test
    void saveThatWasReportedAndIsLostIsRejected() {
        leader().propose(new byte[] {1});
        settle();
        disks.get("b").remove(disks.get("b").size() - 1);
        open("b");
        CommandRun run = validate();
        assertEquals(1, run.exit(), run.out());
        assertTrue(run.out().contains("b Restart: "), run.out());
    }

    @Test
    void fileMustBeThisServersFromItsFirstStart() throws IOException {
        Files.delete(Path.of(file("b")));
        assertRefused("missing the trace of b");
        String other = Files.readString(Path.of(file("c")));
        Files.writeString(Path.of(file("b")), other);
        assertRefused("b.ndjson:1: the existing trace has a different server or header");
        assertEquals(other, Files.readString(Path.of(file("b"))));
    }

    private void assertRefused(String reason) {
        String message =
                assertThrows(IllegalArgumentException.class, () -> open("b")).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void serverWhoseTraceFailsGivesNoMoreOutput() throws IOException {
        Path trace = Path.of(file("a"));
        Files.delete(trace);
        Files.createDirectory(trace);
        leader().propose(new byte[] {1});
        assertThrows(UncheckedIOException.class, leader()::takeOutput);
        Files.delete(trace);
        assertThrows(UncheckedIOException.class, leader()::takeOutput);
    }
}
