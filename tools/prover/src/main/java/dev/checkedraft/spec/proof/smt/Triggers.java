package dev.checkedraft.spec.proof.smt;

import dev.checkedraft.spec.proof.smt.Term.Apply;
import dev.checkedraft.spec.proof.smt.Term.Quantified;
import dev.checkedraft.spec.proof.smt.Term.Variable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Chooses triggers for quantified clauses, so that proofs do not depend on a solver's heuristics. */
public final class Triggers {
    private static final Set<String> INTERPRETED = Set.of(
            "and", "or", "not", "=>", "=", "ite", "<=", "<", ">=", ">", "+", "-", "*", "div", "mod", "true", "false");

    private Triggers() {}

    /** Adds triggers to all universal quantifiers that have none. */
    public static Term chosen(Term clause) {
        Term inner = Term.map(clause, part -> part.sort().equals(Term.BOOL) ? chosen(part) : part);
        if (!(inner instanceof Quantified quantified) || !quantified.triggers().isEmpty() || !quantified.forall()) {
            return inner;
        }
        return quantified.with(triggers(quantified));
    }

    /**
     * Adds triggers that contain one of these functions, and the antecedent's atoms that contain all bound variables.
     * The formula is unchanged if no candidate contains one of the functions.
     */
    public static Term by(Quantified quantified, Set<String> functions) {
        Set<Variable> bound = Set.copyOf(quantified.variables());
        Set<Term> candidates = candidates(quantified.body(), bound);
        List<Term> all = candidates.stream()
                .filter(term -> Term.contains(
                        term, part -> part instanceof Apply apply && functions.contains(apply.function())))
                .toList();
        if (all.isEmpty()) {
            return quantified;
        }
        List<List<Term>> whole = single(all, bound);
        Set<List<Term>> triggers =
                new LinkedHashSet<>(whole.isEmpty() ? several(quantified, candidates, all.get(0)) : whole);
        guards(quantified.body()).stream()
                .filter(term -> candidates.contains(term) && covers(term, bound))
                .forEach(term -> triggers.add(List.of(term)));
        return quantified.with(List.copyOf(triggers));
    }

    /** Duplicates the triggers of a clause with one function replaced by another. */
    public static Term alsoBy(Term clause, String function, String other) {
        if (!(clause instanceof Quantified quantified)) {
            return clause;
        }
        Set<List<Term>> triggers = new LinkedHashSet<>(quantified.triggers());
        for (List<Term> trigger : quantified.triggers()) {
            triggers.add(
                    trigger.stream().map(term -> renamed(term, function, other)).toList());
        }
        return quantified.with(List.copyOf(triggers));
    }

    private static Term renamed(Term term, String function, String other) {
        Term inner = Term.map(term, part -> renamed(part, function, other));
        return inner instanceof Apply apply && apply.is(function)
                ? new Apply(other, apply.arguments(), apply.sort())
                : inner;
    }

    private static List<List<Term>> triggers(Quantified quantified) {
        Set<Variable> bound = Set.copyOf(quantified.variables());
        Set<Term> candidates = candidates(quantified.body(), bound);
        // Avoid triggers that contain a generated set symbol, since it may occur in no other formula and never match.
        List<Term> others = candidates.stream()
                .filter(term -> !Term.contains(term, Triggers::isDefinedSet))
                .toList();
        if (coverTogether(others, bound)) {
            candidates.retainAll(others);
        }
        // Prefer atoms of the clause's antecedent if they contain all variables.
        List<Term> guards =
                guards(quantified.body()).stream().filter(candidates::contains).toList();
        List<Term> whole = guards.stream().filter(term -> covers(term, bound)).toList();
        if (!whole.isEmpty()) {
            return whole.stream().map(List::of).toList();
        }
        if (coverTogether(guards, bound)) {
            return several(quantified, new LinkedHashSet<>(guards), null);
        }
        List<List<Term>> any = single(candidates, bound);
        return any.isEmpty() ? several(quantified, candidates, null) : any;
    }

    /** A trigger for each of the smallest terms that contain all variables. */
    private static List<List<Term>> single(Collection<Term> terms, Set<Variable> bound) {
        List<Term> whole = terms.stream().filter(term -> covers(term, bound)).toList();
        return smallest(whole).stream().map(List::of).toList();
    }

    /** Whether a term applies a function whose result is a set of servers, such as a symbol for a set comprehension. */
    private static boolean isDefinedSet(Term term) {
        return term instanceof Apply apply
                && apply.sort().equals("Servers")
                && !apply.arguments().isEmpty();
    }

    /** The atoms in a clause's antecedent, that is, its negated literals. */
    private static List<Term> guards(Term body) {
        return Term.operands(body, "or").stream()
                .filter(literal -> Term.applies(literal, "not"))
                .map(Term::not)
                .toList();
    }

    /** The terms that do not contain another term from the list. Smaller triggers match more often. */
    @SuppressWarnings("ReferenceEquality") // excludes only the term itself
    private static List<Term> smallest(List<Term> terms) {
        return terms.stream()
                .filter(term -> terms.stream().noneMatch(other -> other != term && Term.contains(term, other::equals)))
                .toList();
    }

    /**
     * Combines several terms, starting with {@code first}, into triggers that contain all variables; one trigger for
     * each term that can complete them.
     */
    private static List<List<Term>> several(Quantified quantified, Set<Term> candidates, @Nullable Term first) {
        List<Term> guards = guards(quantified.body());
        List<Term> several = new ArrayList<>();
        Set<Variable> missing = new LinkedHashSet<>(quantified.variables());
        if (first != null) {
            several.add(first);
            missing.removeAll(first.free());
        }
        while (!missing.isEmpty()) {
            List<Term> last = candidates.stream()
                    .filter(term -> term.free().containsAll(missing))
                    .toList();
            if (!last.isEmpty()) {
                List<Term> preferred = last.stream().filter(guards::contains).toList();
                return smallest(preferred.isEmpty() ? last : preferred).stream()
                        .map(term -> Lists.join(several, List.of(term)))
                        .toList();
            }
            Term best = null;
            long most = 0;
            for (Term candidate : candidates) {
                long covered =
                        2 * candidate.free().stream().filter(missing::contains).count();
                covered += covered > 0 && guards.contains(candidate) ? 1 : 0;
                if (covered > most || (covered == most && best != null && Term.contains(best, candidate::equals))) {
                    best = candidate;
                    most = covered;
                }
            }
            if (best == null) {
                return List.of();
            }
            several.add(best);
            missing.removeAll(best.free());
        }
        return List.of(several);
    }

    private static boolean covers(Term term, Set<Variable> bound) {
        return term.free().containsAll(bound);
    }

    private static boolean coverTogether(List<Term> terms, Set<Variable> bound) {
        return terms.stream().flatMap(term -> term.free().stream()).toList().containsAll(bound);
    }

    private static Set<Term> candidates(Term body, Set<Variable> bound) {
        Set<Term> candidates = new LinkedHashSet<>();
        collect(body, bound, candidates);
        return candidates;
    }

    /**
     * Collects trigger candidates: uninterpreted function applications that contain a bound variable, and no
     * interpreted function of one. Returns whether {@code term} may occur inside a trigger.
     */
    private static boolean collect(Term term, Set<Variable> bound, Set<Term> candidates) {
        if (term instanceof Quantified quantified) {
            Set<Term> inner = candidates(quantified.body(), bound);
            inner.removeIf(part -> quantified.variables().stream().anyMatch(part.free()::contains));
            candidates.addAll(inner);
            return false;
        }
        if (!(term instanceof Apply apply)) {
            return true;
        }
        boolean pure = true;
        for (Term part : apply.arguments()) {
            pure &= collect(part, bound, candidates);
        }
        if (INTERPRETED.contains(apply.function())) {
            // Solvers match arithmetic only syntactically, so a trigger may contain it only without bound variables.
            return pure
                    && term.free().stream().noneMatch(bound::contains)
                    && !term.sort().equals(Term.BOOL);
        }
        if (pure && term.free().stream().anyMatch(bound::contains)) {
            candidates.add(term);
        }
        return pure;
    }
}
