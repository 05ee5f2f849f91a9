package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.Plan.Claim;
import dev.checkedraft.spec.proof.Plan.Help;
import dev.checkedraft.spec.proof.Plan.Match;
import dev.checkedraft.spec.proof.Plan.Refinement;
import dev.checkedraft.spec.proof.Plan.Sort;
import dev.checkedraft.spec.proof.Situation.Step;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.NormalForm;
import dev.checkedraft.spec.proof.smt.Query;
import dev.checkedraft.spec.proof.smt.Symbols;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.smt.Theory;
import dev.checkedraft.spec.proof.translation.ActionPath;
import dev.checkedraft.spec.proof.translation.Assumption;
import dev.checkedraft.spec.proof.translation.Definedness;
import dev.checkedraft.spec.proof.translation.Environment;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.proof.translation.SpecConstants;
import dev.checkedraft.spec.proof.translation.TranslatedSpec;
import dev.checkedraft.spec.proof.translation.Translation;
import dev.checkedraft.spec.proof.translation.Translator;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;

/**
 * Generates a plan's proof obligations. An invariant must hold initially and after each path through the next-state
 * relation, a step claim must hold for each path, and a consequence must follow from earlier claims in any state. The
 * built-in claims in {@link #BUILT_IN_CLAIMS} check that the translation is sound for this spec.
 */
final class Obligations {
    /** The claim that no formula depends on a value that TLA+ leaves unspecified. */
    private static final String DEFINED = "DEFINED";

    /** The claim that each variable gets a value of its type. */
    private static final String TYPES = "TYPES";

    /** The claim that no step takes a path that the plan lists under {@code impossible}. */
    private static final String IMPOSSIBLE = "IMPOSSIBLE";

    /** The claim that some arm of a CASE applies. */
    private static final String CASE = "CASE";

    /** The built-in claims, which the prover adds to every plan. */
    static final Set<String> BUILT_IN_CLAIMS = Set.of(DEFINED, TYPES, IMPOSSIBLE, CASE, Obligation.CONSISTENT);

    private static final Situation INITIAL_STATE = new Situation.InitialState();
    private static final Situation ANY_STATE = new Situation.AnyState();

    /** What a group of obligations is about, with components as in {@link Obligation}, and the translator for their formulas. */
    private record Target(
            String claim, Situation situation, List<String> qualifiers, List<String> uses, Translator translator) {
        static Target inInitialState(String claim, Translator translator) {
            return new Target(claim, INITIAL_STATE, List.of(), List.of(), translator);
        }

        static Target inAnyState(String claim, Translator translator, List<String> uses) {
            return new Target(claim, ANY_STATE, List.of(), uses, translator);
        }

        static Target inStep(String claim, ActionPath path, Step step, List<String> uses) {
            return new Target(claim, step, path.conditions, uses, path.translator);
        }

        /** A copy with one more qualifier, such as the variable whose type is being checked. */
        Target qualified(String qualifier) {
            return new Target(claim, situation, Lists.join(qualifiers, List.of(qualifier)), uses, translator);
        }
    }

    /** The obligations that are numbered consecutively, by their {@link Obligation#part}. */
    private record Series(String claim, Situation situation) {}

    /**
     * What a plan gives the solver for some goals: terms to instantiate quantifiers with, and a case split. The expressions
     * in {@code hints} and {@code cases} can refer to {@code names}, and to a goal's Skolem constants.
     */
    private record Guidance(List<String> hints, List<String> cases, Map<String, Translation> names) {
        static final Guidance NONE = new Guidance(List.of(), List.of(), Map.of());
    }

    /** The two kinds of a claim's parts, which are proved well-defined separately. */
    private enum ClaimParts {
        OF_ONE_STATE,
        OF_TWO_STATES
    }

    /** The maximum number of conjuncts that {@link #addConjunctsTogether} puts into one obligation. */
    private static final int CONJUNCTS_PER_OBLIGATION = 8;

    /** The plan's own claims, and those that it inherits. */
    private final Claims allClaims;

    private final Plan plan;
    private final PlanExpressions expressions;
    private final TranslatedSpec spec;
    private final Theory theory;
    private final List<ActionPath> paths;
    private final Predicate<String> isChosen;

    /** What every obligation assumes about the constants: the typing conjuncts, and the plan's assumptions. */
    private final List<Assumption> hypotheses;

    /** The plan's claims that {@link #isChosen} selects. */
    private final List<Claim> chosenClaims;

    private final List<Refinement> chosenRefinements;
    /** Whether to generate each obligation's SMT-LIB text, which takes most of the time. */
    private final boolean withText;

    private final List<Obligation> generated = new ArrayList<>();
    /** The number of obligations so far in each series. */
    private final Map<Series, Integer> seriesLengths = new HashMap<>();

    Obligations(
            Claims allClaims,
            PlanExpressions expressions,
            TranslatedSpec spec,
            Theory theory,
            List<ActionPath> paths,
            Predicate<String> isChosen,
            boolean withText) {
        this.allClaims = allClaims;
        this.plan = allClaims.plan();
        this.expressions = expressions;
        this.spec = spec;
        this.theory = theory;
        this.paths = paths;
        this.isChosen = isChosen;
        this.hypotheses = Stream.concat(
                        spec.constants.typings().stream(),
                        plan.assumptions().stream().map(name -> Assumption.named(spec.tree, name)))
                .toList();
        this.chosenClaims =
                plan.claims().stream().filter(one -> isChosen.test(one.name())).toList();
        this.chosenRefinements = plan.refinements().stream()
                .filter(one -> isChosen.test(one.name()))
                .toList();
        this.withText = withText;
    }

    /** All obligations for the selected situations. */
    List<Obligation> all(Predicate<Situation> isSelected) {
        if (isSelected.test(INITIAL_STATE)) {
            addInitialState();
            addAssumptionsAreDefined();
            addSubstitutesAreDefined();
        }
        if (isSelected.test(ANY_STATE)) {
            addConsequences();
            addClaimsAreDefined(ClaimParts.OF_ONE_STATE, spec.state(), plan.defined());
            addClaimsAreDefined(ClaimParts.OF_TWO_STATES, spec.states(), allClaims.definedInStep());
        }
        for (int k = 0; k < paths.size(); k++) {
            ActionPath path = paths.get(k);
            Step step = new Step(path.action(), k);
            try {
                if (isSelected.test(step)) {
                    addAllOfStep(path, step);
                }
            } catch (UntranslatableException e) {
                throw e.in(path.action());
            }
        }
        return generated;
    }

    /**
     * The obligations of the chosen claims and refinements for the selected situations. Unlike {@link #all(Predicate)}, it
     * omits the initial state and the built-in claims.
     */
    List<Obligation> ofClaims(Predicate<Situation> isSelected) {
        if (isSelected.test(ANY_STATE)) {
            addConsequences();
        }
        for (int k = 0; k < paths.size(); k++) {
            ActionPath path = paths.get(k);
            Step step = new Step(path.action(), k);
            if (isSelected.test(step) && isPossible(path)) {
                addClaimsOfStep(path, step);
                for (Refinement refinement : chosenRefinements) {
                    addRefinement(refinement, path, step);
                }
            }
        }
        return generated;
    }

    private boolean isPossible(ActionPath path) {
        return !plan.impossible().contains(path.toString()) && !path.isUndefined();
    }

    private void addAllOfStep(ActionPath path, Step step) {
        if (allClaims.sharesSteps()) {
            allClaims.check(path, spec.tree);
            if (isPossible(path)) {
                addClaimsOfStep(path, step);
            }
            return;
        }
        Target target = Target.inStep(DEFINED, path, step, allClaims.forGuards());
        if (isChosen.test(DEFINED)) {
            addGuardsAreDefined(path, target);
        }
        if (plan.impossible().contains(path.toString())) {
            addIsImpossible(IMPOSSIBLE, path, step);
        } else if (!path.isUndefined()) {
            allClaims.check(path, spec.tree);
            addStepIsConsistent(path, step);
            addTypes(path, Target.inStep(TYPES, path, step, plan.defined()));
            if (isChosen.test(DEFINED)) {
                addRestIsDefined(path, target, allClaims.forEffects());
            }
            addClaimsOfStep(path, step);
            for (Refinement refinement : chosenRefinements) {
                addRefinement(refinement, path, step);
            }
        } else if (isChosen.test(CASE) && !path.isKnownImpossible()) {
            addIsImpossible(CASE, path, step);
        }
    }

    // -------------------------------------------------------------------------------------- claims about one state

    private void addBuiltInClaimsOfInit() {
        for (ActionPath first : spec.initial(plan.init())) {
            Target target = Target.inInitialState(DEFINED, first.translator);
            addGuardsAreDefined(first, target);
            if (first.isUndefined()) {
                addObligation(
                        Target.inInitialState(CASE, first.translator),
                        onlyEquationsOf(List.of()).andThen(query -> first.guardsBefore.forEach(query::add)));
                continue;
            }
            addTypes(first, Target.inInitialState(TYPES, first.translator));
            addRestIsDefined(first, target, List.of());
            addIsConsistent(first, Target.inInitialState(Obligation.CONSISTENT, first.translator));
        }
    }

    private void addInitialState() {
        if (!allClaims.sharesSteps()) {
            addBuiltInClaimsOfInit();
        }
        Translator state = spec.state();
        Term init = definition(state, plan.init(), Moment.BEFORE);
        for (String inherited : allClaims.initial()) {
            Term other = definition(state, inherited, Moment.BEFORE);
            addEachConjunct(Target.inInitialState(inherited, state), other, query -> query.add(init));
        }
        for (Claim claim : chosenClaims) {
            if (claim.sort() != Sort.CONSEQUENCE) {
                Term first = claim.sort() == Sort.STEP
                        ? temporal(claim.name()).initially(state)
                        : formula(state, claim.name(), Moment.BEFORE);
                addEachConjunct(Target.inInitialState(claim.name(), state), first, query -> query.add(init));
            }
        }
        for (Refinement refinement : chosenRefinements) {
            Target target = Target.inInitialState(refinement.name(), state);
            Term other = definition(state, refinement.init(), Moment.BEFORE);
            addEachConjunct(target, other, query -> query.add(init));
            for (Assumption assumption : assumptionsOfInstance()) {
                addEachConjunct(
                        target,
                        assumption.formula(state),
                        query -> assume(query, state, named(refinement.assumptions())));
            }
        }
    }

    /**
     * The hypotheses of the proof that this plan inherits through an INSTANCE, which must be proved here: the ASSUMEs in
     * the inherited plans, and the typing conjuncts. Empty if there is no such instance.
     */
    private List<Assumption> assumptionsOfInstance() {
        String prefix = allClaims.instance();
        if (prefix.isEmpty()) {
            return List.of();
        }
        SubstInNode instance = inheritedInstance();
        List<Assumption> assumptions = new ArrayList<>();
        for (String name : allClaims.assumptions()) {
            assumptions.add(Assumption.named(spec.tree, instance, name.substring(prefix.length())));
        }
        SpecConstants.of(spec.tree, instance.getInstantiatedModule())
                .typings()
                .forEach(typing -> assumptions.add(typing.in(instance)));
        return List.copyOf(assumptions);
    }

    /** The substitutions of the inherited INSTANCE. {@link Claims} has checked that a refinement names its next-state relation. */
    private SubstInNode inheritedInstance() {
        List<SemanticNode> substitutes = allClaims.substitutes(spec.tree);
        for (Refinement refinement : plan.refinements()) {
            if (spec.tree.definition(refinement.next()).getBody() instanceof SubstInNode instance
                    && Stream.of(instance.getSubsts())
                            .<SemanticNode>map(Subst::getExpr)
                            .toList()
                            .equals(substitutes)) {
                return instance;
            }
        }
        throw new IllegalStateException("no refinement of " + allClaims.instance());
    }

    private void addConsequences() {
        Translator state = spec.state();
        for (Claim claim : chosenClaims) {
            if (claim.sort() == Sort.CONSEQUENCE) {
                Help help = claim.helpFor(ANY_STATE.name());
                Target target = Target.inAnyState(claim.name(), state, help.uses());
                addClaim(claim, help, target, Moment.BEFORE, List.of(), Map.of());
            }
        }
    }

    private TemporalFormula temporal(String claim) {
        return TemporalFormula.of(spec.tree.definition(claim).getBody());
    }

    private Term formula(Translator translator, String claim, Moment moment) {
        return allClaims.isStep(claim) ? temporal(claim).always(translator) : definition(translator, claim, moment);
    }

    private Term definition(Translator translator, String name, Moment moment) {
        return translator.formula(spec.tree.definition(name).getBody(), Environment.of(moment));
    }

    // ------------------------------------------------------------------------------------------ claims about steps

    /**
     * Adds the obligations that each new value has its variable's type. The translation assumes that a function
     * variable is defined on its whole argument type. Assigning a function with another domain would contradict that,
     * and make every claim provable.
     */
    private void addTypes(ActionPath path, Target target) {
        Consumer<Query> assumed = assuming(path.translator, path.guardsBefore, target.uses);
        path.typeConditions.forEach((variable, condition) -> {
            List<String> earlier = path.order.subList(0, path.order.indexOf(variable));
            addEachConjunct(target.qualified(variable + "'"), condition, assumed.andThen(onlyEquationsOf(earlier)));
        });
    }

    /**
     * Hides the equations of all primed variables except these. An equation may be contradictory until its
     * {@link #TYPES} obligation is proved.
     */
    private Consumer<Query> onlyEquationsOf(List<String> variables) {
        return query -> spec.variables().keySet().stream()
                .filter(variable -> !variables.contains(variable))
                .forEach(variable -> query.hide(variable + "'"));
    }

    /**
     * Adds the vacuity check for a path: its guards and all facts that its proofs use must not be contradictory, or
     * every claim would be provable for the path.
     */
    private void addStepIsConsistent(ActionPath path, Step step) {
        Set<String> uses = new LinkedHashSet<>();
        for (Claim claim : plan.claims()) {
            if (claim.sort() != Sort.CONSEQUENCE) {
                uses.addAll(allClaims.of(path, claim.helpFor(path.action())).uses());
            }
        }
        addIsConsistent(path, Target.inStep(Obligation.CONSISTENT, path, step, List.copyOf(uses)));
    }

    private void addIsConsistent(ActionPath path, Target target) {
        Consumer<Query> samples = query -> spec.samples(path.translator).forEach(query::hint);
        addObligation(
                target, assuming(path.translator, path.guards, target.uses).andThen(samples));
    }

    /** Adds the obligation that no step takes this path. */
    private void addIsImpossible(String claim, ActionPath path, Step step) {
        addObligation(Target.inStep(claim, path, step, plan.unreachable()), query -> {
            onlyEquationsOf(List.of()).accept(query);
            path.guardsBefore.forEach(query::add);
            assuming(path.translator, List.of(), plan.unreachable()).accept(query);
        });
    }

    private void addClaimsOfStep(ActionPath path, Step step) {
        // Looking for untouched invariants pays off only if most variables are UNCHANGED, including the history
        // variables.
        boolean skipsUntouched = path.isKnown() || !plan.history().isEmpty();
        for (Claim claim : chosenClaims) {
            Help help = allClaims.of(path, claim.helpFor(path.action()));
            boolean isAssumed = skipsUntouched && help.uses().contains(claim.name());
            if (claim.sort() != Sort.CONSEQUENCE && !(isAssumed && isUntouched(claim, path.translator))) {
                Target target = Target.inStep(claim.name(), path, step, help.uses());
                Moment moment = claim.sort() == Sort.STEP ? Moment.BEFORE : Moment.AFTER;
                addClaim(claim, help, target, moment, path.guards, path.names());
            }
        }
    }

    private void addClaim(
            Claim claim, Help help, Target target, Moment moment, List<Term> guards, Map<String, Translation> names) {
        Translator translator = target.translator;
        Term whole = formula(translator, claim.name(), moment);
        for (Map.Entry<String, String> witness : claim.witnesses().entrySet()) {
            whole = NormalForm.witnessed(
                    whole, witness.getKey(), expressions.term(witness.getValue(), translator, names));
        }
        Consumer<Query> assumed = assuming(translator, guards, help.uses()).andThen(query -> {
            help.hides().forEach(query::hide);
            plan.closed().stream().filter(name -> !claim.opens().contains(name)).forEach(query::hide);
        });
        try {
            addGoals(target, NormalForm.goals(whole), assumed, new Guidance(help.hints(), help.cases(), names));
        } catch (UntranslatableException e) {
            throw e.at(Nodes.place(spec.tree.definition(claim.name())));
        }
    }

    /**
     * Whether an invariant translates to the same formula before and after a step, so that the step trivially preserves
     * it.
     */
    private boolean isUntouched(Claim claim, Translator translator) {
        return claim.sort() == Sort.INVARIANT
                && Symbols.canonical(formula(translator, claim.name(), Moment.AFTER))
                        .equals(Symbols.canonical(formula(translator, claim.name(), Moment.BEFORE)));
    }

    /**
     * Adds the obligations that a step refines the other spec, using the action and the witnesses that the plan gives.
     */
    private void addRefinement(Refinement refinement, ActionPath path, Step step) {
        Translator translator = path.translator;
        Match match = refinement.steps().stream()
                .filter(one -> one.action().equals(path.action()))
                .findFirst()
                .orElseThrow(() -> unmatched(refinement, path));
        Map<String, Translation> names = new HashMap<>(path.names());
        match.witnesses()
                .forEach((name, expression) ->
                        names.put(name, expressions.meaning(expression, translator, path.names())));
        Term taken = new StepRefinement(spec.tree, translator, match.is(), names, refinement.next(), path.passed)
                .of(spec.tree.definition(refinement.next()).getBody(), Environment.of(Moment.BEFORE));
        for (String name : match.witnesses().keySet()) {
            if (names.get(name) instanceof Translation.Scalar witness) {
                taken = NormalForm.witnessed(taken, name, witness.term());
            }
        }
        Consumer<Query> assumed = query -> {
            assume(query, translator, named(refinement.assumptions()));
            assuming(translator, path.guards, refinement.uses()).accept(query);
            translator.symbols.recordsAreTheirFields().forEach(query::add);
            plan.closed().forEach(query::hide);
        };
        Target target = Target.inStep(refinement.name(), path, step, refinement.uses());
        addGoals(target, NormalForm.goals(taken), assumed, new Guidance(match.hints(), match.cases(), path.names()));
    }

    private UntranslatableException unmatched(Refinement refinement, ActionPath path) {
        List<String> unused =
                new ArrayList<>(refinement.steps().stream().map(Match::action).toList());
        paths.forEach(one -> unused.remove(one.action()));
        return new UntranslatableException(
                refinement.name() + " has no mapping for " + path.action() + ": in " + allClaims
                        + ", give one of its \"steps\" the \"action\" \"" + path.action() + "\""
                        + (unused.isEmpty() ? "" : "; the spec has no action named " + String.join(" or ", unused)));
    }

    // ------------------------------------------------------------------------------------------------ definedness

    /**
     * Adds the obligations that these parts of the claims are well-defined, assuming {@code uses}.
     *
     * <p>A step claim is assumed here only after its own well-definedness obligations. It is proved in each path's own
     * translation, which may give an undefined expression a different value than this translation does. For state
     * claims, see {@link DefinednessOrder}.
     */
    private void addClaimsAreDefined(ClaimParts parts, Translator translator, List<String> uses) {
        boolean ofSteps = parts == ClaimParts.OF_TWO_STATES;
        Definedness definedness = new Definedness(translator, plan.total());
        DefinednessOrder order = new DefinednessOrder(plan);
        // Keep the quorum operators closed, or the solver would instantiate the cardinality axioms for every triple of
        // sets that they count.
        List<String> counting = plan.closed().stream()
                .filter(name -> spec.tree.knows(name) && Nodes.uses(spec.tree.definition(name), List.of("Cardinality")))
                .toList();
        List<String> ofStates =
                uses.stream().filter(use -> !allClaims.isStep(use)).toList();
        List<String> inherited =
                uses.stream().filter(allClaims::isInheritedForAllSteps).toList();
        List<String> facts =
                Lists.join(ofStates, ofSteps ? Lists.join(inherited, allClaims.reservedFor(paths)) : inherited);
        for (Claim claim : plan.claims()) {
            if (isChosen.test(DEFINED) || isChosen.test(claim.name())) {
                boolean isPrerequisite = !ofSteps && order.isPrerequisite(claim.name());
                List<String> assumed = isPrerequisite ? order.before(claim.name(), facts) : facts;
                // The proof that an operator is total assumes all facts, so a prerequisite must not rely on it.
                Definedness conditions = isPrerequisite ? new Definedness(translator, Set.of()) : definedness;
                Target target = Target.inAnyState(DEFINED, translator, assumed).qualified(claim.name());
                // A step claim's initial condition must be well-defined even in a state that has no successor.
                TemporalFormula formula = temporal(claim.name());
                List<TemporalFormula.Part> conjuncts = ofSteps ? formula.always() : formula.initial();
                List<Term> defined = conjuncts.stream()
                        .map(part -> conditions.ofWhole(part.node(), part.env()))
                        .toList();
                Consumer<Query> hiding = query -> counting.stream()
                        .filter(name -> !claim.opens().contains(name))
                        .forEach(query::hide);
                addConjunctsTogether(
                        target,
                        defined,
                        assuming(translator, List.of(), assumed).andThen(hiding));
            }
            if (claim.sort() == Sort.STEP && uses.contains(claim.name())) {
                facts = Lists.join(facts, List.of(claim.name()));
            }
        }
        definedness.ofTotal().forEach((operator, defined) -> {
            Target target = Target.inAnyState(DEFINED, translator, ofStates).qualified(operator);
            addConjunctsTogether(target, List.of(defined), assuming(translator, List.of(), ofStates));
        });
    }

    /** Adds the obligations that each assumption is well-defined if those before it hold. The typing conjuncts come first. */
    private void addAssumptionsAreDefined() {
        Translator state = spec.state();
        List<Assumption> all = isChosen.test(DEFINED) ? withTypings(allClaims.assumed()) : List.of();
        for (int k = 0; k < all.size(); k++) {
            Target target =
                    Target.inInitialState(DEFINED, state).qualified(all.get(k).name());
            for (Term goal : NormalForm.goals(all.get(k).isDefined(state))) {
                addObligation(target, all.subList(0, k), query -> query.addNegation(goal));
            }
        }
    }

    /**
     * Adds the obligations that the expressions which an inherited INSTANCE substitutes are well-defined in every
     * state, since the inherited claims are about their values.
     */
    private void addSubstitutesAreDefined() {
        Translator state = spec.state();
        Definedness definedness = new Definedness(state, Set.of());
        List<Term> defined = allClaims.substitutes(spec.tree).stream()
                .map(value -> definedness.ofWhole(value, Environment.of(Moment.BEFORE)))
                .toList();
        addConjunctsTogether(Target.inInitialState(DEFINED, state).qualified("INSTANCE"), defined, query -> {});
    }

    /**
     * Adds the obligations that a path's guards on the current state are well-defined. Even an impossible path needs
     * them, because an undefined guard may be why the path seems impossible.
     */
    private void addGuardsAreDefined(ActionPath path, Target target) {
        addConjunctsTogether(
                target,
                List.of(path.guardsAreDefined()),
                assuming(path.translator, List.of(), target.uses).andThen(onlyEquationsOf(List.of())));
    }

    /**
     * Adds the obligations that a path's next-state guards, and then its remaining new values, are well-defined. Each
     * stage assumes only what earlier stages have proved well-defined. Otherwise a guard could exclude the very case in
     * which it is undefined.
     */
    private void addRestIsDefined(ActionPath path, Target target, List<String> factsOfStep) {
        addConjunctsTogether(
                target,
                List.of(path.laterGuardsAreDefined()),
                assuming(path.translator, path.guardsBefore, target.uses));
        addConjunctsTogether(
                target, List.of(path.effectsAreDefined()), assuming(path.translator, path.guards, factsOfStep));
    }

    // -------------------------------------------------------------------------------------------------- assumptions

    private List<Assumption> named(List<String> names) {
        return names.stream().map(name -> Assumption.named(spec.tree, name)).toList();
    }

    private List<Assumption> withTypings(List<String> names) {
        return Lists.join(spec.constants.typings(), named(names));
    }

    private static void assume(Query query, Translator translator, List<Assumption> assumptions) {
        for (Assumption assumption : assumptions) {
            // The key consists of node IDs, since different assumptions and claims can have the same name or text.
            String key = assumption.formulas().stream()
                    .map(SemanticNode::getUid)
                    .toList()
                    .toString();
            query.addAll(
                    translator.prepared.computeIfAbsent(key, _ -> Query.prepared(assumption.formula(translator))),
                    assumption.name().replaceAll("[^ -~]", "?"));
        }
    }

    /**
     * A function that adds these guards and facts to a query. A fact is about the pre-state or, if its name is primed,
     * the post-state.
     */
    private Consumer<Query> assuming(Translator translator, List<Term> guards, List<String> uses) {
        return query -> {
            guards.forEach(guard -> query.addAll(Query.prepared(guard), "the step"));
            for (String use : uses) {
                query.addAll(translator.prepared.computeIfAbsent(use, name -> prepared(translator, name)), use);
            }
        };
    }

    private List<Term> prepared(Translator translator, String use) {
        Moment moment = use.endsWith("'") ? Moment.AFTER : Moment.BEFORE;
        return Query.prepared(formula(translator, Claims.stateOf(use), moment));
    }

    // --------------------------------------------------------------------------------------------------- collecting

    /** Adds an obligation, whose query has the assumptions on constants and what {@code formulas} adds. */
    private void addObligation(Target target, Consumer<Query> formulas) {
        addObligation(target, hypotheses, formulas);
    }

    private void addObligation(Target target, List<Assumption> assumptions, Consumer<Query> formulas) {
        String text = "";
        if (withText) {
            Query query = new Query(target.translator.symbols, theory);
            assume(query, target.translator, assumptions);
            formulas.accept(query);
            text = query.text(spec.kinds);
        }
        Series series = new Series(target.claim, target.situation);
        int part = seriesLengths.getOrDefault(series, 0) + 1;
        seriesLengths.put(series, part);
        generated.add(new Obligation(target.claim, target.situation, target.qualifiers, part, target.uses, text));
    }

    /**
     * Adds an obligation for each conjunct of a formula; none if the formula is trivial.
     *
     * @param assumed adds the assumptions to a query
     */
    private void addEachConjunct(Target target, Term formula, Consumer<Query> assumed) {
        addGoals(target, NormalForm.goals(formula), assumed, Guidance.NONE);
    }

    /**
     * Adds obligations for these formulas, with several conjuncts in each. It is meant for goals so easy that parsing
     * the query costs more than solving it.
     */
    private void addConjunctsTogether(Target target, List<Term> formulas, Consumer<Query> assumed) {
        List<Term> goals = NormalForm.goals(Term.and(formulas));
        for (int from = 0; from < goals.size(); from += CONJUNCTS_PER_OBLIGATION) {
            Term some = Term.and(goals.subList(from, Math.min(from + CONJUNCTS_PER_OBLIGATION, goals.size())));
            addGoals(target, List.of(some), assumed, Guidance.NONE);
        }
    }

    /** Adds an obligation for each goal in each case of the case split, and one for when no case applies. */
    private void addGoals(Target target, List<Term> goals, Consumer<Query> assumed, Guidance guidance) {
        Translator translator = target.translator;
        List<String> cases = guidance.cases;
        for (Term goal : goals) {
            List<Term> earlier = new ArrayList<>();
            for (int k = 0; k <= cases.size(); k++) {
                String thisCase = k < cases.size() ? cases.get(k) : null;
                addObligation(target, query -> {
                    assumed.accept(query);
                    Map<String, Translation> constants = new HashMap<>();
                    query.addNegation(goal)
                            .forEach((name, term) -> constants.put(
                                    name, new Translation.Scalar(term, translator.symbols.kind(term.sort()))));
                    constants.putAll(guidance.names);
                    guidance.hints.forEach(hint -> query.hint(expressions.term(hint, translator, constants)));
                    earlier.forEach(query::add);
                    if (thisCase != null) {
                        Term condition = expressions.term(thisCase, translator, constants);
                        if (!condition.sort().equals(Term.BOOL)) {
                            throw new UntranslatableException(
                                    "the plan's case " + thisCase + ", which is not a Boolean,");
                        }
                        query.add(condition);
                        earlier.add(Term.not(condition));
                    }
                });
            }
        }
    }
}
