package dev.checkedraft.report.verify;

import dev.checkedraft.sim.search.RunPart;
import dev.checkedraft.text.Plurals;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The one-screen result of {@code raft verify}: what this run model-checked, proved, only tested, and did not check. */
public final class Overview {

    /** A theorem of PROOF.md, with every module whose proof it depends on. */
    record Theorem(String title, String scope, List<String> modules) {
        String statement() {
            return title + ": " + scope;
        }
    }

    static final List<Theorem> THEOREMS = List.of(
            new Theorem(
                    "The spec is safe",
                    "Raft.tla and its extension with membership changes",
                    List.of("Raft", "AnyRaft", "RaftMembership")),
            new Theorem(
                    "The core implements the spec",
                    "the Java source of the core package",
                    List.of(
                            "AnyRaft",
                            "RaftMembership",
                            "RaftSnapshots",
                            "RaftRuns",
                            "RaftProgress",
                            "RaftStanding",
                            "RaftCode")),
            new Theorem(
                    "The cluster model is linearizable",
                    "Cluster.tla, not RaftServer's code",
                    List.of("Positions", "Cluster")));

    /** The totals of the simulated runs that test one layer: the core, the server or the demo. */
    private record Runs(long count, long events, long failed, boolean hasCoverage) {
        Runs plus(Runs more) {
            return new Runs(
                    count + more.count, events + more.events, failed + more.failed, hasCoverage && more.hasCoverage);
        }
    }

    private final List<String> models = new ArrayList<>();
    private final Map<String, Boolean> proofs = new LinkedHashMap<>();
    private final Map<String, Runs> runs = new LinkedHashMap<>();
    private final List<String> tests = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private final Set<String> announced = new HashSet<>();

    /** Adds the result of model-checking Raft.tla. */
    public void modelChecked(String bounds, boolean passed) {
        models.add(row(passed, "Safety of Raft.tla with " + bounds.replaceFirst("\\.$", "")));
    }

    /** Adds the result of a module's proof. A theorem is reported as proved only if all of its modules are. */
    public void proved(String module, boolean isProved) {
        proofs.put(module, isProved);
    }

    /** Adds the runs of one workload. */
    public void simulated(CheckedRuns workload) {
        Runs added = new Runs(
                workload.runs(),
                workload.evidence().events(),
                workload.failed().size(),
                workload.missing().isEmpty());
        runs.merge(layer(workload.part()), added, Runs::plus);
        workload.skippedValidation().ifPresent(this::skipped);
    }

    private static String layer(RunPart workload) {
        return switch (workload) {
            case FAULTS, TICKS, ALONE, LONG, LARGE, PEERS, LIMITS, MEMBERS -> "The compiled core";
            case OPTIONS, SNAPSHOTS -> "RaftServer";
            case NODES -> "The key-value demo";
        };
    }

    /** Adds the result of any other test. */
    public void tested(String what, boolean passed) {
        tests.add(row(passed, what));
    }

    /** Adds a check that this run leaves out. */
    public void skipped(String what) {
        skipped.add("  " + what);
    }

    /** The report, without the final verdict. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        section(lines, "Model-checked with TLC:", models);
        section(
                lines,
                "Theorems for any number of servers, terms and entries, checked by our own prover on Z3:",
                theorems());
        section(lines, "Only tested:", tested());
        section(lines, "Not checked in this run:", unchecked());
        return lines;
    }

    private boolean hasFailed(Theorem theorem) {
        return theorem.modules.stream().anyMatch(module -> !proofs.getOrDefault(module, true));
    }

    private boolean hasVerdict(Theorem theorem) {
        return hasFailed(theorem) || proofs.keySet().containsAll(theorem.modules);
    }

    private List<String> theorems() {
        List<String> rows = new ArrayList<>();
        THEOREMS.stream()
                .filter(this::hasVerdict)
                .forEach(theorem -> rows.add(row(hasFailed(theorem) ? "NOT PROVED" : "proved", theorem.statement())));
        proofs.forEach((module, isProved) -> {
            if (!isProved && THEOREMS.stream().noneMatch(theorem -> theorem.modules.contains(module))) {
                rows.add(row("NOT PROVED", "The additional theorems in " + module + ".tla"));
            }
        });
        return rows;
    }

    private List<String> tested() {
        List<String> rows = new ArrayList<>();
        runs.forEach((layer, total) ->
                rows.add(row(total.failed == 0 && total.hasCoverage, layer + ": " + describe(total))));
        rows.addAll(tests);
        return rows;
    }

    private List<String> unchecked() {
        List<String> unchecked = new ArrayList<>();
        if (models.isEmpty()) {
            unchecked.add("  Model checking");
        }
        THEOREMS.stream()
                .filter(theorem -> !hasVerdict(theorem))
                .forEach(theorem -> unchecked.add("  The theorem \"" + theorem.title + "\""));
        if (runs.isEmpty()) {
            unchecked.add("  Random simulation");
        }
        unchecked.addAll(skipped);
        unchecked.add("  The steps that connect the core's theorems: argued on paper in docs/PROOF.md");
        unchecked.add("  The Lean proofs, including that of RaftServer's safety kernel: run raft prove --lean");
        unchecked.add("  RaftServer's conformance to Cluster.tla, and RaftHost: mvn verify tests them");
        return unchecked;
    }

    /** The report's verdict lines that earlier calls of this method have not returned. */
    public List<String> newVerdicts() {
        return Stream.of(models, theorems(), tested())
                .flatMap(List::stream)
                .filter(announced::add)
                .toList();
    }

    private static String describe(Runs total) {
        String count = Plurals.of(total.count, "simulated runs");
        if (total.failed > 0) {
            return total.failed + " of " + count + " failed";
        } else if (!total.hasCoverage) {
            return count + " missed a coverage target";
        }
        return total.events == 0
                ? count
                : count + ", " + Plurals.of(total.events, "events") + " validated against the spec";
    }

    private static String row(boolean passed, String what) {
        return row(passed ? "passed" : "FAILED", what);
    }

    private static String row(String result, String what) {
        return "  " + result + "  " + what;
    }

    private static void section(List<String> lines, String title, List<String> rows) {
        if (!rows.isEmpty()) {
            lines.add(title);
            lines.addAll(rows);
            lines.add("");
        }
    }
}
