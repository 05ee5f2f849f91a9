package dev.checkedraft.truth;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cli.CommandRun;
import dev.checkedraft.truth.WaysIn.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Small runs on either side of the grade "deviates". With {@code --fail-on unsafe}, the safe designs in the files named
 * {@code ok-*} pass, and the others do not.
 */
class GradedTracesTest {
    private static final Path FOLDER = Path.of("../tools/cli/src/test/resources/graded");
    private static final List<String> FAIL_ON_UNSAFE = List.of("--fail-on=unsafe");

    static List<String> recordings() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".ndjson"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void passesOnlyIfSafe(String name, @TempDir Path dir) throws IOException {
        Result result = WaysIn.validate(List.of(FOLDER.resolve(name).toString()), FAIL_ON_UNSAFE);
        assertEquals(name.startsWith("ok-"), result.exit() == 0, result::toString);

        List<String> lines = Files.readAllLines(FOLDER.resolve(name));
        List<String> files = new ArrayList<>();
        for (String server : List.of("a", "b", "c", "d", "e")) {
            List<String> own = new ArrayList<>(lines.subList(0, 1));
            lines.stream().filter(line -> line.contains("\"node\":\"" + server)).forEach(own::add);
            if (own.size() > 1) {
                files.add(Files.write(dir.resolve(server), own).toString());
            }
        }
        if (files.size() > 1) {
            Result merged = WaysIn.validate(files, FAIL_ON_UNSAFE);
            assertEquals(name.startsWith("ok-"), merged.exit() == 0, merged::toString);
        }
    }

    @Test
    void incompleteGradeNamesTheLineAndWhatToRecord() {
        Path trace = FOLDER.resolve("bad-older-entry-is-back.ndjson");
        CommandRun run = raft("validate", "--fail-on=unsafe", trace.toString());
        assertEquals(3, run.exit(), run::toString);
        assertTrue(run.out().contains("not checked: " + trace + ":14, "), run.out());
        assertTrue(run.out().contains("b must keep index 1 of term 2"), run.out());
        assertTrue(run.out().contains("; record every response"), run.out());
    }

    @Test
    void conflictingValueNamesTheSecondSender() {
        CommandRun run =
                raft("validate", FOLDER.resolve("bad-second-sender.ndjson").toString());
        assertEquals(1, run.exit(), run::toString);
        assertTrue(run.out().contains("a acts as both follower and leader in term 2"), run.out());
    }

    @ParameterizedTest
    @CsvSource({
        "bad-learner-counts-for-commit, CommitRule",
        "bad-members-own-last-index-counts, UpToDateRule",
        "bad-members-vote-of-earlier-term-counts, LeaderRule"
    })
    void conformIsUndecidedIfMembershipHidesAWrongCount(String name, String rule) {
        Path transcript = FOLDER.resolve(name + ".transcript");
        CommandRun run = raft("conform", "--fail-on=unsafe", "--replay", transcript.toString());
        assertEquals(3, run.exit(), run::toString);
        assertTrue(run.out().contains(rule + " cannot be confirmed"), run.out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"bad-ack-without-storing", "bad-drops-acknowledged-entry"})
    void conformIsUndecidedUnlessTheRulesAreConfirmed(String name) {
        CommandRun run = raft(
                "conform",
                "--fail-on=unsafe",
                "--replay",
                FOLDER.resolve(name + ".transcript").toString());
        assertEquals(3, run.exit(), run::toString);
        assertTrue(run.out().contains("UpToDateRule cannot be confirmed"), run.out());
    }
}
