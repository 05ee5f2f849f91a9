package dev.checkedraft.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.schedule.Decision.CrashDuring;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.HealAll;
import dev.checkedraft.schedule.Decision.Partition;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.trace.TraceSink;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The text form of schedules: writing, parsing, and errors with their line numbers. */
class ScheduleTextTest {
    @Property(tries = 200)
    void parsesWhatItPrints(@ForAll long seed) {
        Schedule schedule = Plan.of(seed, 200).run(TraceSink.NONE).schedule();
        assertEquals(schedule, Schedule.parse(schedule.text()));
    }

    @Property(tries = 50)
    void parsesWhatJqwikPrintsOnOneLine(@ForAll long seed) {
        Schedule schedule = Plan.of(seed, 100).run(TraceSink.NONE).schedule();
        assertEquals(schedule, Schedule.parse(schedule.text().replace('\n', ' ')));
    }

    @Test
    void tellsOptionsFromDecisionsOnOneLine() {
        Schedule schedule = Schedule.parse(
                "nodes 3\nvoters 2\nwith transfer reads\ntransfer n1 n2\nchange-voters n1 n2 n3\nheal\nrecover 9");
        assertEquals(schedule, Schedule.parse(schedule.text().replace('\n', ' ')));
    }

    @Test
    void addsUpOptionsOfSeveralLines() {
        Schedule schedule = Schedule.parse("nodes 3\nwith prevote reads\nwith slices reads\n");
        assertEquals(List.of("prevote", "reads", "slices"), schedule.setup().options());
    }

    @Test
    void ignoresBlanksAndComments() {
        Schedule schedule = Schedule.parse("""
            # a comment
            nodes 3   # three

              tick   n1
            deliver n1 n2 RequestVote crash-after-sending 1
            deliver n2 n1 RequestVoteResponse -2
            deliver n2 n3
            partition n1 n2
            heal
            """);
        assertEquals(
                List.of(
                        new Tick(1),
                        new CrashDuring(new Deliver(new MessageRef(1, 2, MessageKind.REQUEST_VOTE, 0)), 1),
                        new Deliver(new MessageRef(2, 1, MessageKind.REQUEST_VOTE_RESPONSE, -2)),
                        new Deliver(MessageRef.oldest(2, 3)),
                        new Partition(List.of(1, 2)),
                        new HealAll()),
                schedule.decisions());
        assertEquals(Setup.of(3, 0), schedule.setup());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nodes 10|1: node numbers must be 1 to 9, not 10",
                "nodes x|1: expected a number of nodes, found \"x\"",
                "tick n1|1: the cluster size is missing: begin with a line such as \"nodes 3\"",
                "{}|1: unknown decision \"{}\"",
                "''|1: the cluster size is missing: begin with a line such as \"nodes 3\"",
                "seed 1|1: the cluster size is missing: begin with a line such as \"nodes 3\"",
                "nodes 3;tick n4|2: unknown node \"n4\", expected n1 to n3",
                "nodes 3;tick|2: a node is missing",
                "nodes 3;tick n1 n2|2: unexpected \"n2\"",
                "nodes 3;;jump n1|3: unknown decision \"jump\"",
                "nodes 3;deliver n1 n1|2: n1 has no link to itself",
                "nodes 3;deliver n1 n2 Vote|2: unexpected \"Vote\"",
                "NODES 3|1: unknown decision \"NODES\": write it in lower case",
                "nodes 3;deliver n1 n2 requestvote|2: unexpected \"requestvote\": write RequestVote",
                "nodes 3;tick n1 x\0y|2: unexpected \"x\\u0000y\"",
                "nodes 3;deliver n1 n2 RequestVote x|2: expected a message number, found \"x\"",
                "nodes 3;deliver n1 n2 message 1|2: unexpected \"message\": write Message",
                "nodes 3;finding DifferentValues|2: a finding's name is missing",
                "nodes 3;finding bad Name|2: expected one of the grades loses-data, unsafe,",
                "nodes 3;propose n1|2: a value is missing",
                "nodes 3;tick n1 crash-after-sending -1|2: a number of messages sent must not be negative: -1",
                "nodes 3;send n1 n1 0 0 0|2: n1 has no link to itself",
                "nodes 3;send n1 n2 0 1|2: a commit index is missing",
                "nodes 3;send n1 n2 -1 1 0|2: a prevLogIndex must not be negative: -1",
                "nodes 3;recover|2: a number of ticks is missing",
                "nodes 3;base-log 4;tick n1|2: a cluster cannot begin in term 0 with 4 entries of term 1",
                "nodes 3;names a b|2: a cluster of 3 nodes needs one distinct name per node, not [a, b]",
                "nodes 3;names a b a|2: a cluster of 3 nodes needs one distinct name per node, not [a, b, a]",
                "nodes 2;names a b/c|2: expected a server name, 1 to 64 characters of A-Z a-z 0-9 _ . : -, found \"b/c\"",
                "nodes 3;tick n1;nodes 2|3: \"nodes\" must come before the first decision",
                "nodes 3;election-timeout 3 2;tick n1|3: 1 <= heartbeat interval < shortest election timeout",
            })
    void reportsErrorsWithLineNumber(String text, String message) {
        ScheduleFormatException e =
                assertThrows(ScheduleFormatException.class, () -> Schedule.parse(text.replace(';', '\n')));
        assertTrue(String.valueOf(e.getMessage()).startsWith(message), e.getMessage());
    }

    @Test
    void keepsFindings() {
        String lines = "require 0\nfinding unsafe LogRule\nfinding deviates Restart: log, voters\ntimeout n1\n";
        Schedule schedule = Schedule.parse("nodes 3\n" + lines);
        assertEquals(
                new SavedFinding("deviates", "Restart: log, voters"),
                schedule.withRequired(1).findings().get(1));
        assertTrue(schedule.text().endsWith(lines), schedule::text);
        assertEquals(
                schedule.text(),
                Schedule.parse(schedule.text().replace('\n', ' ')).text());
    }

    @Test
    void numbersMessagesOfAnyKindByTheirLink() {
        Network<Envelope<String>> network = new Network<>(2, Network.ALL);
        network.send(new Envelope<>("first", 1, 2, MessageKind.APPEND_ENTRIES, 1));
        network.send(new Envelope<>("back", 2, 1, MessageKind.REQUEST_VOTE, 2));
        network.send(new Envelope<>("second", 1, 2, MessageKind.REQUEST_VOTE, 3));
        String lines = "deliver n1 n2 Message 2\ndrop n1 n2 Message -2\ndeliver n1 n2 Message 3\n";
        Schedule schedule = Schedule.parse("nodes 2\n" + lines);
        assertTrue(schedule.text().endsWith(lines), schedule::text);
        assertEquals(
                List.of("second", "first", "none"),
                schedule.decisions().stream()
                        .map(decision -> network.find(decision.message()))
                        .map(found -> found == null ? "none" : found.message())
                        .toList());
    }

    /** Decisions still use the names n1 to n9. */
    @Test
    void keepsOtherNamesOfNodes() {
        String text =
                Schedule.parse("nodes 2\nnames db-1:2380 n1\ntimeout n2\n").text();
        assertTrue(text.endsWith("names db-1:2380 n1\ntimeout n2\n"), text);
        assertEquals(List.of("db-1:2380", "n1"), Schedule.parse(text).setup().names());
    }

    @Test
    void errorsContainFileName(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("new/some.txt");
        new Schedule(Setup.of(2, 1), List.of(new Tick(2))).save(file, "what it shows");
        assertTrue(Files.readString(file).startsWith("# what it shows\nnodes 2\n"));
        assertEquals(List.of(new Tick(2)), Schedule.load(file).decisions());
        Files.writeString(file, "nodes 2\ntock n1\n");
        ScheduleFormatException e = assertThrows(ScheduleFormatException.class, () -> Schedule.load(file));
        assertEquals(file + ":2: unknown decision \"tock\"", e.getMessage());
    }

    /** With a byte order mark, in UTF-8 or UTF-16, as Notepad and PowerShell write it. */
    @Test
    void readsFilesInUsualEncodings(@TempDir Path directory) throws IOException {
        String text = "# \u00fcber\r\nnodes 2\r\n\r\npropose n1 gr\u00fcn\r\n";
        Path file = directory.resolve("saved.schedule");
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            Files.write(file, ("\uFEFF" + text).getBytes(charset));
            assertEquals(
                    List.of(new Propose(1, "gr\u00fcn")), Schedule.load(file).decisions());
        }
        Files.write(file, text.getBytes(StandardCharsets.ISO_8859_1));
        ScheduleFormatException e = assertThrows(ScheduleFormatException.class, () -> Schedule.load(file));
        assertTrue(String.valueOf(e.getMessage()).contains("expected UTF-8"), e.getMessage());
    }
}
