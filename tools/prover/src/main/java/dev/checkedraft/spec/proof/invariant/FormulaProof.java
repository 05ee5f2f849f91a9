package dev.checkedraft.spec.proof.invariant;

import dev.checkedraft.spec.invariant.Formula;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.proof.Diagnosis;
import dev.checkedraft.spec.proof.FoundEntry;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Proof;
import dev.checkedraft.spec.proof.ProofVerdict;
import dev.checkedraft.spec.proof.Prover;
import dev.checkedraft.spec.proof.Situation;
import dev.checkedraft.spec.proof.smt.Lists;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.checkerframework.checker.nullness.qual.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Tries to prove a user's formulas. It generates a proof like those in {@code spec/proof}: a module with a theorem, and a
 * plan that builds on the spec's proof. The plan's entries have only a name, so the prover searches for the facts that each
 * needs.
 */
public final class FormulaProof {
    private static final String MODULE = "UserInduction";
    private static final String THEOREM = "UserTheorem";

    /** The prefix of the user's formulas in the generated proof module. */
    private static final String USER = "User!";

    /** The prefix of the generated definition that wraps a bare action {@code A} as {@code [][A]_vars}. */
    private static final String ALWAYS = "UserSteps_";

    /** The prover's resource limit: twice the limit under which the search found each proof. An undefined formula uses it up. */
    private static final int LIMIT = Prover.LIMIT / 8;

    private final Formulas formulas;
    private final Proof proof;

    /** The lines of this attempt's module, kept because a later attempt overwrites the file. */
    private final List<String> module;

    private final Set<String> proved = new LinkedHashSet<>();

    /** For each claim whose plan entry was found, the first obligation that the prover then failed to prove. */
    private final Map<String, Obligation> failed = new HashMap<>();

    private FormulaProof(Formulas formulas, Proof proof, List<String> module) {
        this.formulas = formulas;
        this.module = module;
        this.proof = proof;
    }

    /** The name of the proof of the spec's lemmas, on which a formula's proof builds. */
    private static String base(Formulas formulas) {
        return formulas.spec() + "Facts";
    }

    /**
     * Checks the spec's own proofs, which a formula's proof assumes and an edit of the spec may have broken. Skips the
     * claim that Raft.tla refines AnyRaft.tla.
     *
     * @param retry 0 to check all but the reserved lemmas; otherwise only the lemmas that this retry adds
     * @return one line about an obligation that is not proved; null if all are proved
     */
    public static @Nullable String gapInBase(Formulas formulas, int retry) throws IOException, InterruptedException {
        for (String spec = base(formulas); !spec.isEmpty(); ) {
            Proof proof = Proof.read(formulas.files().root(), spec + "Induction");
            boolean needsRefinement = !proof.base().isEmpty();
            ToIntFunction<String> retryOf = spec.equals(base(formulas)) ? proof::retryOf : claim -> 0;
            List<Obligation> obligations = new ArrayList<>(proof.obligationsOfPlan(
                    claim -> retryOf.applyAsInt(claim) == retry && (needsRefinement || !proof.isRefinement(claim))));
            // Choosing DEFINED selects the well-definedness of all claims, including those of later retries.
            obligations.removeIf(one -> one.claim().equals("DEFINED")
                    && one.qualifiers().stream().anyMatch(claim -> retryOf.applyAsInt(claim) > retry));
            Optional<Obligation> gap = Prover.onAllProcessors().anyUnproved(obligations);
            if (gap.isPresent()) {
                return "the proof of " + spec + " fails at " + gap.get() + "; run `raft prove` for details";
            }
            spec = retry == 0 ? proof.base() : "";
        }
        return null;
    }

    /** The number of retries, each with more lemmas, that may prove what the first attempt does not. */
    public static int retries(Formulas formulas) throws IOException {
        return Proof.retries(formulas.files().root(), base(formulas) + "Induction");
    }

    /**
     * Tries to prove some of the formulas, each of which may use the others.
     *
     * @param retry 0 for the first attempt; otherwise the number of one of the {@link #retries}
     */
    public static FormulaProof of(Formulas formulas, List<String> names, int retry)
            throws IOException, InterruptedException {
        FormulaProof first = attempt(formulas, names, retry);
        // A claim can be derived within a state only from earlier claims, so try again with the proved claims first.
        Set<String> reordered =
                new LinkedHashSet<>(names.stream().filter(first::isProved).toList());
        reordered.addAll(names);
        if (List.copyOf(reordered).equals(names)) {
            return first;
        }
        FormulaProof second = attempt(formulas, List.copyOf(reordered), retry);
        return second.proved.containsAll(first.proved) ? second : first;
    }

    private static FormulaProof attempt(Formulas formulas, List<String> names, int retry)
            throws IOException, InterruptedException {
        List<String> facts = Proof.invariants(formulas.files().root(), base(formulas) + "Induction", retry);
        FormulaProof first = attempt(formulas, names, retry, facts);
        if (retry == 0
                || first.failed.values().stream()
                        .noneMatch(failed -> failed.claim().equals("DEFINED"))) {
            return first;
        }
        // With all facts, the solver can miss that the types and a step lemma make a formula well defined.
        FormulaProof second = attempt(formulas, names, retry, List.of());
        return second.proved.containsAll(first.proved) ? second : first;
    }

    /** @param facts the invariants from which to prove that the formulas are well defined */
    private static FormulaProof attempt(Formulas formulas, List<String> names, int retry, List<String> facts)
            throws IOException, InterruptedException {
        Path folder = formulas.files().root();
        String base = base(formulas) + "Induction";
        List<String> statement = new ArrayList<>(List.of("User == INSTANCE " + Formulas.MODULE));
        List<String> claimed = new ArrayList<>();
        List<Map<String, String>> entries = new ArrayList<>();
        for (String name : names) {
            Formula formula = formulas.formula(name);
            entries.add(Map.of("name", claim(formula)));
            if (claim(formula).startsWith(ALWAYS)) {
                statement.add(claim(formula) + " == " + formula.claim(USER));
            }
            claimed.add((formula.isOfSteps() ? "" : "[]") + claim(formula));
        }
        statement.add(
                "THEOREM " + (formulas.isOfCluster() ? "Spec" : "ProofSpec") + " => " + String.join(" /\\ ", claimed));
        Map<String, Object> plan = new HashMap<>();
        plan.put("inherits", List.of(Map.of("plan", base, "as", "")));
        plan.put("module", MODULE);
        plan.put("retry", retry);
        List<String> module;
        if (formulas.isOfCluster()) {
            // The theorem needs a module without the history variables: only the plan adds them to the steps.
            write(folder, THEOREM, base(formulas), statement);
            module = write(folder, MODULE, Proof.module(folder, base) + ", " + THEOREM, List.of());
            plan.put("init", Proof.init(folder, base));
            plan.put("next", Proof.next(folder, base));
            plan.put("history", Proof.history(folder, base));
        } else {
            statement.add("UserInit == " + Proof.init(folder, base));
            statement.add("UserNext == " + Proof.next(folder, base));
            module = write(folder, MODULE, Proof.module(folder, base), statement);
            plan.put("init", "UserInit");
            plan.put("next", "UserNext");
        }
        plan.put("defined", facts);
        if (names.stream().map(formulas::formula).anyMatch(Formula::isOfSteps)) {
            List<String> after = facts.stream().map(fact -> fact + "'").toList();
            plan.put("definedAfter", Lists.join(after, Proof.stepClaims(folder, base, retry)));
        }
        plan.put("claims", entries);
        Files.write(folder.resolve("proof/" + MODULE + ".json"), new JsonMapper().writeValueAsBytes(plan));
        FormulaProof attempt = new FormulaProof(formulas, Proof.read(folder, MODULE), module);
        attempt.prove();
        return attempt;
    }

    /** Writes a module, and returns its lines. */
    private static List<String> write(Path folder, String name, String extended, List<String> body) throws IOException {
        List<String> lines = new ArrayList<>(List.of("---- MODULE " + name + " ----", "EXTENDS " + extended));
        lines.addAll(body);
        lines.add("====");
        Files.write(folder.resolve(name + ".tla"), lines);
        return lines;
    }

    /** The name of a formula in the module of the proof. */
    private static String claim(Formula formula) {
        return (formula.isOfSteps() && !formula.isTemporal() ? ALWAYS : USER) + formula.name();
    }

    private String claim(String name) {
        return claim(formulas.formula(name));
    }

    /** Runs the prover. A claim is proved if all its obligations are, and so are the claims of this plan that they assume. */
    private void prove() throws InterruptedException {
        List<String> found = proof.claims().stream()
                .filter(claim -> entry(claim).isComplete())
                .toList();
        if (found.isEmpty()) {
            return;
        }
        // Skip the consistency obligations, which belong to the spec's proof. Here, a false formula could make them
        // fail.
        List<Obligation> obligations = proof.obligations(found::contains).stream()
                .filter(obligation -> !obligation.isOfConsistency())
                .toList();
        Prover prover = new Prover(Runtime.getRuntime().availableProcessors(), LIMIT, 0);
        for (ProofVerdict verdict : prover.prove(obligations, seen -> {})) {
            if (!verdict.isProved()) {
                subjects(verdict.obligation()).forEach(claim -> failed.putIfAbsent(claim, verdict.obligation()));
            }
        }
        found.stream().filter(claim -> !failed.containsKey(claim)).forEach(proved::add);
        boolean isLess = true;
        while (isLess) {
            isLess = false;
            for (Obligation obligation : obligations) {
                if (!proved.containsAll(own(obligation.uses()))) {
                    isLess |= proved.removeAll(subjects(obligation));
                }
            }
        }
    }

    /** The claims that depend on an obligation: the claim that it names, or all claims if it names none of this plan. */
    private List<String> subjects(Obligation obligation) {
        List<String> named = own(List.of(obligation.claim()));
        if (named.isEmpty() && obligation.situation() instanceof Situation.AnyState) {
            // The obligation says that a claim is well defined.
            named = own(obligation.qualifiers());
        }
        return named.isEmpty() ? proof.claims() : named;
    }

    /** Filters the facts to the claims of this plan, and removes their primes. */
    private List<String> own(List<String> facts) {
        return facts.stream()
                .map(fact -> fact.replace("'", ""))
                .filter(proof.found()::containsKey)
                .distinct()
                .toList();
    }

    private FoundEntry entry(String claim) {
        FoundEntry entry = proof.found().get(claim);
        if (entry == null) {
            throw new IllegalArgumentException("no proof of " + claim + " was attempted");
        }
        return entry;
    }

    /** The name of a fact in the module that defines it. */
    private static String plain(String fact) {
        return fact.substring(fact.lastIndexOf('!') + 1).replace(ALWAYS, "").replace("'", "");
    }

    /** Whether the formula is proved for every reachable state or step, given the spec's proof. */
    public boolean isProved(String name) {
        return proved.contains(claim(name));
    }

    /** Whether the formula's proof is by induction. If not, the formula follows from other facts in each state. */
    public boolean isInductive(String name) {
        return entry(claim(name)).isInductive();
    }

    /** The facts that the formula's proof uses, other than the formula itself. */
    public List<String> uses(String name) {
        return entry(claim(name)).uses().stream()
                .filter(fact -> !fact.equals(claim(name)))
                .map(FormulaProof::plain)
                .distinct()
                .toList();
    }

    /** Why the prover cannot translate the formula, with the place; null if it can. */
    public @Nullable String unsupported(String name) {
        String why = entry(claim(name)).unsupported();
        return why == null ? null : formulas.located(why);
    }

    /** The user's other formulas that this formula's proof uses, and that are not proved themselves. */
    public List<String> awaits(String name) {
        return own(entry(claim(name)).uses()).stream()
                .filter(other -> !other.equals(claim(name)) && !proved.contains(other))
                .map(FormulaProof::plain)
                .toList();
    }

    /** The first action that is not proved to preserve the formula, followed by the actions that were not tried. */
    public List<String> open(String name) {
        return entry(claim(name)).open();
    }

    /** An obligation of the formula that is not proved, though each action seemed to preserve it; null if there is none. */
    public @Nullable Obligation failed(String name) {
        return failed.get(claim(name));
    }

    /** Searches for a small state in which all facts and formulas hold, and from which a step breaks this formula. */
    public Diagnosis.Finding counterexample(String name) throws IOException {
        Files.write(formulas.files().root().resolve(MODULE + ".tla"), module);
        return proof.diagnosis().counterexample(claim(name), open(name));
    }

    /** For each action that is not shown to preserve the formula, the first obligation that stays open. */
    public List<Obligation> openSteps(String name) {
        return proof.diagnosis().openSteps(claim(name), open(name));
    }

    /** The proved facts that mention only variables of the formula. */
    public List<String> relatedFacts(String name) {
        return proof.diagnosis().relatedFacts(claim(name)).stream()
                .map(FormulaProof::plain)
                .toList();
    }
}
