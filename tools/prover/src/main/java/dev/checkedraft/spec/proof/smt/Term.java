package dev.checkedraft.spec.proof.smt;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A term of SMT-LIB 2. Formulas are terms of sort Bool. */
public sealed interface Term {
    String BOOL = "Bool";
    String INT = "Int";

    Term TRUE = new Apply("true", List.of(), BOOL);
    Term FALSE = new Apply("false", List.of(), BOOL);

    /** The name of this term's SMT sort. */
    String sort();

    /** The free variables, in the order of their first occurrence. */
    Set<Variable> free();

    /**
     * A bound variable. Variables are not unique to one quantifier: if a LET definition is used twice, both copies of
     * its quantifier bind the same variable.
     */
    record Variable(String name, String sort) implements Term {
        @Override
        public Set<Variable> free() {
            return Set.of(this);
        }

        @Override
        public String toString() {
            return symbol(name);
        }
    }

    /** A function application; a constant if there are no arguments. */
    record Apply(String function, List<Term> arguments, String sort, Set<Variable> free, int hash) implements Term {
        public Apply(String function, List<Term> arguments, String sort) {
            this(
                    function,
                    List.copyOf(arguments),
                    sort,
                    union(arguments),
                    31 * function.hashCode() + arguments.hashCode());
        }

        /** The cached hash code. It is computed on construction, since terms are often used as keys. */
        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return this == other
                    || (other instanceof Apply apply
                            && hash == apply.hash
                            && function.equals(apply.function)
                            && sort.equals(apply.sort)
                            && arguments.equals(apply.arguments));
        }

        public boolean is(String name) {
            return function.equals(name);
        }

        public Term argument(int k) {
            return arguments.get(k);
        }

        @Override
        public String toString() {
            return print(this, new StringBuilder()).toString();
        }
    }

    /**
     * A quantified formula. Each trigger is a list of terms; the solver instantiates the formula when all terms of one
     * trigger match.
     */
    record Quantified(
            boolean forall,
            List<Variable> variables,
            Term body,
            List<List<Term>> triggers,
            Set<Variable> free,
            int hash)
            implements Term {
        public Quantified(boolean forall, List<Variable> variables, Term body, List<List<Term>> triggers) {
            this(
                    forall,
                    List.copyOf(variables),
                    body,
                    List.copyOf(triggers),
                    without(body.free(), variables),
                    31 * body.hashCode() + variables.hashCode());
        }

        /** An equivalent formula that binds none of these variables, and so cannot capture them. */
        Quantified avoiding(Collection<Variable> taken) {
            if (variables.stream().noneMatch(taken::contains)) {
                return this;
            }
            Set<Variable> used = new HashSet<>(taken);
            used.addAll(free);
            List<Variable> renamed = new ArrayList<>();
            for (Variable variable : variables) {
                Variable fresh = variable;
                while (!used.add(fresh)) {
                    fresh = new Variable(fresh.name + ".", fresh.sort);
                }
                renamed.add(fresh);
            }
            Quantified inner = (Quantified) map(this, part -> substitute(part, variables, List.copyOf(renamed)));
            return new Quantified(forall, renamed, inner.body, inner.triggers);
        }

        /** The same formula with other triggers. */
        Quantified with(List<List<Term>> others) {
            return new Quantified(forall, variables, body, others);
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public String sort() {
            return BOOL;
        }

        @Override
        public String toString() {
            return print(this, new StringBuilder()).toString();
        }
    }

    static boolean applies(Term term, String function) {
        return term instanceof Apply apply && apply.is(function);
    }

    /**
     * The arguments of {@code term} if it applies this function, such as "and"; otherwise a list of just {@code term}.
     */
    static List<Term> operands(Term term, String function) {
        return term instanceof Apply apply && apply.is(function) ? apply.arguments : List.of(term);
    }

    /** Whether a term, or any term within it, passes a test. */
    static boolean contains(Term term, Predicate<Term> test) {
        if (test.test(term)) {
            return true;
        }
        if (term instanceof Apply apply) {
            for (Term part : apply.arguments) {
                if (contains(part, test)) {
                    return true;
                }
            }
        }
        return term instanceof Quantified quantified && contains(quantified.body, test);
    }

    static boolean hasQuantifier(Term term) {
        return contains(term, Quantified.class::isInstance);
    }

    /** Appends a term in SMT-LIB syntax. */
    private static StringBuilder print(Term term, StringBuilder out) {
        if (term instanceof Quantified quantified) {
            out.append(quantified.forall ? "(forall " : "(exists ");
            String before = "((";
            for (Variable variable : quantified.variables) {
                out.append(before).append(variable).append(' ').append(symbol(variable.sort));
                before = ") (";
            }
            out.append(quantified.triggers.isEmpty() ? ")) " : ")) (! ");
            print(quantified.body, out);
            quantified.triggers.forEach(trigger -> print(" :pattern (", trigger, out));
            return out.append(quantified.triggers.isEmpty() ? ")" : "))");
        }
        if (term instanceof Apply apply) {
            return apply.arguments.isEmpty()
                    ? out.append(symbol(apply.function))
                    : print(" ", apply.arguments, out.append('(').append(symbol(apply.function)));
        }
        return out.append(term);
    }

    /** Appends an opening text, the terms with blanks between them, and a closing parenthesis. */
    private static StringBuilder print(String opening, List<Term> terms, StringBuilder out) {
        for (int k = 0; k < terms.size(); k++) {
            print(terms.get(k), out.append(k == 0 ? opening : " "));
        }
        return out.append(')');
    }

    /** A name in SMT-LIB syntax, quoted if necessary. */
    static String symbol(String name) {
        if (Character.isDigit(name.charAt(0)) && !isNumeral(name)) {
            return "|" + name + "|";
        }
        for (int k = 0; k < name.length(); k++) {
            char c = name.charAt(k);
            boolean plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            if (!plain && "+*/<=>.!-_".indexOf(c) < 0) {
                return "|" + name + "|";
            }
        }
        return name;
    }

    /**
     * Whether a function name is a numeral. The first character is not enough, since a TLA+ name may begin with a
     * digit.
     */
    static boolean isNumeral(String name) {
        return name.chars().allMatch(Character::isDigit);
    }

    private static Set<Variable> union(List<Term> terms) {
        Set<Variable> all = Set.of();
        for (Term term : terms) {
            if (all.isEmpty()) {
                all = term.free();
            } else if (!all.containsAll(term.free())) {
                all = new LinkedHashSet<>(all);
                all.addAll(term.free());
            }
        }
        return all;
    }

    private static Set<Variable> without(Set<Variable> all, List<Variable> some) {
        Set<Variable> rest = new LinkedHashSet<>(all);
        some.forEach(rest::remove);
        return rest;
    }

    // ------------------------------------------------------------------------------------------------------ builders

    static Term apply(String function, String sort, Term... arguments) {
        return new Apply(function, List.of(arguments), sort);
    }

    static Term number(long value) {
        return value < 0 ? apply("-", INT, number(-value)) : apply(Long.toString(value), INT);
    }

    /** The numeral for {@code value}, which must not be negative. */
    static Term number(BigInteger value) {
        return apply(value.toString(), INT);
    }

    static Term bool(boolean value) {
        return value ? TRUE : FALSE;
    }

    static Term and(Term... terms) {
        return and(List.of(terms));
    }

    static Term and(List<Term> terms) {
        return junction("and", TRUE, FALSE, terms);
    }

    static Term or(Term... terms) {
        return or(List.of(terms));
    }

    static Term or(List<Term> terms) {
        return junction("or", FALSE, TRUE, terms);
    }

    private static Term junction(String function, Term neutral, Term absorbing, List<Term> terms) {
        Set<Term> flat = new LinkedHashSet<>();
        for (Term term : terms) {
            if (!term.equals(neutral)) {
                flat.addAll(operands(term, function));
            }
        }
        if (flat.contains(absorbing)) {
            return absorbing;
        }
        if (flat.isEmpty()) {
            return neutral;
        }
        return flat.size() == 1 ? flat.iterator().next() : new Apply(function, new ArrayList<>(flat), BOOL);
    }

    static Term not(Term term) {
        if (term.equals(TRUE) || term.equals(FALSE)) {
            return bool(term.equals(FALSE));
        }
        return term instanceof Apply apply && apply.is("not") ? apply.argument(0) : apply("not", BOOL, term);
    }

    static Term implies(Term a, Term b) {
        if (a.equals(TRUE) || b.equals(TRUE)) {
            return b;
        }
        if (a.equals(FALSE)) {
            return TRUE;
        }
        return b.equals(FALSE) ? not(a) : apply("=>", BOOL, a, b);
    }

    static Term equal(Term a, Term b) {
        if (a.equals(b)) {
            return TRUE;
        }
        if (!a.sort().equals(b.sort())) {
            throw new IllegalArgumentException(a + " of " + a.sort() + " is compared with " + b + " of " + b.sort());
        }
        if (a.sort().equals(BOOL)) {
            if (a.equals(TRUE) || b.equals(TRUE)) {
                return a.equals(TRUE) ? b : a;
            }
            if (a.equals(FALSE) || b.equals(FALSE)) {
                return not(a.equals(FALSE) ? b : a);
            }
        }
        return apply("=", BOOL, a, b);
    }

    static Term ite(Term condition, Term a, Term b) {
        if (condition.equals(TRUE) || a.equals(b)) {
            return a;
        }
        if (condition.equals(FALSE)) {
            return b;
        }
        if (a.sort().equals(BOOL)) {
            if (a.equals(FALSE)) {
                return and(not(condition), b);
            }
            if (b.equals(FALSE)) {
                return and(condition, a);
            }
        }
        return apply("ite", a.sort(), condition, a, b);
    }

    static Term atMost(Term a, Term b) {
        return a.equals(b) ? TRUE : apply("<=", BOOL, a, b);
    }

    static Term between(Term low, Term middle, Term high) {
        return and(atMost(low, middle), atMost(middle, high));
    }

    static Term forall(List<Variable> variables, Term body) {
        return quantified(true, variables, body);
    }

    /** An existential quantifier. Variables that the body requires to equal a term are replaced by it. */
    static Term exists(List<Variable> variables, Term body) {
        for (Variable variable : variables) {
            for (Term conjunct : operands(body, "and")) {
                Term value = solved(conjunct, variable);
                if (value != null) {
                    return exists(Lists.without(variables, variable), substitute(body, Map.of(variable, value)));
                }
            }
        }
        return quantified(false, variables, body);
    }

    /**
     * The term {@code t} if the formula is {@code variable = t} or {@code t = variable}, and {@code t} does not contain
     * the variable; otherwise null.
     */
    static @Nullable Term solved(Term formula, Variable variable) {
        if (formula instanceof Apply equation && equation.is("=") && equation.arguments.contains(variable)) {
            Term value = equation.argument(equation.argument(0).equals(variable) ? 1 : 0);
            return value.free().contains(variable) ? null : value;
        }
        return null;
    }

    private static Term quantified(boolean forall, List<Variable> variables, Term body) {
        List<Variable> bound =
                variables.stream().filter(v -> body.free().contains(v)).toList();
        return bound.isEmpty() ? body : new Quantified(forall, bound, body, List.of());
    }

    // ------------------------------------------------------------------------------------------------- transformations

    static Term substitute(Term term, Map<Variable, Term> values) {
        if (term instanceof Variable variable) {
            return values.getOrDefault(variable, term);
        }
        if (Collections.disjoint(term.free(), values.keySet())) {
            return term;
        }
        if (term instanceof Quantified quantified) {
            Set<Variable> taken = new HashSet<>(values.keySet());
            values.values().forEach(value -> taken.addAll(value.free()));
            return map(quantified.avoiding(taken), part -> substitute(part, values));
        }
        return map(term, part -> substitute(part, values));
    }

    /** Replaces each variable by the value at the same index, all at once. */
    static Term substitute(Term term, List<Variable> variables, List<Term> values) {
        Map<Variable, Term> byVariable = new HashMap<>();
        for (int k = 0; k < variables.size(); k++) {
            byVariable.put(variables.get(k), values.get(k));
        }
        return substitute(term, byVariable);
    }

    /** Applies a function to each direct subterm, and simplifies the result. */
    static Term map(Term term, UnaryOperator<Term> f) {
        if (term instanceof Quantified quantified) {
            List<List<Term>> triggers = quantified.triggers.stream()
                    .map(terms -> terms.stream().map(f).toList())
                    .toList();
            return new Quantified(quantified.forall, quantified.variables, f.apply(quantified.body), triggers);
        }
        if (!(term instanceof Apply apply)) {
            return term;
        }
        List<Term> parts = new ArrayList<>(apply.arguments.size());
        for (Term part : apply.arguments) {
            parts.add(f.apply(part));
        }
        return switch (apply.function) {
            case "and" -> and(parts);
            case "or" -> or(parts);
            case "not" -> not(parts.get(0));
            case "=>" -> implies(parts.get(0), parts.get(1));
            case "=" -> equal(parts.get(0), parts.get(1));
            case "ite" -> ite(parts.get(0), parts.get(1), parts.get(2));
            default -> new Apply(apply.function, parts, apply.sort);
        };
    }
}
