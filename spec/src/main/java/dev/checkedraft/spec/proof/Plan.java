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
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * What to prove of a spec, in which order, and with which hints for the solver. It is read from a file next to the
 * spec. An error in the plan cannot make a wrong proof pass, since it only selects which proved claims a proof may use.
 *
 * @param inherits the proof that this one builds on; at most one
 * @param module the module that defines the claims
 * @param init the operator for the initial states
 * @param next the operator for the next-state relation
 * @param history the default step of the history variables, see {@link ActionPath.Relation}; "" if {@code next} has them
 * @param actions the operators whose disjuncts name the actions
 * @param assumptions the assumptions on constants that every proof uses
 * @param kinds the operators that give the type of each variable
 * @param named the operators that keep their own symbols in SMT-LIB, instead of being expanded
 * @param closed the operators whose definitions no proof of a claim uses, unless it opens them
 * @param unreachable the claims that show that some arm of every CASE applies, and that the impossible paths are so
 * @param impossible the paths that no step takes, such as "Restart where role[i] = Leader"
 * @param defined the claims that show that no formula has a value that TLA+ leaves unspecified
 * @param definedAfter further claims for that purpose, for formulas about the state after a step
 * @param total the named operators that are well-defined for all arguments, which is shown once instead of at each use
 * @param offered the claims that {@link PlanSearch} may use, besides those that it is to prove; all if empty
 * @param refinements the specs that this one refines; at most one
 * @param claims the claims, ordered so that each uses only earlier ones about the same state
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
        List<Refinement> refinements,
        List<Claim> claims) {

    /**
     * Another proof, whose claims hold here too and are not proved again. There are two ways to see to that. If this
     * module extends the other's, each step is one of the other's, or changes none of its variables. If it has an
     * instance of the other's module, a refinement shows that each step is one of the other's.
     *
     * @param plan the other plan
     * @param as the name of the instance, with a "!"; "" if this module extends the other's
     */
    record Base(String plan, String as) {}

    /** The modules that the plan names, with a refinement's first. */
    List<String> modules() {
        Stream<String> others = refinements.stream().map(Refinement::module).filter(name -> !name.isEmpty());
        return Stream.concat(others, Stream.of(module)).toList();
    }

    /** The module to load, which must extend the others. */
    String root() {
        return modules().get(0);
    }

    /** This plan, with what it shares with the plan of the module that it extends. */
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
                refinements,
                claims);
    }

    /** Whether this plan extends another, and has exactly its steps, histories and types. */
    boolean onlyAddsClaimsTo(Plan base) {
        return inherits.stream().allMatch(from -> from.as.isEmpty())
                && List.of(init, next, history).equals(List.of(base.init, base.next, base.history))
                && Stream.of(actions, kinds, named, impossible, total, refinements)
                        .allMatch(Collection::isEmpty);
    }

    /** The same plan with other entries. */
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
                otherRefinements,
                otherClaims);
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
     * The action of the other spec that corresponds to an action of this one.
     *
     * @param because the reason, for people to read
     * @param witnesses values for its parameters, where they do not have the same names, and for what it says to exist
     * @param hints terms to make known to the solver
     * @param cases a case distinction, as in {@link Help}
     */
    record Match(
            String action,
            String is,
            String because,
            Map<String, String> witnesses,
            List<String> hints,
            List<String> cases) {}

    /** The operators and assumptions that the plan names, outside its expressions. */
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

    /** All TLA+ expressions of the plan. */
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

    /** The type of a claim. */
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
     * @param name the operator that defines it
     * @param sort null in an entry that leaves its sort and its uses to {@link PlanSearch}; {@link Claims} has no such
     *     entry
     * @param uses what its proof may use: invariants and consequences of the state before the step or, with a prime,
     *     after it; and claims about the step
     * @param hides variables whose change in the step is hidden from the solver, which knows only the claims used about
     *     them
     * @param opens the closed operators whose definitions the proof uses
     * @param witnesses for names bound by existential quantifiers in the claim, an expression each
     * @param help additional help for single actions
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

        Claim as(Sort other) {
            return new Claim(name, other, uses, hides, opens, witnesses, help);
        }

        Claim using(List<String> facts) {
            return new Claim(name, sort, facts, hides, opens, witnesses, help);
        }

        Claim opening(List<String> operators) {
            return new Claim(name, sort, uses, hides, operators, witnesses, help);
        }

        /** The claim with this help instead of its own, which then alone says what is used and hidden. */
        Claim helpedBy(List<Help> other) {
            return new Claim(name, sort, List.of(), List.of(), opens, witnesses, other);
        }

        /** The claim without anything that helps the solver. */
        Claim plain() {
            return new Claim(name, sort, List.of(), List.of(), opens, Map.of(), List.of());
        }

        /** The claim as a module calls it that has an instance of this one's. */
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

    /** Reads a plan, without the one that it builds on, see {@link Claims}. */
    static Plan read(Path file) throws IOException {
        return JsonFile.read(file, Plan.class);
    }
}
