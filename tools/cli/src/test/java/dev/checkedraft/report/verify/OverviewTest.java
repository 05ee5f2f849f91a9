package dev.checkedraft.report.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.Evidence;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.sim.search.RunPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The result of {@code raft verify} claims exactly what the run checked. */
class OverviewTest {
    private final Overview overview = new Overview();

    private void proveAllBut(String skipped) {
        Overview.THEOREMS.stream()
                .flatMap(theorem -> theorem.modules().stream())
                .filter(module -> !module.equals(skipped))
                .forEach(module -> overview.proved(module, true));
    }

    private void simulate(RunPart part, Map<Long, CheckedRun> failed, List<String> missing) {
        overview.simulated(
                new CheckedRuns(part, 1, 10, 0, new TreeMap<>(failed), Evidence.NONE, null, missing, null, 0));
    }

    private String text() {
        return String.join("\n", overview.lines());
    }

    private void assertSays(String... parts) {
        List.of(parts).forEach(part -> assertTrue(text().contains(part), text()));
    }

    @Test
    void announcesEachVerdictOnceAsSoonAsItIsKnown() {
        assertEquals(List.of(), overview.newVerdicts());
        overview.modelChecked("3 servers", true);
        assertEquals(List.of("  passed  Safety of Raft.tla with 3 servers"), overview.newVerdicts());
        overview.tested("Determinism", false);
        assertEquals(List.of("  FAILED  Determinism"), overview.newVerdicts());
        proveAllBut("");
        assertEquals(Overview.THEOREMS.size(), overview.newVerdicts().size());
        assertEquals(List.of(), overview.newVerdicts());
    }

    @Test
    void countsRunsThatWereNotValidated() {
        overview.simulated(
                new CheckedRuns(RunPart.LIMITS, 1, 10, 2, new TreeMap<>(), Evidence.NONE, null, List.of(), null, 0));
        assertTrue(text().matches("(?s).*Not checked in this run:.*Trace validation of 2 runs .*"), text());
    }

    @Test
    void separatesProvedFromTested() {
        overview.modelChecked("3 servers.", true);
        proveAllBut("");
        List.of(RunPart.values()).forEach(part -> simulate(part, Map.of(), List.of()));
        assertEquals("""
                Model-checked with TLC:
                  passed  Safety of Raft.tla with 3 servers

                Theorems for any number of servers, terms and entries, checked by our own prover on Z3:
                  proved  The spec is safe: Raft.tla and its extension with membership changes
                  proved  The core implements the spec: the Java source of the core package
                  proved  The cluster model is linearizable: Cluster.tla, not RaftServer's code

                Only tested:
                  passed  The compiled core: 80 simulated runs
                  passed  RaftServer: 20 simulated runs
                  passed  The key-value demo: 10 simulated runs

                Not checked in this run:
                  The steps that connect the core's theorems: argued on paper in docs/PROOF.md
                  The Lean proofs, including that of RaftServer's safety kernel: run raft prove --lean
                  RaftServer's conformance to Cluster.tla, and RaftHost: mvn verify tests them
                """, text());
    }

    @Test
    void failedModuleFailsEachTheoremThatDependsOnIt() {
        proveAllBut("AnyRaft");
        overview.proved("AnyRaft", false);
        overview.proved("Reads", false);
        assertSays(
                "NOT PROVED  The spec",
                "NOT PROVED  The core",
                "proved  The cluster",
                "NOT PROVED  The additional theorems in Reads");
    }

    @Test
    void skippedChecksAreNotClaimed() {
        proveAllBut("RaftCode");
        assertFalse(text().contains("proved  The core") || text().contains("passed"), text());
        assertSays("this run:\n  Model checking\n  The theorem \"The core implements the spec\"\n  Random simulation");
    }

    @Test
    void laterWorkloadDoesNotHideFailure() {
        simulate(RunPart.FAULTS, Map.of(1L, CheckedRun.of(Schedule.parse("nodes 3\nrecover 5\n"))), List.of());
        simulate(RunPart.TICKS, Map.of(), List.of());
        simulate(RunPart.OPTIONS, Map.of(), List.of("reads answered"));
        simulate(RunPart.SNAPSHOTS, Map.of(), List.of());
        assertSays("FAILED  The compiled core: 1 of 20", "FAILED  RaftServer: 20 simulated runs missed");
    }

    @Test
    void theoremsMatchManualAndProofPlans() throws IOException {
        String page = Files.readString(Path.of("../docs/PROOF.md"));
        for (Overview.Theorem theorem : Overview.THEOREMS) {
            assertTrue(page.contains(theorem.title()), theorem.statement());
            for (String module : theorem.modules()) {
                Path plan = Path.of("../spec/proof", module + (module.equals("RaftCode") ? "" : "Induction") + ".json");
                for (JsonNode base : new ObjectMapper().readTree(plan.toFile()).path("inherits")) {
                    String name = base.get("plan").asString().replace("Induction", "");
                    assertTrue(theorem.modules().contains(name), module + " builds on " + name);
                }
            }
        }
    }
}
