package dev.checkedraft.spec.proof.repair;

import static dev.checkedraft.spec.proof.repair.ProofFolder.FACTS_PROOF;
import static dev.checkedraft.spec.proof.repair.ProofFolder.PROOF;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.Definition;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Proof;
import dev.checkedraft.spec.proof.ProofVerdict;
import dev.checkedraft.spec.proof.Prover;
import dev.checkedraft.spec.proof.Situation;
import dev.checkedraft.spec.proof.Workbench;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.variant.ShippedNames;
import dev.checkedraft.spec.variant.VariantCheck;
import dev.checkedraft.spec.variant.WalkedSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Repairs the proof of an edited Raft.tla, in a copy of the spec folder.
 *
 * <ol>
 *   <li>It renames what the variant defines too, and adapts the proof's definitions ({@link Adaptation}).
 *   <li>It proposes lemmas ({@link LemmaPool}), and lets random walks discard the false ones, also among the proof's own.
 *   <li>It searches for the plan ({@link PlanRepair}).
 * </ol>
 */
public final class VariantRepair {
    /** The module in which a user states further lemmas. */
    public static final String LEMMAS = "Lemmas";

    private static final int WALK_STEPS = 10_000;

    /**
     * What a repair has come to.
     *
     * @param stuck the cell that safety needs, and that no plan was found for; null if there is none
     * @param unproved the theorems' claims that are not proved, each with the reason. They stay in the plan
     * @param lines the changes of the proof, for the report
     */
    public record Outcome(@Nullable Cell stuck, Map<String, String> unproved, List<String> lines) {}

    private final ProofFolder folder;
    private final int servers;
    private final List<String> lines = new ArrayList<>();

    /**
     * Prepares a repair. The proof can be read from the folder afterward, even if the variant uses some of its names.
     *
     * @param copy a temporary copy of the spec, with all modules at the top. Its proof of Raft.tla is overwritten
     * @param servers the number of servers; 0 for any
     */
    public VariantRepair(Path copy, int servers) throws IOException {
        folder = new ProofFolder(copy);
        this.servers = servers;
        folder.renamed.forEach((name, other) -> lines.add("renamed in the proof: " + name + " to " + other));
    }

    /** Removes the claim that the variant refines AnyRaft.tla from the plan. */
    public void removeRefinement() throws IOException {
        PlanFile plan = folder.plan(PROOF);
        plan.removeRefinements();
        folder.write(PROOF, plan);
    }

    /**
     * Searches for a proof, and writes it to the folder. If it is stuck, it writes the proof as far as it has got. The plan keeps
     * its refinement only if no definition has changed, and no lemma was dropped.
     *
     * @param open the cells that the written plan does not prove
     */
    public Outcome run(Set<Cell> open) throws IOException, InterruptedException {
        return run(open, true);
    }

    private Outcome run(Set<Cell> open, boolean mayAdapt) throws IOException, InterruptedException {
        SpecTree tree = folder.tree(PROOF);
        SpecTree shipped = folder.shippedTree(PROOF);
        List<Branch> branches = Branch.of(tree);
        // A theorem in the proof's module may use its definitions, which then have to stay.
        boolean isAdapted = mayAdapt && Definition.statementsIn(tree, PROOF).isEmpty() && adapt(tree, branches);
        Set<Cell> cells = isAdapted ? folder.openCells(PROOF, servers) : open;
        PlanFile written = folder.plan(PROOF);
        LemmaPool pool = new LemmaPool(folder, tree, branches, shipped);
        List<String> violated = discardFalse(pool, written);
        PlanFile searched = pool.addTo(written);
        if (isAdapted) {
            searched.removeRefinements();
        }
        pool.write(pool.lemmas().keySet());
        folder.write(PROOF, searched);
        CellSearch.Context context = context(PROOF, tree, searched, pool.lemmas());
        Workbench bench = context.bench();
        List<String> goals = Lists.join(ShippedNames.SAFETY, bench.kinds()).stream()
                .filter(bench.claims()::contains)
                .toList();
        PlanRepair repair = new PlanRepair(context, goals, bench.stated(), cells, newAssumptions(bench, shipped));
        violated.forEach(claim -> repair.drop(claim, "a random walk violates it"));
        Cell stuck = goals.stream()
                .filter(violated::contains)
                .map(claim -> new Cell(claim, ""))
                .findFirst()
                .orElse(null);
        stuck = stuck == null ? repair.run() : stuck;
        if (stuck == null) {
            write(repair, pool, searched, bench);
            stuck = excludeDeadBranches(repair) ? repair.run() : null;
        }
        if (stuck == null) {
            repair.trimAssumptions();
        }
        write(repair, pool, searched, bench);
        return outcome(stuck, repair, pool, bench);
    }

    private CellSearch.Context context(String name, SpecTree tree, PlanFile plan, Map<String, Lemma> lemmas)
            throws IOException {
        ActionHints hints = new ActionHints(Branch.of(tree), Subject.of(tree), folder::rename);
        Workbench bench = Workbench.open(folder.root, name, hints.all(plan.expressions()), servers);
        return new CellSearch.Context(bench, new Solving(), new FactRanking(bench, lemmas), hints, lemmas);
    }

    /** Adapts the proof's definitions. Returns whether that has changed any. */
    private boolean adapt(SpecTree tree, List<Branch> branches) throws IOException {
        Map<Definition, String> adapted = new Adaptation(tree, branches, folder::rename)
                .adapted(Set.copyOf(folder.plan(PROOF).claimNames()));
        if (adapted.isEmpty()) {
            return false;
        }
        ProofText before = folder.text(PROOF);
        ProofText text = before;
        for (Map.Entry<Definition, String> definition : adapted.entrySet()) {
            text = text.replacing(definition.getKey(), definition.getValue());
        }
        folder.write(PROOF, text);
        if (!folder.parses(PROOF)) {
            folder.write(PROOF, before);
            return false;
        }
        adapted.values().forEach(line -> lines.add("adapted: " + line));
        return true;
    }

    /** Removes the lemmas that a random walk violates from the pool, and returns the plan's claims that one violates. */
    private List<String> discardFalse(LemmaPool pool, PlanFile plan) throws IOException {
        Set<String> violated = VariantCheck.violatedLemmas(
                SpecFiles.in(folder.root),
                Lists.join(plan.stateClaims(), List.copyOf(pool.lemmas().keySet())),
                WALK_STEPS);
        pool.lemmas().forEach((name, lemma) -> {
            if (lemma.origin() == Lemma.Origin.USER && violated.contains(name)) {
                lines.add("not used: " + name + ", because it is false or undefined in a state of a random walk");
            }
        });
        pool.remove(violated);
        return plan.stateClaims().stream().filter(violated::contains).toList();
    }

    /** The ASSUMEs that the variant has added, and that the prover can translate. */
    private static List<String> newAssumptions(Workbench bench, SpecTree shipped) {
        return bench.tree().of(WalkedSpec.RAFT.properties()).assumptions().stream()
                .filter(assumption -> !shipped.assumptions().contains(assumption) && bench.canAssume(assumption))
                .toList();
    }

    /** Writes the repaired proof. A theorem's claim stays in the plan even if it is not proved. */
    private void write(PlanRepair repair, LemmaPool pool, PlanFile searched, Workbench bench) throws IOException {
        Set<String> kept = new LinkedHashSet<>(repair.kept());
        kept.addAll(Lists.join(bench.stated(), bench.kinds()));
        PlanFile result = repair.applyTo(searched, kept);
        if (!Lists.join(List.copyOf(repair.kept()), List.copyOf(pool.lemmas().keySet()))
                .containsAll(bench.claims())) {
            result.removeRefinements();
        }
        pool.write(kept);
        folder.write(PROOF, result);
    }

    /**
     * Excludes the paths that the lemmas show to be never taken, since the prover accepts no vacuous proof. An action without any
     * other path stays an error. Returns whether there were any.
     */
    private boolean excludeDeadBranches(PlanRepair repair) throws IOException, InterruptedException {
        List<Obligation> checks =
                Proof.readWithoutRefinements(folder.root, PROOF, servers).obligationsOfPlan(_ -> false).stream()
                        .filter(Obligation::isOfConsistency)
                        .toList();
        List<ProofVerdict> verdicts = Prover.onAllProcessors().prove(checks, _ -> {});
        Set<String> live = verdicts.stream()
                .filter(ProofVerdict::isProved)
                .map(verdict -> verdict.obligation().action())
                .collect(Collectors.toSet());
        List<Situation.Step> dead = verdicts.stream()
                .filter(verdict -> !verdict.isProved()
                        && live.contains(verdict.obligation().action()))
                .flatMap(verdict -> verdict.obligation().situation() instanceof Situation.Step step
                        ? Stream.of(step)
                        : Stream.empty())
                .toList();
        dead.forEach(repair::exclude);
        return !dead.isEmpty();
    }

    private Outcome outcome(@Nullable Cell stuck, PlanRepair repair, LemmaPool pool, Workbench bench) {
        Set<String> kept = repair.kept();
        Map<String, String> unproved = new LinkedHashMap<>();
        for (String claim : bench.claims()) {
            Lemma lemma = pool.lemmas().get(claim);
            String reason = repair.dropped().getOrDefault(claim, "no proof needs it");
            if (kept.contains(claim)) {
                Stream.ofNullable(lemma).forEach(added -> lines.add("added: " + claim + " == " + added.formula()));
            } else if (lemma == null
                    && Lists.join(bench.stated(), bench.kinds()).contains(claim)) {
                unproved.put(claim, reason);
            } else if (lemma == null && (stuck == null || repair.dropped().containsKey(claim))) {
                lines.add("dropped, because " + reason + ": " + claim + " == "
                        + Definition.of(bench.tree(), claim).text(bench.tree()));
            } else if (lemma != null && lemma.origin() == Lemma.Origin.USER) {
                lines.add("not used: " + claim + ", because " + reason);
            }
        }
        repair.keys().impossible().forEach(path -> lines.add("never taken: " + path));
        return new Outcome(stuck, unproved, List.copyOf(lines));
    }

    /**
     * Repairs the proof, and that of the optional lemmas, on which the proofs of a user's formulas build. It drops the refinement,
     * and every lemma that is no longer proved. Returns the cell at which the repair is stuck; null if there is none.
     *
     * @param mayAdapt whether the proof's definitions may change. They must not if a formula uses one
     */
    public @Nullable Cell runForFormulas(boolean mayAdapt) throws IOException, InterruptedException {
        removeRefinement();
        Set<Cell> open = folder.openCells(PROOF, servers);
        Outcome outcome = open.isEmpty() ? new Outcome(null, Map.of(), List.of()) : run(open, mayAdapt);
        if (outcome.stuck() == null) {
            keepProvedFacts(Set.<String>copyOf(outcome.unproved().keySet()));
        }
        return outcome.stuck();
    }

    /** @param unproved the theorems' claims that the proof of Raft.tla does not prove */
    private void keepProvedFacts(Set<String> unproved) throws IOException, InterruptedException {
        PlanFile base = folder.plan(PROOF);
        base.removeRefinements();
        base.retain(base.claimNames().stream()
                .filter(claim -> !unproved.contains(claim))
                .collect(Collectors.toSet()));
        folder.write(PROOF, base);
        folder.write(FACTS_PROOF, folder.text(FACTS_PROOF).renamed(Map.of("RaftRefinement", PROOF)));
        PlanFile facts = folder.plan(FACTS_PROOF);
        facts.forgetAllBut(Set.copyOf(Lists.join(base.claimNames(), facts.claimNames())));
        folder.write(FACTS_PROOF, facts);
        Set<Cell> open = folder.openCells(FACTS_PROOF, servers);
        if (!open.isEmpty()) {
            CellSearch.Context context = context(FACTS_PROOF, folder.tree(PROOF), facts, Map.of());
            PlanRepair repair = new PlanRepair(context, List.of(), facts.claimNames(), open, List.of());
            repair.run();
            folder.write(FACTS_PROOF, repair.applyTo(facts, repair.kept()));
        }
    }
}
