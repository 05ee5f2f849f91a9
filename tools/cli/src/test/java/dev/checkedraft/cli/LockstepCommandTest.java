package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code raft lockstep} on real processes. {@code LockstepTest} has the comparison itself. */
@Tag("real-time") // processes with deadlines
class LockstepCommandTest {
    /** A shell's command that runs the Java server as a port. */
    private static final String SERVER = "'" + Path.of(System.getProperty("java.home"), "bin", "java")
            + "' -XX:TieredStopAtLevel=1 -cp '" + System.getProperty("java.class.path") + "' " + Main.class.getName()
            + " port --server";

    /** A shell's commands that list only the codec, whenever they are asked, and do one thing for all other inputs. */
    private static final String CODEC_THAT =
            "while read -r line; do if [ \"$line\" = features ]; then echo ok features=codec; else %s; fi; done";

    @TempDir
    Path folder;

    private CommandRun lockstep(String script, String... options) {
        Stream<String> fixed = Stream.of("--save", "" + folder.resolve("saved"), "--", "sh", "-c", script);
        return raft(Stream.of(Stream.of("lockstep"), Stream.of(options), fixed)
                .flatMap(words -> words)
                .toArray(String[]::new));
    }

    @Test
    void verdictNamesFeaturesThatWentUnchecked() {
        String twoFeatures = "read -r line; echo ok features=elections,codec; exec " + SERVER;
        CommandRun run = lockstep(twoFeatures, "--inputs", "10000", "--deadline", "60");
        assertEquals(0, run.exit(), run.out() + run.err());
        assertTrue(run.out().contains("elections   agrees on "), run.out());
        assertTrue(run.out().contains("does not declare them: replication, reads, leases,"), run.out());
        assertTrue(run.out().contains("Not checked: some boundary values"), run.out());
        assertTrue(run.out().contains("Buffer ownership is checked only if"), run.out());
    }

    @Test
    void javaServerPassesInMixedCluster() {
        CommandRun run = lockstep("exec " + SERVER, "--mixed", "--runs", "1", "--deadline", "60");
        assertEquals(0, run.exit(), run.out() + run.err());
        assertTrue(run.out().startsWith("The port passes in 1 cluster with"), run.out());
    }

    @Test
    void savedDifferenceIsReplayed() throws IOException {
        String refusesAll = CODEC_THAT.formatted("echo invalid");
        String saved = "" + folder.resolve("saved");
        assertEquals(1, lockstep(refusesAll).exit());
        assertEquals(1, Files.readAllLines(Path.of(saved)).size());
        assertEquals(1, lockstep(refusesAll, "--replay", saved).exit());
        assertEquals(0, lockstep("exec " + SERVER, "--replay", saved).exit());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "exit 3; the port exited with code 3 instead of responding to ",
                "sleep 60; the port did not respond to ",
                "echo debugging; an answer begins with ok, invalid or broken",
                "printf '\\377\\n'; the port answered with bytes that are not UTF-8"
            })
    void portThatBreaksProtocolGetsOneLine(String action, String expected) {
        CommandRun run = lockstep(CODEC_THAT.formatted(action), "--deadline", "2");
        List<String> lines =
                run.out().lines().filter(line -> line.startsWith("the port ")).toList();
        assertEquals(1, run.exit(), run.out() + run.err());
        assertEquals(1, lines.size(), run.out());
        assertTrue(lines.get(0).contains(expected), run.out());
    }

    @Test
    void badInputGetsOneLine() throws IOException {
        Path file = Files.writeString(folder.resolve("inputs"), "features\ntick\n");
        List<CommandRun> runs = List.of(
                lockstep("true", "--replay", "" + file),
                lockstep("true", "--runs", "2"),
                lockstep(CODEC_THAT.formatted("true"), "--mixed"),
                raft("lockstep", "--", "" + folder.resolve("missing")));
        for (CommandRun run : runs) {
            assertEquals(2, run.exit(), run.out() + run.err());
            assertEquals(1, run.err().lines().count(), run.err());
        }
        assertTrue(runs.get(0).err().contains("inputs:2: expected open or rejoin"), runs.get(0)::err);
    }
}
