package dev.checkedraft.cli;

import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.Proof;
import dev.checkedraft.spec.proof.UnsupportedConstructs;
import dev.checkedraft.spec.variant.ShippedNames;
import dev.checkedraft.spec.variant.VariantCheck;
import dev.checkedraft.spec.variant.VariantVerdict;
import dev.checkedraft.spec.variant.WalkedSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Explains what a failed proof of an edited Raft.tla means for its safety.
 *
 * @param isRefuted whether a random walk violates a safety property, or a property that the user added
 */
record FailedVariant(boolean isRefuted, List<String> lines) {
    static final String WITHOUT_REFINEMENT =
            "to prove Raft.tla on its own, delete \"refinements\" from proof/RaftInduction.json and pass --module Raft";

    static final String FIXED_VOTERS =
            "This proof is for fixed voters only. It does not show that the variant refines AnyRaft.tla,"
                    + " on which the proofs of membership changes, of lagging disks and of the Java core build.";

    static final String REFINEMENT = "RefinesAnyRaft";

    /** The steps of a quick counterexample search, used if only part of the proof was run or safety is proved. */
    private static final int FEW_STEPS = 100_000;

    /**
     * Explains the unproved claims, after a counterexample search if one is needed.
     *
     * @param failed the claims that are not proved
     * @param isWhole whether all claims were tried, for all actions
     * @param servers the number of servers that the proof is for; 0 for any
     */
    static FailedVariant of(Proof proof, List<String> failed, boolean isWhole, int servers) {
        Set<String> unneeded = proof.unneededFor(ShippedNames.SAFETY);
        List<String> needed =
                failed.stream().filter(claim -> !unneeded.contains(claim)).toList();
        List<String> others = failed.stream().filter(unneeded::contains).toList();
        boolean isSafe = isWhole
                && needed.isEmpty()
                && proof.base().isEmpty()
                && proof.claims().containsAll(ShippedNames.SAFETY);
        boolean isHarmless = needed.isEmpty()
                && others.stream().allMatch(claim -> claim.equals(REFINEMENT) || ShippedNames.LEMMAS.contains(claim));
        List<String> lines = new ArrayList<>();
        // Skip the search only if the whole proof was run, it proves safety, and only built-in lemmas or the refinement
        // failed.
        if (!isSafe || !isHarmless) {
            FailedVariant walked = walk(proof.folder(), isWhole && !isSafe ? VariantCheck.STEPS : FEW_STEPS);
            if (walked.isRefuted) {
                return walked;
            }
            lines.addAll(isSafe ? List.of() : walked.lines);
        }
        if (!needed.isEmpty()) {
            lines.add("Safety is undecided: its proof depends on " + String.join(", ", needed)
                    + ". A failed lemma is not a safety violation: a safe variant may need other lemmas.");
        }
        if (failed.contains("MessagesOK")) {
            lines.add("  For MessagesOK, " + UnsupportedConstructs.DECLARE_MESSAGE + ".");
        }
        if (!others.isEmpty()) {
            lines.add("Safety does not depend on " + String.join(", ", others) + ".");
        }
        if (others.stream().anyMatch(claim -> !claim.equals(REFINEMENT))) {
            lines.add(
                    "  If the variant gives up such a claim, delete it from its THEOREM and from proof/RaftInduction.json.");
        }
        if (others.contains(REFINEMENT)) {
            lines.add("  If AnyRaft.tla need not allow the variant: " + WITHOUT_REFINEMENT + ".");
        }
        if (isSafe) {
            lines.add("The safety properties are proved" + (servers == 0 ? "" : " for --servers " + servers + " only")
                    + ": " + String.join(", ", ShippedNames.SAFETY) + ".");
        }
        return new FailedVariant(false, lines);
    }

    /** Searches random walks for a counterexample. */
    static FailedVariant walk(Path spec, int steps) {
        System.err.println("raft: searching random walks of Raft.tla for a counterexample");

        ProgressLine line = new ProgressLine();
        try {
            VariantVerdict verdict = VariantCheck.run(
                    SpecFiles.in(spec), WalkedSpec.RAFT, 1, steps, done -> line.show("%,d steps", done));
            return new FailedVariant(verdict.kind() == VariantVerdict.Kind.VIOLATED, verdict.lines());
        } catch (IOException e) {
            // The proof's verdict stands without the walks.
            return new FailedVariant(false, List.of("The counterexample search was skipped: " + e.getMessage()));
        } finally {
            line.clear();
        }
    }
}
