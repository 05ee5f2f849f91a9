package dev.checkedraft.spec.proof.code;

import static dev.checkedraft.spec.proof.code.Arithmetic.ONE;
import static dev.checkedraft.spec.proof.code.Arithmetic.ZERO;
import static dev.checkedraft.spec.proof.code.Arithmetic.atMost;
import static dev.checkedraft.spec.proof.code.Arithmetic.between;
import static dev.checkedraft.spec.proof.code.Arithmetic.equal;
import static dev.checkedraft.spec.proof.code.Arithmetic.less;
import static dev.checkedraft.spec.proof.code.Arithmetic.minus;
import static dev.checkedraft.spec.proof.code.Arithmetic.plus;

import dev.checkedraft.spec.proof.code.Value.Members;
import dev.checkedraft.spec.proof.code.Value.Prim;
import dev.checkedraft.spec.proof.code.Value.Seq;
import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.TypedValues;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Operations on symbolic lists: concatenation, slicing, searching, counting and sorting. Counting and sorting are
 * expressed through the cardinality of sets of servers. Positions start at 1.
 */
record Sequences(Values values) {
    private static final Kind.Seq OF_SERVERS = new Kind.Seq(Kinds.SERVER);

    /** The slice at positions {@code from + 1} to {@code to}, like {@code List.subList(from, to)}. */
    static Seq part(Seq all, Term from, Term to) {
        return new Seq(minus(to, from), k -> all.at(plus(k, from)));
    }

    Seq without(Seq all, Term from, Term to) {
        return joined(part(all, ZERO, from), part(all, to, all.size()));
    }

    Seq joined(Seq a, Seq b) {
        if (a.size().equals(ZERO) || b.size().equals(ZERO)) {
            return a.size().equals(ZERO) ? b : a;
        }
        return new Seq(
                plus(a.size(), b.size()), k -> values.ite(atMost(k, a.size()), a.at(k), b.at(minus(k, a.size()))));
    }

    /** The term for a server name. Rejects a value that is not known to be a server name. */
    static Term server(Value value) {
        if (value instanceof Prim prim && prim.term().sort().equals(Kinds.SERVER.sort())) {
            return prim.term();
        }
        throw new Refusal("a lookup whose key may not be a server name", "use a loop");
    }

    /** The first position of a server in a list; 0 if the list does not contain the server. */
    Term indexOf(Seq list, Term server) {
        Term.Variable any = values.symbols.variable("server", Kinds.SERVER);
        Function<Term, Term> has = k -> list.at(k).equals(Value.NEVER) ? Term.FALSE : equal(server(list.at(k)), any);
        Term position = list.size().equals(ONE)
                ? Term.ite(has.apply(ONE), ONE, ZERO)
                : values.defined(
                        "indexOf",
                        Term.INT,
                        at -> Term.and(
                                Term.or(equal(at, ZERO), Term.and(between(ONE, at, list.size()), has.apply(at))),
                                values.upTo(list.size(), k -> Term.implies(has.apply(k), between(ONE, at, k)))));
        return Term.substitute(position, Map.of(any, server));
    }

    /**
     * The last position from {@code first} to {@code end} that satisfies {@code property}; {@code first - 1} if there
     * is none.
     */
    Term last(Term first, Term end, Function<Term, Term> property) {
        return values.defined("last", Term.INT, at -> {
            Term.Variable k = values.symbols.variable("k", Kinds.INT);
            Term isLater = Term.and(less(at, k), atMost(k, end));
            return Term.and(
                    Term.or(equal(at, minus(first, ONE)), Term.and(between(first, at, end), property.apply(at))),
                    Term.forall(List.of(k), Term.implies(isLater, Term.not(property.apply(k)))));
        });
    }

    Members members(Seq list) {
        return new Members(server -> less(ZERO, indexOf(list, server)));
    }

    Term size(Members set) {
        return Term.apply("card", Term.INT, values.tla.values.term(values.set(set.has()), Kinds.SERVERS));
    }

    /** The formula that a sequence contains exactly the servers in {@code set}, once each, in any order. */
    Term lists(Term sequence, Members set) {
        Seq list = list(sequence);
        return Term.and(
                equal(list.size(), size(set)),
                isWithoutDuplicates(sequence),
                values.allServers(
                        s -> Term.equal(members(list).has().apply(s), set.has().apply(s))));
    }

    static Seq list(Term sequence) {
        return new Seq(
                TypedValues.length(sequence, OF_SERVERS), k -> new Prim(TypedValues.at(sequence, k, OF_SERVERS)));
    }

    Term isWithoutDuplicates(Term sequence) {
        return values.named(values.upTo(list(sequence).size(), k -> isFirst(sequence, k)));
    }

    private Term isFirst(Term sequence, Term k) {
        return equal(indexOf(list(sequence), server(list(sequence).at(k))), k);
    }

    /** The number of servers whose first position in a sequence is at most {@code n} and satisfies {@code property}. */
    private Term positions(Term sequence, Term n, Function<Term, Term> property) {
        return size(new Members(server -> {
            Term k = indexOf(list(sequence), server);
            return Term.and(between(ONE, k, n), property.apply(k));
        }));
    }

    /**
     * A symbol for {@link #positions}, whose definition includes two lemmas for the solver: the count is from 0 to
     * {@code n}, and a new server at position {@code n} adds 1 if it satisfies {@code property} and otherwise 0.
     */
    Term count(Term sequence, Term n, Function<Term, Term> property) {
        if (n.equals(ZERO)) {
            return ZERO;
        }
        Term oneMore = plus(positions(sequence, minus(n, ONE), property), Term.ite(property.apply(n), ONE, ZERO));
        Term adds = Term.and(between(ONE, n, list(sequence).size()), isFirst(sequence, n));
        return values.defined(
                "count",
                Term.INT,
                count -> Term.and(
                        equal(count, positions(sequence, n, property)),
                        Term.implies(atMost(ZERO, n), between(ZERO, count, n)),
                        Term.implies(adds, equal(count, oneMore))));
    }

    /**
     * The numbers in ascending order. The element at position p is the greatest x such that more than {@code size - p}
     * of the numbers are at least x.
     *
     * <p>The solver can count only servers, so each number is counted as the server at the same position in
     * {@code sequence}. That sequence must have the same length and no duplicates.
     */
    Seq sorted(Function<Term, Term> numbers, Term sequence) {
        Term size = list(sequence).size();
        Term isCountable = isWithoutDuplicates(sequence);
        Function<Term, Term> atLeast = x -> positions(sequence, size, k -> atMost(x, numbers.apply(k)));
        return new Seq(size, position -> {
            Term later = minus(size, position);
            return new Prim(values.defined(
                    "sorted",
                    Term.INT,
                    x -> Term.implies(
                            Term.and(List.of(isCountable, between(ONE, position, size))),
                            Term.and(less(later, atLeast.apply(x)), atMost(atLeast.apply(plus(x, ONE)), later)))));
        });
    }
}
