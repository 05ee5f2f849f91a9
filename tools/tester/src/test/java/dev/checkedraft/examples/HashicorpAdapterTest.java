package dev.checkedraft.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.explain.Explanation;
import dev.checkedraft.replay.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks examples/hashicorp/adapter.py with state traces that hashicorp/raft wrote. */
class HashicorpAdapterTest extends AdapterTest {
    HashicorpAdapterTest() {
        super("hashicorp");
    }

    @Test
    void logIsAccepted() throws IOException, InterruptedException {
        assertEquals("277 events\n", adapt(sample));
        Verdict verdict = validate();
        assertInstanceOf(Verdict.Accepted.class, verdict, verdict::toString);
        assertEquals(277, verdict.evidence().events());
        assertEquals(277, verdict.evidence().safe());
    }

    /**
     * The trace diverges at the line with the wrong value. The last two lines come from another than the main
     * goroutine.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    4   | "votedFor":"s3"                 | "votedFor":"s1"
                    12  | "commitIndex":0,"lastLogIndex":3 | "commitIndex":0,"lastLogIndex":4
                    13  | "matchIndex":3                  | "matchIndex":4
                    16  | "commitIndex":3                 | "commitIndex":4
                    28  | "commitIndex":3,"lastLogIndex"  | "commitIndex":4,"lastLogIndex"
                    54  | "voteGranted":false             | "voteGranted":true
                    60  | "term":3,"votedFor"             | "term":4,"votedFor"
                    25  | "commitIndex":3                 | "commitIndex":9
                    39  | "votedFor":"s3"                 | "votedFor":"s1"
                    """)
    void wrongValueDiverges(int line, String right, String wrong) throws IOException, InterruptedException {
        checkWrongValue(line, right, wrong, line);
    }

    /** After the removal of s2, s3 can only commit entries that s1 has. */
    @Test
    void commitNeedsNewVoters() throws IOException, InterruptedException {
        String leader = """
                {"event":{"msg":{"to":"%s"},"name":"%s","nid":"s3","state":{"commitIndex":%d,"lastLogIndex":4,"lastLogTerm":2,\
                "role":"Leader","term":2,"votedFor":"s3"}},"tag":"trace"}""";
        List<String> lines = new ArrayList<>(Files.readAllLines(sample).subList(0, 20));
        lines.add(leader.formatted("s2", "ProposeConfigChange", 3));
        adapt(Files.write(dir.resolve("log"), lines));
        Verdict verdict = validate();
        assertInstanceOf(Verdict.Accepted.class, verdict, verdict::toString);

        lines.add(leader.formatted("", "AdvanceCommitIndex", 4));
        adapt(Files.write(dir.resolve("log"), lines));
        Verdict.Diverged early = assertInstanceOf(Verdict.Diverged.class, validate());
        String hints = Explanation.of(early.divergence()).causes().toString();
        assertTrue(hints.contains("2 of {s1,s3}") && hints.contains("s1 3, s2 3"), hints);
    }

    /**
     * In this log, s1 starts alone, s2 and s3 join as voters and s4 as a nonvoter. Then s2 becomes a nonvoter, s4 a
     * voter, s4 is added again, and s2 is removed.
     */
    @Test
    void nonvotersAreNotInConfigurations() throws IOException, InterruptedException {
        Path log = sample.resolveSibling("members.ndjson");
        adapt(log);
        Verdict verdict = validate();
        assertInstanceOf(Verdict.Accepted.class, verdict, verdict::toString);
        assertEquals(
                List.of("s1,s2", "s1,s2,s3", "s1,s2,s3", "s1,s3", "s1,s3,s4", "s1,s3,s4", "s1,s3,s4"),
                Files.readAllLines(dir.resolve("trace")).stream()
                        .filter(line -> line.contains("ChangeVoters"))
                        .map(line -> line.replaceAll(".*\"voters\":\\[\\[(.*?)]].*", "$1")
                                .replace("\"", ""))
                        .toList());
    }

    /** A configuration change without a command, with an unknown one, or with a wrong type. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    "command":"AddVoter", |                    | it is not clear whether s2 joins as a voter: expected "command" in "msg": "AddVoter" or "AddNonvoter"
                    "AddVoter"            | "Crown"            | unknown command Crown
                    "to":"s2"             | "to":4             | expected "to", a text, found 4
                    """)
    void invalidConfigurationChangeIsReported(String right, String other, String problem)
            throws IOException, InterruptedException {
        List<String> lines = Files.readAllLines(sample.resolveSibling("members.ndjson"));
        int line = 0;
        while (!lines.get(line).contains("ProposeConfigChange")) {
            line++;
        }
        lines.set(line, lines.get(line).replace(right, other == null ? "" : other));
        Path log = Files.write(dir.resolve("log"), lines);
        assertEquals(log + ":" + (line + 1) + ": " + problem + "\n", adapt(log));
    }

    /** Two goroutines may write their lines in any order. */
    @ParameterizedTest
    @CsvSource({"2, 4", "13, 16", "11, 12"})
    void causeMayBeLoggedAfterItsEffect(int cause, int effect) throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>(Files.readAllLines(sample));
        lines.add(effect - 1, lines.remove(cause - 1));
        adapt(Files.write(dir.resolve("log"), lines));
        Verdict verdict = validate();
        assertInstanceOf(Verdict.Accepted.class, verdict, verdict::toString);
    }

    /** hashicorp/raft's ordinary log, as text and as JSON. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    2025-04-24T05:26:32.718Z [INFO]  raft: entering leader state   | : no servers found;
                    {"@level":"info","@message":"entering leader state"}           | : no servers found;
                    """)
    void ordinaryLogIsRefused(String line, String problem) throws IOException, InterruptedException {
        Path log = Files.writeString(dir.resolve("log"), line + "\n");
        String output = adapt(log);
        assertTrue(
                output.startsWith(log + problem) && output.contains("which you have to add to hashicorp/raft"), output);
    }
}
