package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.TraceValidator;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code raft validate} on a trace in three parts of 40 lines, named as a node names them. */
class RotatedTraceTest {
    @TempDir
    private Path node;

    private Path part(int number) {
        return node.resolve("trace-00000" + number + ".ndjson");
    }

    @BeforeEach
    void writeParts() throws IOException {
        ValidateCommandTest.write(part(1), TestRuns.events(9, 3, 119));
        List<String> lines = Files.readAllLines(part(1));
        for (int k = 0; k < 3; k++) {
            Files.write(part(k + 1), lines.subList(40 * k, 40 * k + 40));
        }
    }

    private static void assertSays(int exit, String text, Object... arguments) {
        CommandRun run = CommandRun.raft(
                Stream.concat(Stream.of("validate"), Stream.of(arguments).map(Object::toString))
                        .toArray(String[]::new));
        assertEquals(exit, run.exit(), run::toString);
        assertTrue((run.out() + run.err()).contains(text), run::toString);
    }

    @Test
    void readsAllPartsHoweverTheyAreNamed() {
        assertSays(0, "accepted, 119 events", node);
        assertSays(0, "accepted, 119 events", part(1));
        assertSays(0, "accepted, 119 events", "--merge", part(3), part(1), part(2));
    }

    @Test
    void namesThePartAndItsLine() throws IOException {
        Files.writeString(part(3), "{\"event\":\"Restart\",\"node\":\"n2\",\"state\":{\"currentTerm\":99}}\n");
        assertSays(1, part(3) + ":1: n2 Restart", node);
        Files.writeString(part(3), "\n{]\n");
        assertSays(2, part(3) + ":2:", node);
    }

    @Test
    void rejectsAMissingPart() throws IOException {
        Files.delete(part(2));
        assertSays(2, part(2) + ": this part of the trace is missing", part(1));
    }

    @Test
    void missingPartCostsOnlyItsOwnTrace() throws IOException {
        Files.copy(part(1), part(7));
        Files.delete(part(2));
        assertSays(2, "2 traces: 1 accepted, 0 diverged, 0 unsafe, 0 undecided, 1 unreadable", node);
    }

    @Test
    void unreadableFileIsAPartOnlyIfTheTraceGoesOn() throws IOException {
        Files.writeString(part(4), "Running test 2\n");
        assertSays(0, part(4) + " does not start with an event", part(1));
        assertSays(2, "2 traces: 1 accepted", node);
        Files.move(part(4), part(2), StandardCopyOption.REPLACE_EXISTING);
        assertSays(2, part(2) + ":1:", part(1));
    }

    @Test
    void readsALogOfMessagesInParts() throws IOException {
        String vote = "{\"type\":\"RequestVoteResponse\",\"term\":1,\"from\":\"a\",\"to\":\"b\",\"voteGranted\":true}";
        Files.write(
                part(1),
                List.of("{\"format\":\"checked-raft-messages\",\"version\":1,\"servers\":[\"a\",\"b\",\"c\"]}"));
        Files.writeString(part(2), vote);
        Files.writeString(part(3), vote.replace("\"b\"", "\"c\""));
        assertSays(1, part(3) + ":1", node);
    }

    @Test
    void readsAPartThatIsCompressedDuringTheValidation() throws IOException {
        try (TraceReader reader = TraceReader.open(part(1))) {
            try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(Path.of(part(2) + ".gz")))) {
                Files.copy(part(2), out);
            }
            Files.delete(part(2));
            assertEquals(
                    119,
                    TraceValidator.validate(reader, ValidatorOptions.DEFAULT)
                            .evidence()
                            .events());
        }
    }

    @Test
    void fileWithAHeaderIsAnotherTrace() throws IOException {
        Files.copy(part(1), part(4));
        assertSays(0, "2 traces: 2 accepted", node);
    }

    @Test
    void emptyFileIsAPartOnlyInANodesDirectory() throws IOException {
        Files.createFile(part(4));
        assertSays(2, "found an empty file", node);
        Files.createFile(node.resolve("trace-waiting"));
        assertSays(0, "accepted, 119 events", node);
    }

    @Test
    void saysThatTheNodeHasStoppedTracing() throws IOException {
        Files.createFile(node.resolve("trace-ended"));
        assertSays(0, "later steps are not checked", node);
    }
}
