package dev.checkedraft.spec.proof;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.checkedraft.spec.manifest.JsonFile;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.translation.ActionPath;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A proof plan, as read from a JSON file: what to prove about a spec, in which order, and with which hints for the
 * solver. A wrong plan cannot make a false claim pass, since a plan only selects the proved claims that each proof may
 * use.
 *
 * @param inherits the base plan whose claims this plan inherits; at most one
 * @param module the module that defines the claims
 * @param init the operator for the initial states
 * @param next the operator for the next-state relation
 * @param history the default update of the history variables, see {@link ActionPath.Relation}; "" if {@code next}
 *     updates them
 * @param actions the operators whose disjuncts give the actions their names
 * @param assumptions the ASSUMEs that every obligation uses
 * @param kinds the type invariants, from which the variables' types are read
 * @param named the operators that get their own SMT symbols instead of being inlined
 * @param closed the named operators whose definitions are withheld from a claim's proof, unless the claim opens them
 * @param unreachable the claims from which to prove that every CASE has an applicable arm, and that the
 *     {@code impossible} paths cannot be taken
 * @param impossible the paths that no step takes, such as "Restart where role[i] = Leader"
 * @param defined the claims from which to prove that formulas are well-defined
 * @param definedAfter further claims for the well-definedness of formulas about the state after a step
 * @param total the named operators that are proved well-defined once, for all arguments, instead of at each use
 * @param offered the claims that {@link PlanSearch} may use, besides those that it is to prove; all if empty
 * @param reserved groups of lemmas that the search may use only in a retry. Every offered fact can make the solver miss a
 *     proof, so new lemmas go into a new last group, where they cannot affect the attempts that succeed without them
 * @param retry 0 for the usual search; n for a more thorough one that may use the first n groups of {@code reserved}
 * @param refinements the specs that this spec refines; at most one
 * @param claims the claims, ordered so that each uses only earlier claims, apart from the induction hypothesis
 */
record Plan(
        List<Base> inherits,
        String module,
        String init,
        String next,
        @JsonSetter(nulls = Nulls.AS_EMPTY) String history,

        @JsonFormat(with = JsonFormat.Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
        Set<String> actions,

        List<String> assumptions,
        List<String> kinds,
        Set<String> named,
        List<String> closed,
        List<String> unreachable,
        Set<String> impossible,
        List<String> defined,
        List<String> definedAfter,
        Set<String> total,
        List<String> offered,
        List<List<String>> reserved,
        long retry,
        List<Refinement> refinements,
        List<Claim> claims) {

    /**
     * A base plan, whose claims are inherited instead of being proved again. If this plan's module extends the base's,
     * each step must be a step of the base or leave its variables unchanged. If the module instantiates the base's, a
     * refinement must show that each step is a step of the base.
     *
     * @param plan the base plan's name
     * @param as the name of the INSTANCE, followed by "!"; "" if this plan's module extends the base's
     */
    record Base(String plan, String as) {}

    /** The modules that the plan names: the refinement's module, if it has its own, and then the plan's. */
    List<String> modules() {
        Stream<String> others = refinements.stream().map(Refinement::module).filter(name -> !name.isEmpty());
        return Stream.concat(others, Stream.of(module)).toList();
    }

    /** The module to parse: the first of {@link #modules}, which must extend the others. */
    String root() {
        return modules().get(0);
    }

    /**
     * This plan, merged with the settings of the plan whose module it extends. Claims and refinements are not merged.
     */
    Plan with(Plan base) {
        return new Plan(
                inherits,
                module,
                init,
                next,
                history,
                union(base.actions, actions),
                Lists.join(base.assumptions, assumptions),
                Lists.join(base.kinds, kinds),
                union(base.named, named),
                Lists.join(base.closed, closed),
                Lists.join(base.unreachable, unreachable),
                union(base.impossible, impossible),
                Lists.join(base.defined, defined),
                Lists.join(base.definedAfter, definedAfter),
                union(base.total, total),
                Lists.join(base.offered, offered),
                Lists.join(base.reserved, reserved),
                retry,
                refinements,
                claims);
    }

    /**
     * Whether this plan has exactly the initial states, steps, history variables and types of {@code base}, and
     * inherits through no INSTANCE.
     */
    boolean onlyAddsClaimsTo(Plan base) {
        return inherits.stream().allMatch(from -> from.as.isEmpty())
                && List.of(init, next, history).equals(List.of(base.init, base.next, base.history))
                && Stream.of(actions, kinds, named, impossible, total, refinements)
                        .allMatch(Collection::isEmpty);
    }

    /** A copy of this plan with different refinements and claims. */
    Plan with(List<Refinement> otherRefinements, List<Claim> otherClaims) {
        return new Plan(
                inherits,
                module,
                init,
                next,
                history,
                actions,
                assumptions,
                kinds,
                named,
                closed,
                unreachable,
                impossible,
                defined,
                definedAfter,
                total,
                offered,
                reserved,
                retry,
                otherRefinements,
                otherClaims);
    }

    /** A copy of this plan with these changes of its keys. */
    Plan with(Workbench.Keys keys) {
        BinaryOperator<List<String>> join = (own, more) -> Stream.concat(own.stream(), more.stream())
                .distinct()
                .filter(fact -> !keys.dropped().contains(Claims.stateOf(fact)))
                .toList();
        return new Plan(
                inherits,
                module,
                init,
                next,
                history,
                actions,
                Lists.join(assumptions, keys.assumptions()),
                kinds,
                named,
                closed,
                join.apply(unreachable, keys.unreachable()),
                union(impossible, Set.copyOf(keys.impossible())),
                join.apply(defined, keys.defined()),
                join.apply(definedAfter, List.of()),
                total,
                offered,
                reserved,
                retry,
                refinements,
                claims);
    }

    /** The number of the first retry that may use a fact; 0 if the fact is not reserved. */
    int retryOf(String fact) {
        for (int k = 0; k < reserved.size(); k++) {
            if (reserved.get(k).contains(Claims.stateOf(fact))) {
                return k + 1;
            }
        }
        return 0;
    }

    private static Set<String> union(Set<String> a, Set<String> b) {
        Set<String> all = new LinkedHashSet<>(a);
        all.addAll(b);
        return all;
    }

    /**
     * The claim that the spec refines another.
     *
     * @param name the name of the claim
     * @param module the module that states the claim, and extends the plan's; "" if the plan's module states it
     * @param init the operator for the other spec's initial states
     * @param next the operator for its next-state relation
     * @param assumptions the assumptions on constants
     * @param uses the claims assumed about the states before and after the step
     * @param steps for each action of this spec, the corresponding action of the other
     */
    record Refinement(
            String name,
            @JsonSetter(nulls = Nulls.AS_EMPTY) String module,
            String init,
            String next,
            List<String> assumptions,
            List<String> uses,
            List<Match> steps) {
        Refinement using(List<String> facts) {
            return new Refinement(name, module, init, next, assumptions, facts, steps);
        }
    }

    /**
     * Maps an action of this spec to the action of the refined spec that it implements.
     *
     * @param action the action of this spec
     * @param is the action of the refined spec
     * @param because an explanation for readers of the plan
     * @param witnesses expressions for the refined action's parameters and existentially quantified variables; a
     *     parameter defaults to the step's value of the same name
     * @param hints terms to make known to the solver, so that triggers can match them
     * @param cases a case split, as in {@link Help}
     */
    record Match(
            String action,
            String is,
            String because,
            Map<String, String> witnesses,
            List<String> hints,
            List<String> cases) {}

    /**
     * The operators and ASSUMEs that the plan refers to by name, not counting the names inside its
     * {@link #expressions}.
     */
    Set<String> names() {
        Set<String> all = new LinkedHashSet<>(List.of(init, next, history));
        Stream.of(actions, assumptions, kinds, named, closed, total).forEach(all::addAll);
        claims.forEach(claim -> all.add(claim.name));
        for (Refinement refinement : refinements) {
            all.addAll(List.of(refinement.init, refinement.next));
            all.addAll(refinement.assumptions);
        }
        return all;
    }

    /** The TLA+ expressions in the plan: all witnesses, hints and cases. */
    Set<String> expressions() {
        Set<String> all = new LinkedHashSet<>();
        for (Claim claim : claims) {
            all.addAll(claim.witnesses.values());
            claim.help.forEach(help -> all.addAll(Lists.join(help.hints, help.cases)));
        }
        refinements.forEach(refinement -> refinement.steps.forEach(step -> {
            all.addAll(step.witnesses.values());
            all.addAll(step.hints);
            all.addAll(step.cases);
        }));
        return all;
    }

    /** What a claim is about, and how it is proved. */
    enum Sort {
        /** Holds in every state, by induction. */
        INVARIANT,
        /** Holds in every state, as a consequence of other claims. */
        CONSEQUENCE,
        /** Holds for every step. */
        STEP
    }

    /**
     * A claim to prove.
     *
     * @param name the operator that defines the claim
     * @param sort null in an entry that leaves its sort and uses to {@link PlanSearch}; {@link Claims} fills in a sort
     * @param uses the facts that the proof may assume: state claims about the pre-state or, with a prime, the
     *     post-state; and step claims
     * @param hides the variables whose new values are withheld from the solver, which then knows only what {@code uses}
     *     says about them
     * @param opens the closed operators whose definitions the proof needs
     * @param witnesses an expression for each of some existentially quantified variables in the claim
     * @param help settings for individual actions
     */
    record Claim(
            String name,
            @JsonSetter(nulls = Nulls.SET) @Nullable Sort sort,
            List<String> uses,
            List<String> hides,
            List<String> opens,
            Map<String, String> witnesses,
            List<Help> help) {
        /** The help for an action, with the claim's own uses and hidden variables as defaults. */
        Help helpFor(String action) {
            Help own = help.stream()
                    .filter(one -> one.action.equals(action))
                    .findFirst()
                    .orElse(new Help(action, "", List.of(), List.of(), List.of(), List.of()));
            return new Help(
                    action,
                    own.because,
                    own.uses.isEmpty() ? uses : own.uses,
                    own.hides.isEmpty() ? hides : own.hides,
                    own.hints,
                    own.cases);
        }

        /** The facts that the claim uses for any action, each once. */
        List<String> allUses() {
            Set<String> all = new LinkedHashSet<>(uses);
            help.forEach(one -> all.addAll(one.uses));
            return List.copyOf(all);
        }

        Claim as(Sort other) {
            return new Claim(name, other, uses, hides, opens, witnesses, help);
        }

        Claim using(List<String> facts) {
            return new Claim(name, sort, facts, hides, opens, witnesses, help);
        }

        Claim opening(List<String> operators) {
            return new Claim(name, sort, uses, hides, operators, witnesses, help);
        }

        /** A copy with these per-action settings, and without default {@code uses} or {@code hides}. */
        Claim helpedBy(List<Help> other) {
            return new Claim(name, sort, List.of(), List.of(), opens, witnesses, other);
        }

        /** A copy without uses, hidden variables, witnesses or per-action settings. It keeps {@code opens}. */
        Claim plain() {
            return new Claim(name, sort, List.of(), List.of(), opens, Map.of(), List.of());
        }

        /** This claim as seen through an INSTANCE: its name gets the instance's prefix. */
        Claim in(String instance) {
            return new Claim(instance + name, sort, uses, hides, opens, witnesses, help);
        }
    }

    /**
     * Help for the proof of a claim for one action.
     *
     * @param action the action; "" for a claim about one state
     * @param because the reason, for people to read
     * @param uses replaces the claim's uses; empty to keep them
     * @param hides replaces the claim's hidden variables; empty to keep them
     * @param hints terms to make known to the solver
     * @param cases a case distinction: each formula is assumed in one case, together with the negation of all previous
     *     ones; the last case assumes the negation of all
     */
    record Help(
            String action,
            String because,
            List<String> uses,
            List<String> hides,
            List<String> hints,
            List<String> cases) {
        Help using(List<String> facts) {
            return new Help(action, because, facts, hides, hints, cases);
        }

        Help hiding(List<String> variables) {
            return new Help(action, because, uses, variables, hints, cases);
        }
    }

    /** Reads one plan file. {@link Claims#read} also reads the plans that it inherits from. */
    static Plan read(Path file) throws IOException {
        return JsonFile.read(file, Plan.class);
    }
}
