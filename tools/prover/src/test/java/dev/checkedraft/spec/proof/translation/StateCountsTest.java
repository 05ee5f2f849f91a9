package dev.checkedraft.spec.proof.translation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A spec that allows less is as safe, and a property that asks for less holds as well: no model and no proof sees either.
 * So both are counted, and compared with {@code counts.txt}. {@code -Draft.rewrite=true} writes that anew, for someone who
 * can explain the difference.
 */
class StateCountsTest {
    private static final Path COUNTS = Path.of("src/test/resources/dev/checkedraft/spec/proof/translation/counts.txt");

    private static final List<String> SMALL = List.of("RaftMembership", "Raft", "RaftProperties");

    @TempDir
    private Path directory;

    @Test
    void raftAllowsAndPromisesWhatItDid() throws Exception {
        compare(SMALL);
    }

    @Test
    void theLogGrowsAsItDid() throws Exception {
        compare(List.of("ReplicatedLog"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"AnyRaft", "Reads"})
    @Tag("prover") // each parameter takes every value
    void anyRaftAllowsWhatItDid(String spec) throws Exception {
        compare(List.of(spec));
    }

    /** Whoever asks for less, or allows less, changes a count. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "Raft; Raft.tla; \\E m \\in messages : Receive(m); \\E m \\in messages : m.term >= currentTerm[m.to]"
                        + " /\\ Receive(m)",
                "Raft; Raft.tla; count \\in 0..(; count \\in 1..(",
                "RaftMembership; RaftMembership.tla; \\/ \\E i \\in Server : Raft!Restart(i); \\/ FALSE",
                "AnyRaft; AnyRaft.tla; \\E leads \\in BOOLEAN : Start; role[i] # Leader /\\ \\E leads \\in BOOLEAN :"
                        + " Start",
                "Reads; Reads.tla; \\/ \\E i, j \\in Server : Promise(i, j); \\/ FALSE",
                "Reads; Reads.tla; |-> Len(committed); |-> commitIndex[j]",
                "ReplicatedLog; ReplicatedLog.tla; IsPrefixOf(sequence, sequence'); TRUE",
                "RaftProperties; RaftProperties.tla; => a[2] = b[2]; /\\ a[1] > 1 => a[2] = b[2]",
                "RaftProperties; RaftProperties.tla; committed[k].term < currentTerm[i] =>; committed[k].term + 1 <"
                        + " currentTerm[i] =>",
            })
    @Tag("prover") // a JVM for each
    void lessIsSeen(String spec, String file, String right, String wrong) throws Exception {
        SpecFiles copy = SpecCopy.of(SpecCopy.ORIGINAL, directory);
        Path changed = copy.root().resolve(file);
        String text = Files.readString(changed);
        assertNotEquals(text, text.replace(right, wrong), right);
        Files.writeString(changed, text.replace(right, wrong));
        assertNotEquals(recorded(List.of(spec)), count(copy.root(), List.of(spec)));
    }

    private static void compare(List<String> specs) throws Exception {
        Set<String> now = count(ComparedFormulas.folder(), specs);
        Set<String> then = recorded(specs);
        if (Boolean.getBoolean("raft.rewrite")) {
            Set<String> all = new TreeSet<>(Files.exists(COUNTS) ? Files.readAllLines(COUNTS) : List.of());
            all.removeAll(then);
            all.addAll(now);
            Files.write(COUNTS, all);
        } else {
            assertEquals(
                    String.join("\n", then), String.join("\n", now), "allows or asks for another number of things");
        }
    }

    private static Set<String> recorded(List<String> specs) throws IOException {
        return (Files.exists(COUNTS) ? Files.readAllLines(COUNTS) : List.<String>of())
                .stream()
                        .filter(line -> specs.contains(line.substring(0, line.indexOf(".tla "))))
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> count(Path folder, List<String> specs) throws Exception {
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                StateCounts.class.getName(),
                folder.toString()));
        line.addAll(specs);
        Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), said);
        return said.lines()
                .filter(text -> text.startsWith("> "))
                .map(text -> text.substring(2))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
