package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.Plan.Claim;
import dev.checkedraft.spec.proof.Plan.Sort;
import dev.checkedraft.spec.proof.smt.Theory;
import dev.checkedraft.spec.proof.translation.ActionPath;
import dev.checkedraft.spec.proof.translation.TranslatedSpec;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.ParsedModules;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;

/**
 * A spec's proof plan, read and checked against the spec. This is the prover's entry point: it generates the
 * obligations, which {@link Prover} solves.
 */
public final class Proof {
    private final Claims known;
    private final Plan plan;
    private final PlanExpressions expressions;
    private final TranslatedSpec spec;
    private final Theory theory;

    private final Path folder;
    private final Map<String, FoundEntry> found;

    private Proof(Path folder, Claims written, PlanExpressions expressions, int servers) {
        this.folder = folder;
        this.expressions = expressions;
        this.spec = new TranslatedSpec(
                expressions.tree(), written.plan().kinds(), written.plan().named());
        this.theory = spec.theory(servers);
        PlanSearch.Result completed = written.unplanned().isEmpty() || Prover.missing() != null
                ? new PlanSearch.Result(written, Map.of())
                : PlanSearch.complete(new Trials(written, expressions, spec));
        this.known = completed.claims();
        this.found = completed.found();
        this.plan = known.plan();
    }

    /**
     * Reads the spec in a directory, and its plan from the subdirectory {@code proof}.
     *
     * @param name the plan's file name without its extension
     * @throws IOException if a file is missing or invalid; the message says which and why
     */
    public static Proof read(Path folder, String name) throws IOException {
        return read(folder, name, 0);
    }

    /**
     * Reads a proof for a fixed number of servers, for which sets are counted explicitly instead of by axioms.
     *
     * @param servers the number of servers; 0 for any
     */
    public static Proof read(Path folder, String name, int servers) throws IOException {
        ParsedModules modules = new ParsedModules(folder);
        return read(folder, name, servers, Claims.read(folder.resolve("proof"), name, modules), modules);
    }

    /** Reads a proof as if its plan had no refinements. */
    public static Proof readWithoutRefinements(Path folder, String name, int servers) throws IOException {
        ParsedModules modules = new ParsedModules(folder);
        Claims known = Claims.readWithoutRefinements(folder.resolve("proof"), name, modules);
        return read(folder, name, servers, known, modules);
    }

    private static Proof read(Path folder, String name, int servers, Claims known, ParsedModules modules)
            throws IOException {
        Plan plan = known.plan();
        PlanExpressions expressions = PlanExpressions.read(folder, plan, modules.tree(plan.root()));
        for (Claim claim : plan.claims()) {
            String wrong = TemporalFormula.mismatch(expressions.tree().definition(claim.name()), claim.sort());
            if (wrong != null) {
                throw new IOException(known + ": " + claim.name() + " " + wrong);
            }
        }
        String spec = name.replaceFirst("Induction$", "");
        if (Files.exists(folder.resolve(spec + ".tla")) && !expressions.tree().includes(spec)) {
            throw new IOException(
                    known + ": " + plan.root() + " does not extend " + spec + ", so it proves none of its theorems");
        }
        for (String module : plan.modules()) {
            if (!expressions.tree().includes(module)) {
                throw new IOException(
                        known + ": " + plan.root() + " does not extend " + module + ": add it to EXTENDS");
            }
        }
        Assumptions.checkStated(expressions.tree(), plan);
        ProofModules.checkUsedText(expressions, known);
        known.checkInherited(expressions.tree());
        return new Proof(folder, known, expressions, servers);
    }

    /** The module in which a plan's claims are defined. */
    public static String module(Path folder, String name) throws IOException {
        return plan(folder, name).root();
    }

    /** The initial predicate of a plan. */
    public static String init(Path folder, String name) throws IOException {
        return plan(folder, name).init();
    }

    /** The next-state relation of a plan. */
    public static String next(Path folder, String name) throws IOException {
        return plan(folder, name).next();
    }

    /** A plan's default update of the history variables; "" if its next-state relation updates them. */
    public static String history(Path folder, String name) throws IOException {
        return plan(folder, name).history();
    }

    /** The number of a plan's groups of reserved lemmas, each of which allows one more retry. */
    public static int retries(Path folder, String name) throws IOException {
        return plan(folder, name).reserved().size();
    }

    /** The number of the first retry that may use a claim; 0 if it is not reserved. No claim uses one with a higher number. */
    public int retryOf(String claim) {
        int retry = plan.retryOf(claim);
        return retry <= plan.retry() ? 0 : retry; // the plan's other claims may use it
    }

    private static Plan plan(Path folder, String name) throws IOException {
        return Plan.read(folder.resolve("proof").resolve(name + ".json"));
    }

    /** The search result for each plan entry that has no sort, by claim name. */
    public Map<String, FoundEntry> found() {
        return found;
    }

    SpecTree tree() {
        return spec.tree;
    }

    public Path folder() {
        return folder;
    }

    /** Creates a {@link Diagnosis}, which explains why claims of this proof are not proved. */
    public Diagnosis diagnosis() {
        Set<String> unsupported = new LinkedHashSet<>();
        found.forEach((name, entry) -> {
            if (entry.unsupported() != null) {
                unsupported.add(name);
            }
        });
        return new Diagnosis(new Trials(known, expressions, spec), folder, unsupported);
    }

    /** The names of the invariants and consequences that a plan offers to the proofs that build on it. */
    public static List<String> invariants(Path folder, String name) throws IOException {
        return invariants(folder, name, 0);
    }

    /** The same, with the reserved lemmas that a retry may use. */
    public static List<String> invariants(Path folder, String name, int retry) throws IOException {
        return offered(folder, name, false, retry);
    }

    /** The names of the step claims that a plan offers to the proofs that build on it, at first (0) or in a retry. */
    public static List<String> stepClaims(Path folder, String name, int retry) throws IOException {
        return offered(folder, name, true, retry);
    }

    private static List<String> offered(Path folder, String name, boolean ofSteps, int retry) throws IOException {
        Claims known = Claims.read(folder.resolve("proof"), name);
        return known.all().stream()
                .filter(claim -> (claim.sort() == Sort.STEP) == ofSteps && known.offers(claim.name(), retry))
                .map(Claim::name)
                .toList();
    }

    /**
     * Checks that the plan proves what the spec's theorems state. It must have the theorems' claims, unless
     * {@code needsAllClaims} is false, and their initial states and steps, to which it may add only history variables.
     */
    private void checkTheorems(List<ActionPath> steps, boolean needsAllClaims) {
        List<Theorem> theorems = theorems();
        if (theorems.isEmpty()) {
            throw new UntranslatableException(
                    plan.root() + ".tla: no THEOREM to prove: add one, such as Spec => []ElectionSafety");
        }
        for (Theorem theorem : theorems) {
            theorem.claims.forEach((name, ofSteps) -> {
                Claim claim = known.find(name);
                if (claim == null ? needsAllClaims : ((claim.sort() == Sort.STEP) != ofSteps)) {
                    throw theorem.error(known + " has no proof of " + name);
                }
            });
            Assumptions.checkFor(theorem, spec, known.assumed());
            theorem.check(plan.init(), theorem.init, Set.of(), spec.initial(plan.init()));
            Set<String> actions = new LinkedHashSet<>(theorem.next);
            actions.retainAll(plan.actions());
            theorem.check(plan.next(), theorem.next, actions, steps);
        }
    }

    private List<Theorem> theorems() {
        return spec.tree.theorems(known.extended()).stream()
                .map(theorem -> Theorem.of(spec.tree, theorem))
                .toList();
    }

    /**
     * Report lines that say what the proof shows: the initial predicate, the next-state relation, the assumptions that
     * it uses, and the theorems.
     */
    public List<String> statement() {
        List<String> lines = new ArrayList<>();
        for (String name : List.of(plan.init(), plan.next())) {
            lines.add(name + " == " + spec.tree.text(spec.tree.definition(name).getBody()));
        }
        lines.add("assumptions: " + String.join(", ", Assumptions.used(spec, known)));
        List<String> types = Assumptions.implicit(spec, theorems());
        if (!types.isEmpty()) {
            lines.add("assumed types: " + String.join(", ", types));
        }
        if (!base().isEmpty()) {
            lines.add("builds on the proof of " + base());
        }
        for (Theorem theorem : theorems()) {
            lines.add(theorem.place + ": " + String.join(", ", theorem.claims.keySet()));
        }
        return lines;
    }

    /** The name of the spec whose proof this proof builds on; "" if there is none. */
    public String base() {
        return base(plan);
    }

    /** Like {@link #base()}, but reads only the plan and does not parse the spec. */
    public static String base(Path folder, String name) throws IOException {
        return base(plan(folder, name));
    }

    private static String base(Plan plan) {
        return plan.inherits().stream()
                .map(base -> base.plan().replaceFirst("Induction$", ""))
                .findFirst()
                .orElse("");
    }

    /** Whether the plan claims that the spec refines another. */
    public boolean hasRefinement() {
        return !plan.refinements().isEmpty();
    }

    /** Whether a name is that of the plan's refinement, and of no other claim. */
    public boolean isRefinement(String claim) {
        return known.find(claim) == null
                && plan.refinements().stream()
                        .anyMatch(refinement -> refinement.name().equals(claim));
    }

    /** The texts of the theorems, and of all definitions that they depend on. Two proofs with the same texts prove the same. */
    public Set<String> theoremTexts() {
        Set<String> texts = new HashSet<>();
        Set<Integer> seen = new HashSet<>();
        List<SemanticNode> theorems = List.copyOf(spec.tree.theorems(known.extended()));
        theorems.forEach(theorem -> texts.add(spec.tree.parsedText(theorem)));
        Deque<SemanticNode> open = new ArrayDeque<>(theorems);
        while (!open.isEmpty()) {
            SemanticNode node = open.remove();
            OpDefNode definition = Nodes.mentioned(node);
            if (definition != null && !SpecTree.isStandard(definition) && seen.add(definition.getUid())) {
                texts.add(spec.tree.parsedText(definition.getSource()));
                open.add(definition.getBody());
            }
            open.addAll(Nodes.children(node));
        }
        return texts;
    }

    /** The names of the claims, in the order of the plan. */
    public List<String> claims() {
        return plan.claims().stream().map(Claim::name).toList();
    }

    /** The plan's claims and refinements that may fail without affecting the proofs of these claims. */
    public Set<String> unneededFor(List<String> goals) {
        Set<String> unneeded = new LinkedHashSet<>(claims());
        if (plan.inherits().isEmpty()) {
            plan.refinements().forEach(refinement -> unneeded.add(refinement.name()));
        }
        // Every proof relies on the type invariants, and on the facts that show that the steps are well-defined.
        Deque<String> needed = new ArrayDeque<>(goals);
        List.of(plan.kinds(), plan.unreachable(), plan.defined(), plan.definedAfter())
                .forEach(needed::addAll);
        while (!needed.isEmpty()) {
            Claim claim = known.find(Claims.stateOf(needed.remove()));
            if (claim != null && unneeded.remove(claim.name())) {
                needed.addAll(claim.allUses());
            }
        }
        unneeded.removeAll(Obligations.BUILT_IN_CLAIMS);
        return unneeded;
    }

    /** All obligations, in a deterministic order. */
    public List<Obligation> obligations() {
        return obligations(claim -> true);
    }

    /** The obligations of the chosen claims. */
    public List<Obligation> obligations(Predicate<String> chosen) {
        return obligations(chosen, action -> true);
    }

    /**
     * The obligations of the chosen claims and actions.
     *
     * @param actions selects situations by their {@linkplain Situation#name names}
     */
    public List<Obligation> obligations(Predicate<String> chosen, Predicate<String> actions) {
        return obligations(chosen, actions, true);
    }

    /**
     * The obligations of the chosen claims, for a proof that builds on them. Unlike {@link #obligations(Predicate)}, it
     * accepts a plan that lacks some of the theorems' claims.
     */
    public List<Obligation> obligationsOfPlan(Predicate<String> chosen) {
        List<ActionPath> steps = spec.steps(known.relation());
        checkTheorems(steps, false);
        return new Obligations(known, expressions, spec, theory, steps, chosen, true).all(situation -> true);
    }

    /** Lists the obligations of the chosen claims and actions without their SMT-LIB text, which is much faster. */
    public List<Obligation> listed(Predicate<String> chosen, Predicate<String> actions) {
        return obligations(chosen, actions, false);
    }

    private List<Obligation> obligations(Predicate<String> chosen, Predicate<String> actions, boolean withText) {
        // Translate the steps first, so that an error in a definition that a claim also uses is reported with its
        // action.
        List<ActionPath> steps = spec.steps(known.relation());
        checkTheorems(steps, true);
        return new Obligations(known, expressions, spec, theory, steps, chosen, withText)
                .all(situation -> actions.test(situation.name()));
    }
}
