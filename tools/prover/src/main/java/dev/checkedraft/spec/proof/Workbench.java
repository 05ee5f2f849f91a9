package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.Plan.Claim;
import dev.checkedraft.spec.proof.Plan.Help;
import dev.checkedraft.spec.proof.Plan.Sort;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Theory;
import dev.checkedraft.spec.proof.translation.ActionPath;
import dev.checkedraft.spec.proof.translation.Assumption;
import dev.checkedraft.spec.proof.translation.TranslatedSpec;
import dev.checkedraft.spec.syntax.ParsedModules;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Lets the repair of a proof try other plan entries, without reading the spec again. Nothing that it returns is a verdict: a
 * repaired plan is written to a file, and then checked like any other.
 */
public final class Workbench {
    /** What a plan entry says for one action. The components are those of {@link Help}. */
    public record Settings(List<String> uses, List<String> hides, List<String> hints, List<String> cases) {
        public static final Settings NONE = new Settings(List.of(), List.of(), List.of(), List.of());

        public Settings using(Collection<String> facts) {
            return new Settings(List.copyOf(new LinkedHashSet<>(facts)), hides, hints, cases);
        }

        public Settings hiding(List<String> variables) {
            return new Settings(uses, variables, hints, cases);
        }

        public Settings hinting(Collection<String> terms) {
            return new Settings(uses, hides, List.copyOf(new LinkedHashSet<>(terms)), cases);
        }

        public Settings splitting(List<String> conditions) {
            return new Settings(uses, hides, hints, conditions);
        }
    }

    /** What to add to the plan's keys of the same names, and the facts to remove from those keys. */
    public record Keys(
            List<String> assumptions,
            List<String> defined,
            List<String> unreachable,
            List<String> impossible,
            Set<String> dropped) {}

    /**
     * The solver's answer to a trial.
     *
     * @param result PROVED, OPEN or LIMIT
     */
    public record Answer(ProofVerdict.Result result, long effort) {}

    private final Claims written;
    private final PlanExpressions expressions;
    private final TranslatedSpec spec;
    private final Theory theory;
    private final List<ActionPath> steps;
    private final Trials trials;

    private Workbench(Claims written, PlanExpressions expressions, int servers) {
        this.written = written;
        this.expressions = expressions;
        spec = new TranslatedSpec(
                expressions.tree(), written.plan().kinds(), written.plan().named());
        theory = spec.theory(servers);
        steps = spec.steps(written.relation());
        trials = new Trials(written, expressions, spec);
    }

    /**
     * Reads a plan without its refinements.
     *
     * @param terms the hints and cases that trials may use, besides those of the plan
     * @param servers the number of servers; 0 for any
     */
    public static Workbench open(Path folder, String name, Collection<String> terms, int servers) throws IOException {
        ParsedModules modules = new ParsedModules(folder);
        Claims known = Claims.readWithoutRefinements(folder.resolve("proof"), name, modules);
        Plan plan = known.plan();
        Help parsed = new Help("", "", List.of(), List.of(), List.copyOf(terms), List.of());
        Plan withTerms = plan.with(
                List.of(),
                Lists.join(plan.claims(), List.of(plan.claims().getFirst().helpedBy(List.of(parsed)))));
        return new Workbench(known, PlanExpressions.read(folder, withTerms, modules.tree(plan.root())), servers);
    }

    public SpecTree tree() {
        return spec.tree;
    }

    /** The names of the plan's own claims, in order. */
    public List<String> claims() {
        return written.plan().claims().stream().map(Claim::name).toList();
    }

    /** The type invariants. */
    public List<String> kinds() {
        return written.plan().kinds();
    }

    /** The facts from which the plan proves its built-in claims, without primes. */
    public List<String> builtInUses() {
        Plan plan = written.plan();
        return Stream.of(plan.defined(), plan.definedAfter(), plan.unreachable())
                .flatMap(List::stream)
                .map(Claims::stateOf)
                .distinct()
                .toList();
    }

    /** The claims that a THEOREM of the plan's module states. */
    public List<String> stated() {
        return spec.tree.theorems(written.extended()).stream()
                .<String>flatMap(theorem -> Theorem.of(spec.tree, theorem).claims.keySet().stream())
                .toList();
    }

    public boolean isStep(String claim) {
        return written.isStep(claim);
    }

    private boolean isConsequence(String claim) {
        return entry(claim).sort() == Sort.CONSEQUENCE;
    }

    /** Whether the prover can translate an ASSUME. */
    public boolean canAssume(String assumption) {
        try {
            Assumption.named(spec.tree, assumption).formula(spec.state());
            return true;
        } catch (UntranslatableException _) {
            return false;
        }
    }

    private Claim entry(String name) {
        Claim claim = written.find(name);
        if (claim == null) {
            throw new IllegalArgumentException(name + " is not a claim of " + written);
        }
        return claim;
    }

    /** The {@linkplain Situation#name situations} in which a claim has to be proved. */
    public List<String> situations(String claim) {
        return isConsequence(claim)
                ? List.of("")
                : Lists.join(List.of(new Situation.InitialState().name()), trials.actions());
    }

    /** What the plan says for a claim and an action. */
    public Settings settings(String claim, String action) {
        Help help = entry(claim).helpFor(action);
        return new Settings(help.uses(), help.hides(), help.hints(), help.cases());
    }

    /** The actions for which a claim's entry has settings of their own. */
    public List<String> helpedActions(String claim) {
        return entry(claim).help().stream().map(Help::action).toList();
    }

    /** The facts that the order of the plan lets a claim use for an action, or as a consequence if the action is empty. */
    public List<String> allowed(String claim, String action) {
        List<String> before = trials.factsBefore(
                claim, action.isEmpty() ? Sort.CONSEQUENCE : entry(claim).sort());
        return action.isEmpty() ? before : Lists.join(before, trials.factsOfStep(claim));
    }

    /**
     * The obligations of a claim with these settings.
     *
     * @throws UntranslatableException if the settings use a name that an obligation does not have
     */
    public List<Obligation> obligations(
            String claim, String action, Settings settings, Keys keys, Predicate<Situation> isChosen) {
        Help help = new Help(action, "", settings.uses, settings.hides, settings.hints, settings.cases);
        Claim helped = entry(claim).helpedBy(List.of(help));
        Claims trial = written.with(action.isEmpty() ? helped.as(Sort.CONSEQUENCE) : helped)
                .with(keys);
        Obligations all = new Obligations(trial, expressions, spec, theory, steps, claim::equals, true);
        Predicate<Situation> isSelected =
                isChosen.and(situation -> situation.name().equals(action));
        return action.equals(new Situation.InitialState().name())
                ? all.all(isSelected).stream()
                        .filter(one -> one.claim().equals(claim))
                        .toList()
                : all.ofClaims(isSelected);
    }

    /** The obligations of a built-in claim, such as DEFINED, for an action. */
    public List<Obligation> builtIn(String claim, String action, Keys keys) {
        return new Obligations(written.with(keys), expressions, spec, theory, steps, claim::equals, true)
                .all(situation -> situation.name().equals(action)).stream()
                        .filter(one -> one.claim().equals(claim))
                        .toList();
    }

    /** The obligations that a claim is well-defined. */
    public List<Obligation> definedness(String claim, Keys keys) {
        return new Obligations(written.with(keys), expressions, spec, theory, steps, claim::equals, true)
                .all(situation -> situation.name().isEmpty()).stream()
                        .filter(one ->
                                !one.claim().equals(claim) && one.qualifiers().contains(claim))
                        .toList();
    }

    /** The path of a step, as the plan's key {@code impossible} names it. */
    public String path(Situation.Step step) {
        return steps.get(step.path()).toString();
    }

    /** Tries an obligation once. */
    public static Answer solve(Obligation obligation, int limit) {
        ProofVerdict verdict = new Prover(1, limit, 0).prove(obligation);
        return new Answer(verdict.result(), verdict.effort());
    }

    /** The facts that a proof of an obligation needs; null if the solver finds none. */
    public static @Nullable Set<String> core(Obligation obligation, int limit) {
        return UsedFacts.of(obligation, limit);
    }
}
