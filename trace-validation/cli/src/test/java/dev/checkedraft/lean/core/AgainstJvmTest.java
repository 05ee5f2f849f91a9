package dev.checkedraft.lean.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.lean.LeanProject;
import dev.checkedraft.spec.proof.lean.core.CoreClaim;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Differential test of the trusted parts of the core's Lean proof: the translator, the JDK model and the cluster model. */
@Tag("lean") // needs Lean
class AgainstJvmTest {
    private static final int RUNS = 40;
    private static final int EVENTS = 1500;

    /** The calls that must return, and the other situations that the runs must reach. */
    private static final List<String> REQUIRED = List.of(
            "tick",
            "startElection",
            "sendHeartbeats",
            "propose",
            "append",
            "receive",
            "changeVoters",
            "compact",
            "snapshotFor",
            "sendEntries",
            "sendSnapshot",
            "stepDown",
            "addServer",
            "invalid input",
            "other exception",
            "undone call",
            "restart from a snapshot",
            "installed snapshot",
            "truncated entry",
            "applied entry");

    @Test
    void randomRunsHaveTheSameOutputsStatesAndDisks() throws IOException, InterruptedException {
        Path folder = Cleanup.temporaryDirectory("lean");
        LeanProject project = new LeanProject(folder);
        assertNull(project.missing());
        project.print(new CoreClaim(), SpecFiles.extract().root());
        var build = project.run("lake", "build", "Trusted.Core.Cluster");
        assertTrue(build.succeeded(), build.output());
        try (InputStream replay = AgainstJvmTest.class.getResourceAsStream("Replay.lean")) {
            Files.copy(replay, folder.resolve("Replay.lean"));
        }

        Map<String, Integer> counts = new TreeMap<>();
        List<String> command = new ArrayList<>(List.of("env", "lean", "--run", "Replay.lean"));
        for (int seed = 0; seed < RUNS; seed++) {
            String file = "seed-" + seed + ".jsonl";
            Files.write(
                    folder.resolve(file), RandomRun.record(seed, EVENTS, what -> counts.merge(what, 1, Integer::sum)));
            command.add(file);
        }
        for (String situation : REQUIRED) {
            assertTrue(counts.getOrDefault(situation, 0) >= 10, "too rare: " + situation + " in " + counts);
        }
        assertEquals(
                RUNS + " runs agree",
                project.run("lake", command.toArray(String[]::new)).output().strip());
    }
}
