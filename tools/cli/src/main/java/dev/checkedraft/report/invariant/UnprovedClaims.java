package dev.checkedraft.report.invariant;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.Diagnosis;
import dev.checkedraft.spec.proof.InductionFailure;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Proof;
import dev.checkedraft.spec.proof.ProofVerdict;
import dev.checkedraft.spec.proof.Situation;
import dev.checkedraft.spec.walk.ClusterCheck;
import dev.checkedraft.spec.walk.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Explains a failed proof of a spec, for each claim and action, in the spec's terms. */
public final class UnprovedClaims {
    /**
     * The maximum number of failures to diagnose. One mistake often breaks many claims, and the plan lists the simplest
     * first.
     */
    private static final int MAX_DIAGNOSED = 3;

    /** The advice for each kind of obligation that is about the spec itself, not about a claim. */
    private static final Map<String, String> SPEC_ADVICE = Map.of(
            "DEFINED", "An expression may be undefined, such as an entry beyond the end of a log: add a guard for it.",
            "TYPES",
                    "The variable's new value may have the wrong type, such as a function whose domain"
                            + " lacks a server.",
            "CASE", "Could not prove that the CASE is exhaustive.",
            "IMPOSSIBLE", "The plan marks this branch as unreachable, but that could not be proved.");

    private UnprovedClaims() {}

    /**
     * Sends an explanation of each failure to {@code out}, as soon as it is known.
     *
     * @param failedElsewhere the claims that have failed in the proofs of other modules
     * @param isRefuted whether the spec has a counterexample. If so, the failures are only listed
     */
    public static void explain(
            Proof proof,
            List<ProofVerdict> verdicts,
            Set<String> failedElsewhere,
            boolean isRefuted,
            Consumer<String> out)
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
            boolean isOfClaim = !isAboutSpec(group.getFirst().obligation());
            explain(diagnosis, group, verdicts, failedElsewhere, !isOfClaim || diagnosed++ < MAX_DIAGNOSED, out);
        }
    }

    /** Explains the failure of one claim for one action, if it has failed. */
    public static void explainOne(
            Proof proof, List<ProofVerdict> verdicts, String claim, String action, Consumer<String> out)
            throws IOException {
        List<ProofVerdict> group = verdicts.stream()
                .filter(verdict -> !verdict.isProved()
                        && verdict.obligation().claim().equals(claim)
                        && verdict.obligation().action().equals(action))
                .toList();
        if (!group.isEmpty()) {
            out.accept("");
            out.accept("open: " + group.getFirst().obligation());
            explain(proof.diagnosis(), group, verdicts, Set.of(), true, out);
        }
    }

    /** Whether a failure has a fixed explanation, and needs no diagnosis. */
    private static boolean isAboutSpec(Obligation obligation) {
        return obligation.isOfConsistency()
                || SPEC_ADVICE.containsKey(obligation.claim())
                || obligation.situation() instanceof Situation.InitialState;
    }

    /** @param group the failures of one claim for one action */
    private static void explain(
            Diagnosis diagnosis,
            List<ProofVerdict> group,
            List<ProofVerdict> verdicts,
            Set<String> failedElsewhere,
            boolean isDiagnosed,
            Consumer<String> out)
            throws IOException {
        Obligation first = group.get(0).obligation();
        List<String> lines = new ArrayList<>(diagnosis.text(first.claim()));
        if (first.isOfConsistency() || SPEC_ADVICE.containsKey(first.claim())) {
            lines.add(SPEC_ADVICE.getOrDefault(first.claim(), group.get(0).reason()));
        } else if (first.situation() instanceof Situation.InitialState) {
            lines.add("Could not prove that it holds in the initial state.");
        } else if (isDiagnosed) {
            Diagnosis.Finding finding =
                    diagnosis.of(group.stream().map(ProofVerdict::obligation).toList(), verdicts, failedElsewhere);
            lines.addAll(finding == null ? List.of() : describe(finding, first));
        } else {
            lines.add("For details, add --conjunct " + first.claim()
                    + (first.action().isEmpty() ? "" : " --action " + first.action()) + ".");
        }
        lines.forEach(line -> out.accept(line.isEmpty() ? "" : "  " + line));
    }

    /**
     * Runs random walks through a cluster spec whose proof has failed, and reports. Returns whether there is a
     * counterexample.
     */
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
            out.accept("The counterexample search was skipped: " + e.getMessage());
            return false;
        }
    }

    private static List<String> describe(Diagnosis.Finding finding, Obligation obligation) {
        List<String> lines = new ArrayList<>(List.of(""));
        Diagnosis.Repair repair = finding.entry();
        InductionFailure state = finding.counterexample();
        if (repair != null) {
            lines.add("The solver proves this case"
                    + (repair.isEmpty()
                            ? " with another --seed, or a higher --limit."
                            : " if its entry in the plan has"));
            change("\"uses\": also ", repair.uses(), lines);
            change("\"hides\": not ", repair.shown(), lines);
            change("\"opens\": also ", repair.opens(), lines);
            lines.add("The claim is established only when the whole proof passes.");
        } else if (state != null) {
            lines.add(
                    obligation.action().isEmpty()
                            ? "It does not follow: in the state below, all earlier claims hold, but this"
                                    + " one is false."
                            : "No fact or hint can prove it: in the state below, all invariants hold, and"
                                    + " the step violates it.");
            lines.add(
                    obligation.claim().equals("RefinesAnyRaft")
                            ? "TLC confirms that AnyRaft.tla has no such step. See docs/VARIANTS.md."
                            : "TLC confirms this. If that state is reachable, the claim is false; otherwise,"
                                    + " an invariant is missing.");
            lines.add("");
            lines.addAll(state.lines());
        } else {
            lines.add("Adding other proved facts does not prove it.");
            lines.addAll(FormulaAdvice.withoutCounterexample(finding));
            if (!finding.without().isEmpty()) {
                lines.add("A larger counterexample may exist, or the solver may need a hint.");
            }
            lines.add("Add \"hints\" (terms to instantiate) to its plan entry, or prove a lemma as an"
                    + " earlier claim: see docs/PROVER.md.");
        }
        return lines;
    }

    private static void change(String key, List<String> names, List<String> lines) {
        if (!names.isEmpty()) {
            lines.add("  " + key + String.join(", ", names));
        }
    }
}
