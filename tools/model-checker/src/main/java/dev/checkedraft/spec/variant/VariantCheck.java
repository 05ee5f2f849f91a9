package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.substitute.Edits;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.substitute.Substitutes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.walk.WalkModel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;

/** Searches an edited Raft.tla or RaftMembership.tla for a run that violates its theorems. */
public final class VariantCheck {
    /** The default number of steps for {@code check hunt}. */
    public static final int STEPS = 200_000;

    /** The name of the exhaustive search for {@code raft check}. */
    public static final String BOUNDED = "bounded";

    /** An optional predicate in the spec, with which {@link #bounded} limits variables that would grow forever. */
    public static final String CONSTRAINT = "StateConstraint";

    private static final String MODULE = "UserVariant";

    private VariantCheck() {}

    /** The interface to the package {@code search}. Each spec gets its own class loader, since TLC keeps global state. */
    public interface Search {
        /**
         * Takes the random walks of {@code check hunt}.
         *
         * @throws IllegalArgumentException if the spec cannot be walked
         */
        VariantVerdict run(PropertiesModule properties, VariantText text, long seed, int steps, IntConsumer progress);

        VariantVerdict bounded(PropertiesModule properties, VariantText text, Duration limit, IntConsumer progress)
                throws IOException, InterruptedException;

        VariantReplay replay(PropertiesModule properties, VariantText text);

        Set<String> violatedLemmas(PropertiesModule properties, VariantText text, List<String> lemmas, int steps);
    }

    /**
     * Walks until a safety property is violated, or for {@code steps} steps. The limit is 1.5 times that if a lemma
     * fails, and three times that if a restart loses persistent state.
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
            Search search = load(folder, hasLemmas ? ShippedNames.PROOF : walked.properties(), properties);
            VariantText text = VariantText.of(spec, walked, walked == WalkedSpec.RAFT);
            return account(search.run(properties, text, seed, steps, progress), walked, text.listed(), folder);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            Cleanup.delete(folder);
        }
    }

    /**
     * The lemmas of the proof's module that are false, or have no value, in a state of some random walk of Raft.tla.
     *
     * @param lemmas the names of state predicates
     * @throws IOException as for {@link #run}
     */
    public static Set<String> violatedLemmas(SpecFiles spec, List<String> lemmas, int steps) throws IOException {
        Path folder = spec.copy().root();
        try {
            PropertiesModule properties = PropertiesModule.adapt(WalkedSpec.RAFT, spec.root(), folder);
            return load(folder, ShippedNames.PROOF, properties)
                    .violatedLemmas(properties, VariantText.of(spec, WalkedSpec.RAFT, false), lemmas, steps);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            Cleanup.delete(folder);
        }
    }

    /**
     * Searches all runs of Raft.tla within small bounds. The proof's lemmas are left out, since they read {@code messages}.
     *
     * @param limit the time after which the result is undecided
     * @param progress receives the number of states so far
     * @throws IOException as for {@link #run}
     */
    public static VariantVerdict bounded(SpecFiles spec, Duration limit, IntConsumer progress)
            throws IOException, InterruptedException {
        Path folder = spec.copy().root();
        try {
            PropertiesModule properties = PropertiesModule.adapt(WalkedSpec.RAFT, spec.root(), folder);
            Search search = load(folder, WalkedSpec.RAFT.properties(), properties);
            VariantText text = VariantText.of(spec, WalkedSpec.RAFT, false);
            List<String> used = new ArrayList<>(text.listed());
            used.add(CONSTRAINT);
            return account(search.bounded(properties, text, limit, progress), WalkedSpec.RAFT, used, folder);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            Cleanup.delete(folder);
        }
    }

    /**
     * Loads Raft.tla and its theorems, to validate traces against them.
     *
     * @throws IOException if the spec cannot be read; the message is one line for the user
     */
    public static VariantReplay replay(Substitutes spec) throws IOException {
        // This folder is not deleted here, because the explanation of a rejected event quotes its files.
        Path original = Cleanup.temporaryDirectory("variant");
        spec.spec().write(WalkedSpec.RAFT.properties(), original);
        Path folder = SpecFiles.in(original).copy().root();
        try {
            PropertiesModule properties = PropertiesModule.adapt(WalkedSpec.RAFT, original, folder);
            return load(folder, WalkedSpec.RAFT.properties(), properties)
                    .replay(properties, VariantText.ofModules(spec, WalkedSpec.RAFT));
        } catch (IllegalArgumentException e) {
            throw new NotEvaluated(String.valueOf(e.getMessage()), e);
        } finally {
            Cleanup.delete(folder);
        }
    }

    /**
     * Applies the rule of {@link Edits} to a search that has found nothing.
     *
     * @param used the definitions that the search uses besides those of the theorems
     * @param folder the searched copy of the spec, whose properties parse even if the user's do not
     */
    private static VariantVerdict account(
            VariantVerdict verdict, WalkedSpec walked, Collection<String> used, Path folder) {
        if (verdict.kind() != VariantVerdict.Kind.NO_VIOLATION) {
            return verdict;
        }
        Edits edits = Substitutes.of(SpecFiles.in(folder)).edits();
        List<String> roots = new ArrayList<>(walked.roots());
        used.forEach(name -> roots.add(walked.properties() + "!" + name));
        return edits.replaced(roots)
                .map(verdict::withDoubt)
                .or(() -> edits.unused(roots).map(line -> verdict.withLine("  " + line)))
                .orElse(verdict);
    }

    private static Search load(Path folder, String module, PropertiesModule properties) throws IOException {
        return (Search) load("VariantSearch", folder, module, properties);
    }

    /** Creates an instance of a class of the package {@code search}, with a module loaded into its own copy of TLC. */
    static Object load(String type, Path folder, String module, PropertiesModule properties) throws IOException {
        // TLC insists on an initial predicate and a next-state relation. The search takes its own from Spec.
        SpecFiles.writeModule(
                folder,
                MODULE,
                "EXTENDS " + module + "\nUnused_ == FALSE /\\ UNCHANGED <<" + String.join(", ", properties.variables())
                        + ">>\nNumbers_ == " + WalkModel.NUMBERS + "\n");
        String search = VariantCheck.class.getPackageName() + ".search.";
        try {
            return new Evaluator.Loader(search)
                    .load(search + type, folder, MODULE, "Unused_", "Unused_", properties.constants());
        } catch (IOException e) {
            // TLC says only that parsing failed. Parse the module again, to throw SANY's error instead.
            SpecTree.readDespiteWarnings(folder, folder.resolve(MODULE + ".tla"));
            throw e;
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
