package dev.checkedraft.cli;

import dev.checkedraft.replay.tlc.SpecLoader;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.report.invariant.UnprovedClaims;
import dev.checkedraft.spec.manifest.Folders;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Proof;
import dev.checkedraft.spec.proof.ProofVerdict;
import dev.checkedraft.spec.proof.Prover;
import dev.checkedraft.spec.proof.repair.Cell;
import dev.checkedraft.spec.proof.repair.VariantRepair;
import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.substitute.Edits;
import dev.checkedraft.spec.variant.ShippedNames;
import dev.checkedraft.spec.variant.VariantCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Prepares the proof of an edited Raft.tla for {@code raft prove --spec}. It tries the written plan, and has that repaired if it
 * fails. The user's folder is never changed.
 */
final class VariantProving {
    /** The steps of the search for a counterexample before a repair. Most unsafe variants fail within these. */
    private static final int QUICK_STEPS = 20_000;

    /** The number of open cells that the report names. */
    private static final int MAX_LISTED = 8;

    /** The modules of the proof without its refinement, and those of the optional lemmas, which a repair may rewrite. */
    private static final Set<String> WITHOUT_REFINEMENT =
            Set.of("Raft", "RaftProperties", "ReplicatedLog", ShippedNames.PROOF, "RaftFacts", "RaftFactsInduction");

    private static final Set<String> OF_REFINEMENT = Set.of("AnyRaft", "RaftRefinement");

    /**
     * A proof for the caller to check and report.
     *
     * @param verdicts those of all its obligations, if they are proved already; otherwise null
     * @param outcome what the repair has changed; null if there was none
     */
    record Prepared(
            SpecProving proving, @Nullable List<ProofVerdict> verdicts, VariantRepair.@Nullable Outcome outcome) {}

    private final Path copy;
    private final int servers;
    private final Prover prover;
    private final VariantRepair repair;

    /** Whether the result may be a proof without the refinement of AnyRaft.tla. */
    private final boolean mayOmitRefinement;

    VariantProving(Path spec, int servers, Prover prover, boolean mayOmitRefinement) throws IOException {
        copy = SpecFiles.in(spec).copy().root();
        this.servers = servers;
        this.prover = prover;
        this.mayOmitRefinement = mayOmitRefinement;
        repair = new VariantRepair(copy, servers);
    }

    /**
     * Whether the user has edited a module that a proof without the refinement would leave unchecked.
     *
     * @param isOfAll whether all modules are to be proved, and not only Raft.tla
     */
    static boolean needsRefinement(SpecFiles files, Edits edits, boolean isOfAll) throws IOException {
        SpecFiles builtIn = SpecLoader.builtIn();
        for (Path file : Folders.list(files.root(), path -> path.toString().endsWith(".tla"))) {
            String name = String.valueOf(file.getFileName()).replace(".tla", "");
            boolean isEdited = SpecFiles.isProofModule(name)
                    ? !SourceText.lines(file).equals(SourceText.lines(builtIn.atTop(file)))
                    : Edits.isShipped(name) && edits.hasEditIn(name);
            if (isEdited && (isOfAll ? !WITHOUT_REFINEMENT.contains(name) : OF_REFINEMENT.contains(name))) {
                return true;
            }
        }
        return false;
    }

    /** Translates the proof as it is in the copy now. */
    SpecProving translate() throws IOException {
        return SpecProving.of(copy, SpecProving.RAFT, servers, Proof::obligations);
    }

    /**
     * Returns the proof to check, or else prints the report and returns null: the variant is refuted, or the repair has failed.
     *
     * @param written the result of {@link #translate}
     */
    @Nullable
    Prepared prepare(SpecProving written) throws IOException, InterruptedException {
        ProgressLine line = new ProgressLine();
        AtomicInteger done = new AtomicInteger();
        List<ProofVerdict> all = prover.proveQuickly(
                written.obligations(),
                _ -> line.show(
                        "%,d of %,d obligations",
                        done.incrementAndGet(), written.obligations().size()));
        line.clear();
        List<Obligation> ofRefinement = all.stream()
                .filter(verdict -> !verdict.isProved())
                .map(ProofVerdict::obligation)
                .filter(obligation -> written.proof().isRefinement(obligation.claim()))
                .toList();
        List<ProofVerdict> verdicts = all.stream()
                .filter(verdict ->
                        !written.proof().isRefinement(verdict.obligation().claim()))
                .toList();
        Set<Cell> open = Cell.openIn(verdicts);
        boolean omitsRefinement = mayOmitRefinement
                && (written.leftOut() != null
                        || prover.anyUnproved(ofRefinement).isPresent());
        if (omitsRefinement) {
            repair.removeRefinement();
        }
        if (!open.isEmpty()) {
            return repair(written.proof(), verdicts, open);
        } else if (omitsRefinement) {
            Proof proof = Proof.read(copy, ShippedNames.PROOF, servers);
            return new Prepared(
                    new SpecProving(
                            proof,
                            verdicts.stream().map(ProofVerdict::obligation).toList(),
                            null),
                    verdicts,
                    null);
        }
        return new Prepared(written, ofRefinement.isEmpty() ? all : null, null);
    }

    private @Nullable Prepared repair(Proof written, List<ProofVerdict> verdicts, Set<Cell> open)
            throws IOException, InterruptedException {
        System.out.println("The written proof does not cover this variant. It is open at "
                + open.stream().limit(MAX_LISTED).map(Cell::toString).collect(Collectors.joining(", "))
                + (open.size() > MAX_LISTED ? ", and " + (open.size() - MAX_LISTED) + " more." : "."));
        FailedVariant walked = FailedVariant.walk(copy, QUICK_STEPS);
        if (walked.isRefuted()) {
            System.out.println();
            walked.lines().forEach(System.out::println);
            return null;
        }
        Cell first = open.iterator().next();
        UnprovedClaims.explainOne(written, verdicts, first.claim(), first.action(), System.out::println);
        System.out.println();
        System.err.println("raft: repairing the proof, which takes up to a few minutes");
        Set<String> theorems = written.theoremTexts();
        VariantRepair.Outcome outcome = repair.run(open);
        Cell stuck = outcome.stuck();
        if (stuck == null) {
            SpecProving repaired = translate();
            if (!repaired.proof().theoremTexts().equals(theorems)) {
                System.out.println("The repaired proof is of other theorems, so these are not proved.");
                return null;
            }
            return new Prepared(repaired, null, outcome);
        }
        System.out.println("The repair found no proof of " + stuck + ", which safety depends on.");
        outcome.lines().forEach(change -> System.out.println("  " + change));
        explainStuck(stuck, stuck.equals(first) && outcome.lines().isEmpty());
        System.out.println();
        FailedVariant hunted = FailedVariant.walk(copy, VariantCheck.STEPS);
        hunted.lines().forEach(System.out::println);
        if (!hunted.isRefuted()) {
            System.out.println(
                    "Safety is undecided. If the state above is unreachable, write a lemma that excludes it in "
                            + VariantRepair.LEMMAS + ".tla: see docs/VARIANTS.md.");
        }
        return null;
    }

    /** Shows the counterexample to induction at the cell where the repair has stopped, with the lemmas that it has added. */
    private void explainStuck(Cell stuck, boolean isShown) throws IOException, InterruptedException {
        if (!isShown) {
            Proof partial = Proof.readWithoutRefinements(copy, ShippedNames.PROOF, servers);
            List<ProofVerdict> verdicts =
                    prover.proveQuickly(partial.obligations(_ -> true, stuck.action()::equals), _ -> {});
            UnprovedClaims.explainOne(partial, verdicts, stuck.claim(), stuck.action(), System.out::println);
        }
    }

    /** Writes the spec with its proof to a new folder. */
    void keep(Path target) throws IOException {
        SpecFiles files = SpecFiles.in(copy);
        for (Path folder : files.folders()) {
            Path into = Files.createDirectories(
                    target.resolve(copy.relativize(folder).toString()));
            for (Path file : Folders.list(folder, Files::isRegularFile)) {
                Files.copy(file, into.resolve(folder.relativize(file).toString()));
            }
        }
    }
}
