package dev.checkedraft.truth;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cli.CommandRun;
import dev.checkedraft.truth.WaysIn.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Small traces whose evidence allows neither a pass nor an accusation. */
class DoubtfulTracesTest {
    private static final List<String> FAIL_ON_UNSAFE = List.of("--fail-on=unsafe");

    private static List<String> file(String name) {
        return List.of("../tools/cli/src/test/resources/doubtful/" + name + ".ndjson");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        restarted-cluster-elects-outdated-log     | and votes in term 2 for c
        restarted-cluster-in-a-later-term         | and votes in term 3 for c
        restarted-cluster-short-logs              | and may lack a committed entry
        restarted-cluster-short-logs-partly-stored | and may lack a committed entry
        restarted-cluster-read                    | initial entries that a quorum holds
        no-log-acknowledges-missing-entry         | b acknowledges index 2
        late-acknowledgement-after-a-vote-against-it | and votes in term 2 for c
        late-acknowledgement-before-a-vote-against-it | and votes in term 2 for c
        vote-never-cast                           | with the votes of a, but needs 2
        propose-overwrites                        | its log does not grow
        propose-overwrites-log-unchanged          | its log does not grow
        short-initial-logs-differ                 | list the entries of each log
        starts-during-a-rejoin                    | no server is rejoining
        candidate-has-vote-of-rejoining-server    | no server is rejoining
        sorted-by-skewed-clocks                   | only a later line shows b sending
        sorted-by-skewed-clocks                   | use --merge
        sorted-by-skewed-clocks-without-responses | the responses of b
        """)
    void isIncompleteAndSaysWhy(String name, String reason) {
        Result result = WaysIn.validate(file(name), FAIL_ON_UNSAFE);
        assertEquals(3, result.exit(), result::toString);
        assertEquals("incomplete", result.json().path("grade").asString(), result::toString);
        assertTrue(result.json().path("unchecked").toString().contains(reason), result::toString);
    }

    @Test
    void initialLeaderThatHasCommittedInItsTermShowsAllCommits() {
        Result result = WaysIn.validate(file("read-while-an-initial-entry-is-in-flight"), FAIL_ON_UNSAFE);
        assertEquals(0, result.exit(), result::toString);
    }

    @Test
    void emptyLogExcusesNoOtherMatchIndex(@TempDir Path dir) throws IOException {
        String trace = Files.readString(Path.of(file("starts-during-a-rejoin").get(0)))
                .replace("\"x\"}]}},\"b\"", "\"x\"},{\"term\":1,\"value\":\"z\"}]}},\"b\"")
                .replace("\"b\":1,", "\"b\":2,");
        Path written = Files.writeString(dir.resolve("t"), trace);
        Result result = WaysIn.validate(List.of(written.toString()), FAIL_ON_UNSAFE);
        assertEquals("MatchIndexIsTrue", result.json().path("property").asString(), result::toString);
        assertEquals(1, result.exit(), result::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"response-after-70-terms", "rejection-after-70-terms"})
    void responseFromADroppedStateIsUndecided(String name) {
        Result result = WaysIn.validate(file(name), List.of());
        assertEquals(3, result.exit(), result::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"response-of-another-type", "vote-never-cast", "vote-never-cast-with-no-op"})
    void knownHabitExcusesNoOtherMessage(String name) {
        Result result = WaysIn.validate(file(name), List.of("--known=HandleRequestVote: sent.term"));
        assertEquals(1, result.exit(), result::toString);
    }

    @Test
    void messageMayFollowFromAnyDivergenceOfItsSender() {
        Result result = WaysIn.validate(file("second-divergence"), List.of("--go-on"));
        assertTrue(result.json().at("/found/2/after").asString().endsWith(":4"), result::toString);
    }

    @Test
    void byTheBookRefusesOmittedSends(@TempDir Path dir) throws IOException {
        String trace = """
            {"format":"checked-raft-trace","version":1,"servers":["a"],"observes":[],"omits":["SendAppendEntries"]}
            {"event":"StartElection","node":"a"}
            """;
        CommandRun run = raft(
                "validate",
                "--by-the-book",
                Files.writeString(dir.resolve("t"), trace).toString());
        assertEquals(2, run.exit(), run::toString);
        assertTrue(run.err().contains("omits"), run::toString);
    }
}
