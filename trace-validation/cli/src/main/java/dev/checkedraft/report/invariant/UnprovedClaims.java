package dev.checkedraft.report.invariant;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.Diagnosis;
import dev.checkedraft.spec.proof.InductionFailure;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Proof;
import dev.checkedraft.spec.proof.ProofVerdict;
import dev.checkedraft.spec.walk.ClusterCheck;
import dev.checkedraft.spec.walk.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Explains why the proof of a spec has failed, for each claim and action, in the words of the spec. */
public final class UnprovedClaims {
    /** One mistake often breaks many claims. The plan has the simplest first. */
    private static final int MOST_DIAGNOSED = 3;

    /** The obligations that are about the spec, not about a claim. */
    private static final Map<String, String> OF_SPEC = Map.of(
            "DEFINED", "Some expression may have no value, such as an entry beyond the end of a log: test that first.",
            "TYPES", "The new value of the variable may not have its type, such as a function that lacks a server.",
            "CASE", "It is not shown that some arm of the CASE applies.",
            "IMPOSSIBLE", "The plan says that no step goes this way, but that is not shown.");

    private UnprovedClaims() {}

    /** Passes on the explanations, each as soon as it is known. If the spec is refuted, no other proof is sought. */
    public static void explain(Proof proof, List<ProofVerdict> verdicts, boolean isRefuted, Consumer<String> out)
            throws IOException {
        Map<List<String>, List<ProofVerdict>> groups = new LinkedHashMap<>();
        for (ProofVerdict verdict : verdicts) {
            if (!verdict.isProved()) {
                Obligation obligation = verdict.obligation();
                groups.computeIfAbsent(List.of(obligation.claim(), obligation.action()), key -> new ArrayList<>())
                        .add(verdict);
            }
        }
        if (groups.isEmpty()) {
            return;
        }
        int diagnosed = 0;
        Diagnosis diagnosis = proof.diagnosis();
        for (List<ProofVerdict> group : groups.values()) {
            out.accept("");
            group.forEach(verdict -> out.accept("not proved: " + verdict.obligation() + " ("
                    + verdict.obligation().id()
                    + (verdict.result() == ProofVerdict.Result.LIMIT ? ": the solver reached its limit" : "")
                    + ")"));
            if (isRefuted) {
                continue;
            }
            Obligation first = group.get(0).obligation();
            List<String> lines = new ArrayList<>(diagnosis.text(first.claim()));
            if (first.isOfConsistency() || OF_SPEC.containsKey(first.claim())) {
                lines.add(OF_SPEC.getOrDefault(first.claim(), group.get(0).reason()));
            } else if (first.action().equals("Init")) {
                lines.add("It is not shown to hold in the initial state.");
            } else if (diagnosed++ < MOST_DIAGNOSED) {
                Diagnosis.Finding finding = diagnosis.of(
                        group.stream().map(ProofVerdict::obligation).toList());
                lines.addAll(finding == null ? List.of() : words(finding, first));
            } else {
                lines.add("For the reason, add --conjunct " + first.claim()
                        + (first.action().isEmpty() ? "" : " --action " + first.action()) + ".");
            }
            lines.forEach(line -> out.accept(line.isEmpty() ? "" : "  " + line));
        }
    }

    /** Walks a cluster spec whose proof has failed, and passes on the result. Returns whether there is a counterexample. */
    public static boolean refuteCluster(SpecFiles spec, List<ProofVerdict> verdicts, Consumer<String> out) {
        List<Obligation> open = verdicts.stream()
                .filter(verdict -> !verdict.isProved())
                .map(ProofVerdict::obligation)
                .toList();
        if (open.isEmpty()) {
            return false;
        }
        out.accept("");
        try {
            ClusterCheck check = new ClusterCheck(
                    spec, open.stream().map(Obligation::claim).distinct().toList());
            Violation found = check.search(
                    open.stream().map(Obligation::action).distinct().toList());
            check.report(found).forEach(out);
            return found != null;
        } catch (IOException | IllegalArgumentException e) {
            // The proof's verdict stands without the walks.
            out.accept("No counterexample was searched for: " + e.getMessage());
            return false;
        }
    }

    private static List<String> words(Diagnosis.Finding finding, Obligation obligation) {
        List<String> lines = new ArrayList<>(List.of(""));
        Diagnosis.Repair repair = finding.entry();
        InductionFailure state = finding.counterexample();
        if (repair != null) {
            lines.add("It is true: the solver proves it"
                    + (repair.isEmpty()
                            ? " with other random choices, or a higher --limit."
                            : " if its entry in the plan has"));
            change("\"uses\": also ", repair.uses(), lines);
            change("\"hides\": not ", repair.shown(), lines);
            change("\"opens\": also ", repair.opens(), lines);
        } else if (state != null) {
            lines.add(
                    obligation.action().isEmpty()
                            ? "It does not follow: in the state below, all claims before it hold, and it is false."
                            : "No fact or hint can prove it: in the state below, all invariants hold, and the step breaks it.");
            lines.add(
                    obligation.claim().equals("RefinesAnyRaft")
                            ? "TLC confirms that AnyRaft.tla has no such step. docs/CHANGING.md says what you can do."
                            : "TLC confirms this. If a run leads there, the spec is wrong; if none does, an invariant is missing.");
            lines.add("");
            lines.addAll(state.lines());
        } else {
            lines.add("No other facts prove it.");
            lines.addAll(FormulaAdvice.withoutCounterexample(finding));
            lines.add(
                    "Give its entry \"hints\", the terms that your own argument uses, or prove a step of that argument as"
                            + " a claim before it: see docs/PROVER.md.");
        }
        return lines;
    }

    private static void change(String key, List<String> names, List<String> lines) {
        if (!names.isEmpty()) {
            lines.add("  " + key + String.join(", ", names));
        }
    }
}
