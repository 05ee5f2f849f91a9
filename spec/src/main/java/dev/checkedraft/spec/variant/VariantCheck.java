package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.syntax.SpecTree;
import dev.checkedraft.spec.walk.WalkModel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntConsumer;

/** Searches an edited Raft.tla or RaftMembership.tla for a run that violates its theorems. */
public final class VariantCheck {
    /** The length of a full search. */
    public static final int STEPS = 200_000;

    private static final String MODULE = "UserVariant";

    private VariantCheck() {}

    /** The search, which runs in a class loader of its own. */
    public interface Search {
        /**
         * Takes the walks.
         *
         * @throws IllegalArgumentException if the spec cannot be walked
         */
        VariantVerdict run(PropertiesModule properties, VariantText text, long seed, int steps, IntConsumer progress);
    }

    /**
     * Walks until a safety property is violated, or for this many steps, and half as many more if a lemma fails.
     *
     * @param progress receives the number of steps so far
     * @throws IOException if the spec cannot be read or walked; the message is one line for the user
     */
    public static VariantVerdict run(SpecFiles spec, WalkedSpec walked, long seed, int steps, IntConsumer progress)
            throws IOException {
        Path folder = spec.copy().root();
        try {
            PropertiesModule properties = PropertiesModule.adapt(walked, spec.root(), folder);
            boolean hasLemmas = walked == WalkedSpec.RAFT && properties.isAsWritten() && proofParses(folder);
            // TLC insists on an initial predicate and a next-state relation. The walks take theirs from Spec.
            Files.write(
                    folder.resolve(MODULE + ".tla"),
                    List.of(
                            "---- MODULE " + MODULE + " ----",
                            "EXTENDS " + (hasLemmas ? ShippedNames.PROOF : walked.properties()),
                            "Unused_ == FALSE /\\ UNCHANGED " + properties.nameOf("elected"),
                            "Numbers_ == " + WalkModel.NUMBERS,
                            "===="));
            Search search = (Search) new Evaluator.Loader(VariantCheck.class.getPackageName() + ".search.")
                    .load("VariantSearch", folder, MODULE, "Unused_", "Unused_", properties.constants());
            return search.run(properties, new VariantText(spec, walked), seed, steps, progress);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            Cleanup.delete(folder);
        }
    }

    private static boolean proofParses(Path folder) {
        try {
            SpecTree.read(folder, ShippedNames.PROOF);
            return true;
        } catch (IOException e) {
            // The variant uses a name of the proof, or lacks one that it needs. The report says that it was skipped.
            return false;
        }
    }
}
