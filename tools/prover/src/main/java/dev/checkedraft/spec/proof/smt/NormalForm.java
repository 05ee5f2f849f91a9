package dev.checkedraft.spec.proof.smt;

import dev.checkedraft.spec.proof.smt.Term.Apply;
import dev.checkedraft.spec.proof.smt.Term.Quantified;
import dev.checkedraft.spec.proof.smt.Term.Variable;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Converts formulas to clauses, with universal quantifiers in front. This allows separate triggers for each clause. */
public final class NormalForm {
    private NormalForm() {}

    /** The negation normal form of a formula or, if not {@code positive}, of its negation. */
    public static Term negationNormal(Term term, boolean positive) {
        if (term instanceof Quantified quantified) {
            Term body = negationNormal(quantified.body(), positive);
            return new Quantified(quantified.forall() == positive, quantified.variables(), body, quantified.triggers());
        }
        if (!(term instanceof Apply apply)) {
            return literal(term, positive);
        }
        List<Term> parts = apply.arguments();
        boolean expands =
                (apply.is("=") || apply.is("ite")) && apply.sort().equals(Term.BOOL) && Term.hasQuantifier(term);
        if (expands && apply.is("=") && !parts.get(0).sort().equals(Term.BOOL)) {
            throw new UntranslatableException(
                    "a quantifier within an equation of " + parts.get(0).sort() + ": " + term);
        }
        if (expands) {
            Term otherwise = apply.is("=")
                    ? Term.implies(parts.get(1), parts.get(0))
                    : Term.implies(Term.not(parts.get(0)), parts.get(2));
            return negationNormal(Term.and(Term.implies(parts.get(0), parts.get(1)), otherwise), positive);
        }
        return switch (apply.function()) {
            case "not" -> negationNormal(parts.get(0), !positive);
            case "and", "or" -> {
                List<Term> mapped = parts.stream()
                        .map(part -> negationNormal(part, positive))
                        .toList();
                yield apply.is("and") == positive ? Term.and(mapped) : Term.or(mapped);
            }
            case "=>" -> {
                Term from = negationNormal(parts.get(0), !positive);
                Term to = negationNormal(parts.get(1), positive);
                yield positive ? Term.or(from, to) : Term.and(from, to);
            }
            default -> literal(term, positive);
        };
    }

    private static Term literal(Term term, boolean positive) {
        return positive ? term : Term.not(term);
    }

    /**
     * Splits a formula into clauses for use as assumptions. It is split only as far as needed to move universal
     * quantifiers to the front.
     */
    public static List<Term> clauses(Term formula) {
        return clauses(formula, false);
    }

    /** Splits a formula into clauses for use as goals, so that each has only one thing to prove. */
    public static List<Term> goals(Term formula) {
        return clauses(formula, true);
    }

    private static List<Term> clauses(Term formula, boolean finely) {
        List<Term> clauses = new ArrayList<>();
        split(negationNormal(formula, true), List.of(), List.of(), finely, clauses);
        clauses.removeIf(Term.TRUE::equals);
        return clauses;
    }

    @SuppressWarnings("ReferenceEquality") // equal arguments are different operands
    private static void split(
            Term term, List<Variable> variables, List<Term> others, boolean finely, List<Term> clauses) {
        switch (term) {
            case Quantified quantified
            when quantified.forall() -> {
                if (!quantified.triggers().isEmpty() && others.isEmpty() && variables.isEmpty()) {
                    clauses.add(quantified);
                    return;
                }
                Quantified apart = quantified.avoiding(variables);
                split(apart.body(), Lists.join(variables, apart.variables()), others, finely, clauses);
            }
            case Apply apply
            when apply.is("and") -> apply.arguments().forEach(part -> split(part, variables, others, finely, clauses));
            case Apply apply
            when apply.is("or") -> {
                for (Term part : apply.arguments()) {
                    boolean splits = isForall(part)
                            || (Term.applies(part, "and")
                                    && (Term.contains(part, NormalForm::isForall)
                                            || hasValue(part, variables)
                                            || (finely && !othersQuantify(apply, part))));
                    if (splits) {
                        List<Term> rest = new ArrayList<>(others);
                        apply.arguments().stream()
                                .filter(other -> other != part)
                                .forEach(rest::add);
                        split(part, variables, rest, finely, clauses);
                        return;
                    }
                }
                clauses.add(clause(variables, Lists.join(others, apply.arguments())));
            }
            default -> clauses.add(clause(variables, Lists.join(others, List.of(term))));
        }
    }

    @SuppressWarnings("ReferenceEquality") // equal arguments are different operands
    private static boolean othersQuantify(Apply or, Term part) {
        return or.arguments().stream().anyMatch(other -> other != part && Term.hasQuantifier(other));
    }

    /**
     * Whether a conjunction has a conjunct {@code x # t} for one of these variables. If so, splitting the conjunction
     * lets {@link #clause} eliminate the variable.
     */
    private static boolean hasValue(Term and, List<Variable> variables) {
        return Term.operands(and, "and").stream()
                .anyMatch(part -> !unequal(part, variables).isEmpty());
    }

    /** The variables from the list that form one side of a literal {@code a # b}; empty for any other literal. */
    private static List<Variable> unequal(Term literal, List<Variable> variables) {
        List<Variable> sides = new ArrayList<>();
        if (Term.applies(literal, "not") && Term.not(literal) instanceof Apply equation && equation.is("=")) {
            equation.arguments()
                    .forEach(side -> variables.stream().filter(side::equals).forEach(sides::add));
        }
        return sides;
    }

    private static boolean isForall(Term term) {
        return term instanceof Quantified quantified && quantified.forall();
    }

    /**
     * Builds a universally quantified disjunction. A variable {@code x} with a literal {@code x # t} is eliminated by
     * substituting {@code t} for it.
     */
    private static Term clause(List<Variable> variables, List<Term> literals) {
        for (Term literal : literals) {
            for (Variable variable : unequal(literal, variables)) {
                Term value = Term.solved(Term.not(literal), variable);
                if (value != null) {
                    Map<Variable, Term> replaced = Map.of(variable, value);
                    return clause(
                            Lists.without(variables, variable),
                            literals.stream()
                                    .map(other -> Term.substitute(other, replaced))
                                    .toList());
                }
            }
        }
        // A clause that contains a literal and its negation is a tautology.
        return literals.stream().anyMatch(literal -> literals.contains(Term.not(literal)))
                ? Term.TRUE
                : Term.forall(variables, Term.or(literals));
    }

    /** Replaces existentially quantified variables by Skolem constants, which {@code names} supplies. */
    public static Term skolemized(Term clause, Function<Variable, Term> names) {
        if (clause instanceof Quantified quantified && !quantified.forall()) {
            Term body = quantified.body();
            for (Variable variable : quantified.variables()) {
                body = Term.substitute(body, Map.of(variable, names.apply(variable)));
            }
            return skolemized(body, names);
        }
        if (clause instanceof Apply apply && apply.is("and")) {
            return Term.and(apply.arguments().stream()
                    .map(part -> skolemized(part, names))
                    .toList());
        }
        return clause;
    }

    /**
     * Returns a formula that implies this one, in which existentially quantified variables with this name and the
     * witness's sort are replaced by the witness.
     */
    public static Term witnessed(Term formula, String name, Term witness) {
        return witness(negationNormal(formula, true), name, witness);
    }

    private static Term witness(Term term, String name, Term witness) {
        if (term instanceof Quantified quantified && !quantified.forall()) {
            for (Variable variable : quantified.variables()) {
                if (Query.baseName(variable.name()).equals(name)
                        && variable.sort().equals(witness.sort())) {
                    Term body = Term.substitute(quantified.body(), Map.of(variable, witness));
                    return witness(Term.exists(Lists.without(quantified.variables(), variable), body), name, witness);
                }
            }
        }
        // Descend only through monotonic operators. Elsewhere, strengthening a subformula may weaken the whole.
        boolean isMonotonic = term instanceof Quantified || Term.applies(term, "and") || Term.applies(term, "or");
        return isMonotonic ? Term.map(term, part -> witness(part, name, witness)) : term;
    }
}
