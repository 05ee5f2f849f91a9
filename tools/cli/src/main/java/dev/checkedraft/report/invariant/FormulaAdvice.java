package dev.checkedraft.report.invariant;

import dev.checkedraft.spec.evaluation.FailingPart;
import dev.checkedraft.spec.invariant.ProverObstacle;
import dev.checkedraft.spec.proof.Diagnosis;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Situation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Advice for the user on a formula that TLC or the prover cannot handle, or that the prover leaves unproved. */
final class FormulaAdvice {
    private FormulaAdvice() {}

    /** Advice for an expression that the prover cannot translate. */
    static String forProver(ProverObstacle obstacle) {
        return switch (obstacle) {
            case CARDINALITY -> "Cardinality counts only servers. For \"at most one\", write \\A a, b \\in S : a = b.";
            case VOTE_AS_SERVER ->
                "Write currentTerm[votedFor[i]] > 0 as \\A j \\in Server : votedFor[i] = j => currentTerm[j] > 0.";
            case UNION -> "Write x \\in UNION {f[i] : i \\in S} as \\E i \\in S : x \\in f[i].";
            case RECURSION -> "Rewrite it with \\A over the indexes, such as \\A k \\in 1..Len(log[i]).";
            case UNBOUNDED_QUANTIFIER -> "Add a bounding set, as in \\A i \\in Server.";
            case OTHER ->
                "The prover supports the operators that Raft.tla uses, and compares only values of the same type."
                        + " See docs/INVARIANTS.md for the list.";
        };
    }

    /** Advice for an expression that TLC cannot evaluate. TLC gives the cause only in words. */
    static String forTlc(FailingPart failure) {
        String error = String.valueOf(failure.error());
        if (failure.isOfInfiniteSet() || error.contains("unbounded")) {
            return "Quantify over a finite set, such as 0..currentTerm[i] or DOMAIN log[i].";
        } else if (error.contains("nonexistent field") || error.contains("Attempted to select")) {
            return "Test the type first, as in m.type = \"AppendEntries\" => m.leaderCommit >= 0; entries have term and value.";
        } else if (error.contains("domain")
                || error.contains("out of bounds")
                || error.contains("Attempted to access index")) {
            return "Test the index first, as in k \\in DOMAIN log[i] => log[i][k].term > 0.";
        }
        return "Write a formula that is TRUE or FALSE in each state, and compares only values of one type.";
    }

    /** Advice for a failed obligation other than an inductive step, such as definedness or the initial state. */
    static String forObligation(Obligation obligation) {
        if (obligation.claim().equals("DEFINED")) {
            return "The formula may be undefined in some states. Before log[i][k], test k \\in DOMAIN log[i];"
                    + " before a message field, test its type.";
        }
        return obligation.situation() instanceof Situation.InitialState
                ? "Could not prove that it holds in the initial state of every cluster."
                : "Not proved: " + obligation + ".";
    }

    /** The report lines for a failed proof for which no small counterexample to induction was found. */
    static List<String> withoutCounterexample(Diagnosis.Finding finding) {
        if (finding.without().isEmpty()) {
            return List.of("The search for a small counterexample to induction was inconclusive.");
        }
        List<String> lines = new ArrayList<>(List.of("The solver found no counterexample to induction with"));
        finding.without().forEach(size -> lines.add("  " + size));
        return Collections.unmodifiableList(lines);
    }

    /** The advice if neither a run nor a counterexample to induction shows whether the formula is true, or what a proof lacks. */
    static String whatToTry(boolean canMoreRunsHelp, int runs) {
        String search = canMoreRunsHelp ? "--runs " + 10L * Math.max(runs, 1000) : "`raft check hunt`";
        return "It may be false: search further with " + search + ". If it is true, the solver is stuck: try its"
                + " conjuncts as separate formulas, and avoid counting (docs/INVARIANTS.md#neither).";
    }
}
