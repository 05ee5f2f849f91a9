package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cross-checks Z3 with a second solver: cvc5 must prove most of a random sample of obligations, and refute none. */
@Tag("real-time") // cvc5 has a wall-clock limit per obligation, and needs a gigabyte for AnyRaft
class OtherSolverTest {
    private static final int DRAWN = 100;

    /** The time limit for cvc5, per obligation. */
    private static final int MILLIS = 2_000;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RaftInduction",
                "AnyRaftInduction",
                "RaftMembershipInduction",
                "ReadsInduction",
                "RaftMessagesInduction",
                "AnyRaftMessagesInduction"
            })
    void cvc5ProvesMostSampledObligationsAndRefutesNone(String plan) throws IOException, InterruptedException {
        boolean isThere = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, "cvc5")));
        assumeTrue(isThere, "no cvc5 on the path (Debian: cvc5)");
        List<Obligation> drawn = new ArrayList<>(Proving.all(plan));
        Collections.shuffle(drawn, new Random(1));
        Path file = directory.resolve("drawn.smt2");
        Files.writeString(
                file, drawn.stream().limit(DRAWN).map(Obligation::text).collect(Collectors.joining("\n(reset)\n")));
        Process solver = new ProcessBuilder("cvc5", "--tlimit-per=" + MILLIS, file.toString())
                .redirectErrorStream(true)
                .start();
        List<String> said = new String(solver.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
        assertEquals(0, solver.waitFor(), said::toString);
        assertEquals(DRAWN, said.size(), said::toString);
        assertTrue(said.stream().noneMatch("sat"::equals), said::toString);
        long confirmed = said.stream().filter("unsat"::equals).count();
        System.out.println(plan + ": cvc5 confirms " + confirmed + " of " + DRAWN);
        assertTrue(confirmed > DRAWN * 3 / 4, confirmed + " confirmed");
    }
}
