package dev.checkedraft.lean.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.lean.LeanClaim;
import dev.checkedraft.spec.proof.lean.LeanProject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects runs of the JVM, and replays them on the translated code in Lean. */
final class LeanReplay {
    private final LeanProject project;
    private final List<String> files = new ArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    LeanReplay() throws IOException, InterruptedException {
        project = new LeanProject(Cleanup.temporaryDirectory("lean"));
        assertNull(project.missing());
    }

    static String resource(String name) throws IOException {
        try (InputStream in = LeanReplay.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    void add(long seed, List<String> lines) throws IOException {
        String file = "seed-" + seed + ".jsonl";
        project.write(file, String.join("\n", lines));
        files.add(file);
    }

    void count(String situation) {
        counts.merge(situation, 1, Integer::sum);
    }

    void assertReached(Collection<String> situations, int times) {
        for (String situation : situations) {
            assertTrue(counts.getOrDefault(situation, 0) >= times, "too rare: " + situation + " in " + counts);
        }
    }

    /** Compiles one module of a claim's statement, and runs a script that uses it and {@code Prelude.lean}. */
    void assertAgrees(LeanClaim claim, String module, String script) throws IOException, InterruptedException {
        project.print(claim, SpecFiles.extract().root());
        var build = project.run("lake", "build", module);
        assertTrue(build.succeeded(), build.output());
        project.write("Replay.lean", String.join("\n", "import " + module, resource("Prelude.lean"), script));
        List<String> command = new ArrayList<>(List.of("env", "lean", "--run", "Replay.lean"));
        command.addAll(files);
        assertEquals(
                files.size() + " runs agree",
                project.run("lake", command.toArray(String[]::new)).output().strip());
    }
}
