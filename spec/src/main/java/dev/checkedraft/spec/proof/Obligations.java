package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.Plan.Claim;
import dev.checkedraft.spec.proof.Plan.Help;
import dev.checkedraft.spec.proof.Plan.Match;
import dev.checkedraft.spec.proof.Plan.Refinement;
import dev.checkedraft.spec.proof.Plan.Sort;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.NormalForm;
import dev.checkedraft.spec.proof.smt.Query;
import dev.checkedraft.spec.proof.smt.Symbols;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.smt.Theory;
import dev.checkedraft.spec.proof.smt.UntranslatableException;
import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.translation.ActionPath;
import dev.checkedraft.spec.proof.translation.Definedness;
import dev.checkedraft.spec.proof.translation.Environment;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.proof.translation.TranslatedSpec;
import dev.checkedraft.spec.proof.translation.Translation;
import dev.checkedraft.spec.proof.translation.Translator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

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

    /**
     * What a group of obligations is about: a claim and a path, with components as in {@link Obligation}, and the
     * translator for their formulas.
     */
    private record Place(
            String claim, String action, List<String> way, int step, List<String> uses, Translator translator) {
        static Place initial(String claim, Translator translator) {
            return new Place(claim, "Init", List.of(), -1, List.of(), translator);
        }

        static Place inState(String claim, Translator translator, List<String> uses) {
            return new Place(claim, "", List.of(), -1, uses, translator);
        }

        static Place of(String claim, ActionPath step, int number, List<String> uses) {
            return new Place(claim, step.action(), step.conditions, number, uses, step.translator);
        }

        /** A copy with one more label in {@code way}, such as the variable whose type is being checked. */
        Place with(String condition) {
            return new Place(claim, action, Lists.join(way, List.of(condition)), step, uses, translator);
        }
    }

    /** The maximum number of conjuncts that {@link #showTogether} puts into one obligation. */
    private static final int CONJUNCTS_PER_OBLIGATION = 8;

    private final Claims known;
    private final Plan plan;
    private final PlanExpressions expressions;
    private final TranslatedSpec spec;
    private final Theory theory;
    private final List<ActionPath> steps;
    private final Predicate<String> chosen;
    /** The plan's claims that {@link #chosen} selects. */
    private final List<Claim> claims;

    private final List<Refinement> refinements;
    /** Whether to generate each obligation's SMT-LIB text, which takes most of the time. */
    private final boolean withText;

    private final List<Obligation> all = new ArrayList<>();
    /** The number of obligations so far for each claim and path. */
    private final Map<List<Object>, Integer> parts = new HashMap<>();

    Obligations(
            Claims known,
            PlanExpressions expressions,
            TranslatedSpec spec,
            Theory theory,
            List<ActionPath> steps,
            Predicate<String> chosen,
            boolean withText) {
        this.known = known;
        this.plan = known.plan();
        this.expressions = expressions;
        this.spec = spec;
        this.theory = theory;
        this.steps = steps;
        this.chosen = chosen;
        this.claims =
                plan.claims().stream().filter(one -> chosen.test(one.name())).toList();
        this.refinements = plan.refinements().stream()
                .filter(one -> chosen.test(one.name()))
                .toList();
        this.withText = withText;
    }

    /**
     * All obligations for the selected actions. "Init" selects those for the initial state, and "" those that involve
     * no step.
     */
    List<Obligation> all(Predicate<String> actions) {
        if (actions.test("Init")) {
            init();
            assumptionsAreDefined();
            substitutesAreDefined();
        }
        if (actions.test("")) {
            consequences();
            defined(false, spec.state(), plan.defined());
            defined(true, spec.states(), known.definedInStep());
        }
        for (int k = 0; k < steps.size(); k++) {
            ActionPath step = steps.get(k);
            try {
                if (actions.test(step.action())) {
                    ofStep(step, k);
                }
            } catch (UntranslatableException e) {
                throw e.in(step.action());
            }
        }
        return all;
    }

    /**
     * The obligations of the chosen claims and refinements for the selected actions. Unlike {@link #all(Predicate)}, it
     * omits the initial state and the built-in claims.
     */
    List<Obligation> ofClaims(Predicate<String> actions) {
        if (actions.test("")) {
            consequences();
        }
        for (int k = 0; k < steps.size(); k++) {
            ActionPath step = steps.get(k);
            if (actions.test(step.action()) && isPossible(step)) {
                step(step, k);
                for (Refinement refinement : refinements) {
                    refined(refinement, step, k);
                }
            }
        }
        return all;
    }

    private boolean isPossible(ActionPath step) {
        return !plan.impossible().contains(step.toString()) && !step.isUndefined();
    }

    private void ofStep(ActionPath step, int number) {
        if (known.sharesSteps()) {
            known.check(step, spec.tree);
            if (isPossible(step)) {
                step(step, number);
            }
            return;
        }
        Place defined = Place.of(DEFINED, step, number, known.forGuards());
        if (chosen.test(DEFINED)) {
            guardsAreDefined(step, defined);
        }
        if (plan.impossible().contains(step.toString())) {
            impossible(IMPOSSIBLE, step, number);
        } else if (!step.isUndefined()) {
            known.check(step, spec.tree);
            consistent(step, number);
            types(step, Place.of(TYPES, step, number, plan.defined()));
            if (chosen.test(DEFINED)) {
                restIsDefined(step, defined, known.forEffects());
            }
            step(step, number);
            for (Refinement refinement : refinements) {
                refined(refinement, step, number);
            }
        } else if (chosen.test(CASE) && !step.isKnownImpossible()) {
            impossible(CASE, step, number);
        }
    }

    // -------------------------------------------------------------------------------------- claims about one state

    private void initIsDefined() {
        for (ActionPath first : spec.initial(plan.init())) {
            Place defined = Place.initial(DEFINED, first.translator);
            guardsAreDefined(first, defined);
            if (first.isUndefined()) {
                add(
                        Place.initial(CASE, first.translator),
                        "false",
                        onlyEquationsOf(List.of()).andThen(query -> first.guardsBefore.forEach(query::add)));
                continue;
            }
            types(first, Place.initial(TYPES, first.translator));
            restIsDefined(first, defined, List.of());
            consistent(first, Place.initial(Obligation.CONSISTENT, first.translator));
        }
    }

    private void init() {
        if (!known.sharesSteps()) {
            initIsDefined();
        }
        Translator state = spec.state();
        Term init = definition(state, plan.init(), Moment.BEFORE);
        for (String inherited : known.initial()) {
            Term other = definition(state, inherited, Moment.BEFORE);
            show(Place.initial(inherited, state), other, query -> query.add(init));
        }
        for (Claim claim : claims) {
            if (claim.sort() != Sort.CONSEQUENCE) {
                Term first = claim.sort() == Sort.STEP
                        ? temporal(claim.name()).initially(state)
                        : formula(state, claim.name(), Moment.BEFORE);
                show(Place.initial(claim.name(), state), first, query -> query.add(init));
            }
        }
        for (Refinement refinement : refinements) {
            Place at = Place.initial(refinement.name(), state);
            Term other = definition(state, refinement.init(), Moment.BEFORE);
            show(at, other, query -> query.add(init));
            for (String assumption : known.assumptions()) {
                show(at, spec.assumption(assumption, state), query -> assume(query, state, refinement.assumptions()));
            }
        }
    }

    private void consequences() {
        Translator state = spec.state();
        for (Claim claim : claims) {
            if (claim.sort() == Sort.CONSEQUENCE) {
                Help help = claim.helpFor("");
                Place at = Place.inState(claim.name(), state, help.uses());
                showClaim(claim, help, at, Moment.BEFORE, List.of(), Map.of());
            }
        }
    }

    private TemporalFormula temporal(String claim) {
        return TemporalFormula.of(spec.tree.definition(claim).getBody());
    }

    private Term formula(Translator translator, String claim, Moment moment) {
        return known.isStep(claim) ? temporal(claim).always(translator) : definition(translator, claim, moment);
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
    private void types(ActionPath step, Place at) {
        Consumer<Query> assumed = assuming(step.translator, step.guardsBefore, at.uses);
        step.typeConditions.forEach((variable, condition) -> {
            List<String> earlier = step.order.subList(0, step.order.indexOf(variable));
            show(at.with(variable + "'"), condition, assumed.andThen(onlyEquationsOf(earlier)));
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
    private void consistent(ActionPath step, int number) {
        Set<String> uses = new LinkedHashSet<>();
        for (Claim claim : plan.claims()) {
            if (claim.sort() != Sort.CONSEQUENCE) {
                uses.addAll(known.of(step, claim.helpFor(step.action())).uses());
            }
        }
        consistent(step, Place.of(Obligation.CONSISTENT, step, number, List.copyOf(uses)));
    }

    private void consistent(ActionPath step, Place at) {
        Consumer<Query> samples = query -> spec.samples(step.translator).forEach(query::hint);
        add(at, "", assuming(step.translator, step.guards, at.uses).andThen(samples));
    }

    /** Adds the obligation that no step takes this path. */
    private void impossible(String claim, ActionPath step, int number) {
        add(Place.of(claim, step, number, plan.unreachable()), "false", query -> {
            onlyEquationsOf(List.of()).accept(query);
            step.guardsBefore.forEach(query::add);
            assuming(step.translator, List.of(), plan.unreachable()).accept(query);
        });
    }

    private void step(ActionPath step, int number) {
        // Looking for untouched invariants pays off only if most variables are UNCHANGED, including the history
        // variables.
        boolean skipsUntouched = step.isKnown() || !plan.history().isEmpty();
        for (Claim claim : claims) {
            Help help = known.of(step, claim.helpFor(step.action()));
            boolean isAssumed = skipsUntouched && help.uses().contains(claim.name());
            if (claim.sort() != Sort.CONSEQUENCE && !(isAssumed && isUntouched(claim, step.translator))) {
                Place at = Place.of(claim.name(), step, number, help.uses());
                Moment moment = claim.sort() == Sort.STEP ? Moment.BEFORE : Moment.AFTER;
                showClaim(claim, help, at, moment, step.guards, step.names());
            }
        }
    }

    private void showClaim(
            Claim claim, Help help, Place at, Moment moment, List<Term> guards, Map<String, Translation> names) {
        Translator translator = at.translator;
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
            show(at, NormalForm.goals(whole), assumed, help.hints(), help.cases(), names);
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
    private void refined(Refinement refinement, ActionPath step, int number) {
        Translator translator = step.translator;
        Match match = refinement.steps().stream()
                .filter(one -> one.action().equals(step.action()))
                .findFirst()
                .orElseThrow(() -> unmatched(refinement, step));
        Map<String, Translation> names = new HashMap<>(step.names());
        match.witnesses()
                .forEach((name, expression) ->
                        names.put(name, expressions.meaning(expression, translator, step.names())));
        Term taken = new StepRefinement(spec.tree, translator, match.is(), names, refinement.next(), step.passed)
                .of(spec.tree.definition(refinement.next()).getBody(), Environment.of(Moment.BEFORE));
        for (String name : match.witnesses().keySet()) {
            if (names.get(name) instanceof Translation.Scalar witness) {
                taken = NormalForm.witnessed(taken, name, witness.term());
            }
        }
        Consumer<Query> assumed = query -> {
            assume(query, translator, refinement.assumptions());
            assuming(translator, step.guards, refinement.uses()).accept(query);
            translator.symbols.recordsAreTheirFields().forEach(query::add);
            plan.closed().forEach(query::hide);
        };
        Place at = Place.of(refinement.name(), step, number, refinement.uses());
        show(at, NormalForm.goals(taken), assumed, match.hints(), match.cases(), step.names());
    }

    private UntranslatableException unmatched(Refinement refinement, ActionPath step) {
        List<String> unused =
                new ArrayList<>(refinement.steps().stream().map(Match::action).toList());
        steps.forEach(one -> unused.remove(one.action()));
        return new UntranslatableException(refinement.name() + " has no mapping for " + step.action() + ": in " + known
                + ", give one of its \"steps\" the \"action\" \"" + step.action() + "\""
                + (unused.isEmpty() ? "" : "; the spec has no action named " + String.join(" or ", unused)));
    }

    // ------------------------------------------------------------------------------------------------ definedness

    /**
     * Adds the obligations that the claims are well-defined, assuming {@code uses}: the parts about one state or, if
     * {@code ofSteps}, the parts about two states.
     *
     * <p>A step claim is assumed here only after its own well-definedness obligations. It is proved in each path's own
     * translation, which may give an undefined expression a different value than this translation does. For state
     * claims, see {@link DefinednessOrder}.
     */
    private void defined(boolean ofSteps, Translator translator, List<String> uses) {
        Definedness definedness = new Definedness(translator, plan.total());
        DefinednessOrder order = new DefinednessOrder(plan);
        // Keep the quorum operators closed, or the solver would instantiate the cardinality axioms for every triple of
        // sets that they count.
        List<String> counting = plan.closed().stream()
                .filter(name -> spec.tree.knows(name) && Nodes.uses(spec.tree.definition(name), List.of("Cardinality")))
                .toList();
        List<String> ofStates = uses.stream().filter(use -> !known.isStep(use)).toList();
        List<String> inherited =
                uses.stream().filter(known::isInheritedForAllSteps).toList();
        List<String> facts =
                Lists.join(ofStates, ofSteps ? Lists.join(inherited, known.reservedFor(steps)) : inherited);
        for (Claim claim : plan.claims()) {
            if (chosen.test(DEFINED) || chosen.test(claim.name())) {
                boolean isPrerequisite = !ofSteps && order.isPrerequisite(claim.name());
                List<String> assumed = isPrerequisite ? order.before(claim.name(), facts) : facts;
                // The proof that an operator is total assumes all facts, so a prerequisite must not rely on it.
                Definedness conditions = isPrerequisite ? new Definedness(translator, Set.of()) : definedness;
                Place at = Place.inState(DEFINED, translator, assumed).with(claim.name());
                // A step claim's initial condition must be well-defined even in a state that has no successor.
                TemporalFormula formula = temporal(claim.name());
                List<TemporalFormula.Part> conjuncts = ofSteps ? formula.always() : formula.initial();
                List<Term> defined = conjuncts.stream()
                        .map(part -> conditions.ofWhole(part.node(), part.env()))
                        .toList();
                Consumer<Query> hiding = query -> counting.stream()
                        .filter(name -> !claim.opens().contains(name))
                        .forEach(query::hide);
                showTogether(
                        at, defined, assuming(translator, List.of(), assumed).andThen(hiding));
            }
            if (claim.sort() == Sort.STEP && uses.contains(claim.name())) {
                facts = Lists.join(facts, List.of(claim.name()));
            }
        }
        definedness.ofTotal().forEach((operator, defined) -> {
            Place at = Place.inState(DEFINED, translator, ofStates).with(operator);
            showTogether(at, List.of(defined), assuming(translator, List.of(), ofStates));
        });
    }

    /** Adds the obligations that each assumption is well-defined if those before it hold. */
    private void assumptionsAreDefined() {
        Translator state = spec.state();
        List<String> names = chosen.test(DEFINED) ? known.assumed() : List.of();
        for (int k = 0; k < names.size(); k++) {
            Place at = Place.initial(DEFINED, state).with(names.get(k));
            for (Term goal : NormalForm.goals(spec.assumptionIsDefined(names.get(k), state))) {
                add(at, goal.toString(), names.subList(0, k), query -> query.addNegation(goal));
            }
        }
    }

    /**
     * Adds the obligations that the expressions which an inherited INSTANCE substitutes are well-defined in every
     * state, since the inherited claims are about their values.
     */
    private void substitutesAreDefined() {
        Translator state = spec.state();
        Definedness definedness = new Definedness(state, Set.of());
        List<Term> defined = known.substitutes(spec.tree).stream()
                .map(value -> definedness.ofWhole(value, Environment.of(Moment.BEFORE)))
                .toList();
        showTogether(Place.initial(DEFINED, state).with("INSTANCE"), defined, query -> {});
    }

    /**
     * Adds the obligations that a path's guards on the current state are well-defined. Even an impossible path needs
     * them, because an undefined guard may be why the path seems impossible.
     */
    private void guardsAreDefined(ActionPath step, Place at) {
        showTogether(
                at,
                List.of(step.guardsAreDefined()),
                assuming(step.translator, List.of(), at.uses).andThen(onlyEquationsOf(List.of())));
    }

    /**
     * Adds the obligations that a path's next-state guards, and then its remaining new values, are well-defined. Each
     * stage assumes only what earlier stages have proved well-defined. Otherwise a guard could exclude the very case in
     * which it is undefined.
     */
    private void restIsDefined(ActionPath step, Place at, List<String> factsOfStep) {
        showTogether(at, List.of(step.laterGuardsAreDefined()), assuming(step.translator, step.guardsBefore, at.uses));
        showTogether(at, List.of(step.effectsAreDefined()), assuming(step.translator, step.guards, factsOfStep));
    }

    // -------------------------------------------------------------------------------------------------- assumptions

    /** Adds the named ASSUMEs to a query. */
    private void assume(Query query, Translator translator, List<String> names) {
        for (String name : names) {
            query.addAll(
                    translator.prepared.computeIfAbsent(name, k -> Query.prepared(spec.assumption(name, translator))),
                    name);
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
    private void add(Place at, String goal, Consumer<Query> formulas) {
        add(at, goal, plan.assumptions(), formulas);
    }

    private void add(Place at, String goal, List<String> assumptions, Consumer<Query> formulas) {
        String text = "";
        if (withText) {
            Query query = new Query(at.translator.symbols, theory);
            assume(query, at.translator, assumptions);
            formulas.accept(query);
            text = query.text(spec.kinds);
        }
        List<Object> step = List.of(at.claim, at.action, at.step);
        int part = parts.getOrDefault(step, 0) + 1;
        parts.put(step, part);
        all.add(new Obligation(at.claim, at.action, at.way, at.step, part, at.uses, goal, text));
    }

    /**
     * Adds an obligation for each conjunct of a formula; none if the formula is trivial.
     *
     * @param assumed adds the assumptions to a query
     */
    private void show(Place at, Term formula, Consumer<Query> assumed) {
        show(at, NormalForm.goals(formula), assumed, List.of(), List.of(), Map.of());
    }

    /**
     * Adds obligations for these formulas, with several conjuncts in each. It is meant for goals so easy that parsing
     * the query costs more than solving it.
     */
    private void showTogether(Place at, List<Term> formulas, Consumer<Query> assumed) {
        List<Term> goals = NormalForm.goals(Term.and(formulas));
        for (int from = 0; from < goals.size(); from += CONJUNCTS_PER_OBLIGATION) {
            Term some = Term.and(goals.subList(from, Math.min(from + CONJUNCTS_PER_OBLIGATION, goals.size())));
            show(at, List.of(some), assumed, List.of(), List.of(), Map.of());
        }
    }

    /**
     * Adds an obligation for each goal in each case of a case split. The expressions in {@code hints} and {@code cases}
     * can refer to {@code names}, and to the goal's Skolem constants.
     */
    private void show(
            Place at,
            List<Term> goals,
            Consumer<Query> assumed,
            List<String> hints,
            List<String> cases,
            Map<String, Translation> names) {
        Translator translator = at.translator;
        for (Term goal : goals) {
            List<Term> earlier = new ArrayList<>();
            for (int k = 0; k <= cases.size(); k++) {
                String thisCase = k < cases.size() ? cases.get(k) : null;
                add(at, withText ? goal.toString() : "", query -> {
                    assumed.accept(query);
                    Map<String, Translation> constants = new HashMap<>();
                    query.addNegation(goal)
                            .forEach((name, term) -> constants.put(
                                    name, new Translation.Scalar(term, translator.symbols.kind(term.sort()))));
                    constants.putAll(names);
                    hints.forEach(hint -> query.hint(expressions.term(hint, translator, constants)));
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
