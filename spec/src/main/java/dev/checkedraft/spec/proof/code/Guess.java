package dev.checkedraft.spec.proof.code;

import static dev.checkedraft.spec.proof.code.Arithmetic.ONE;
import static dev.checkedraft.spec.proof.code.Arithmetic.ZERO;
import static dev.checkedraft.spec.proof.code.Arithmetic.between;
import static dev.checkedraft.spec.proof.code.Arithmetic.equal;
import static dev.checkedraft.spec.proof.code.Arithmetic.minus;
import static dev.checkedraft.spec.proof.code.Arithmetic.normal;
import static dev.checkedraft.spec.proof.code.Arithmetic.plus;
import static dev.checkedraft.spec.proof.code.Arithmetic.times;

import dev.checkedraft.spec.proof.code.Loop.Invariant;
import dev.checkedraft.spec.proof.code.Machine.Cell;
import dev.checkedraft.spec.proof.code.Machine.Trial;
import dev.checkedraft.spec.proof.code.Value.Either;
import dev.checkedraft.spec.proof.code.Value.Keyed;
import dev.checkedraft.spec.proof.code.Value.Prim;
import dev.checkedraft.spec.proof.code.Value.Rec;
import dev.checkedraft.spec.proof.code.Value.Seq;
import dev.checkedraft.spec.proof.code.Value.Table;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Term;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Guesses a loop's invariant from what one round does: it counts, appends, fills an array or a map, remembers the last
 * element, or searches. It is not trusted, since {@link Loop} proves each guess.
 */
final class Guess {
    private final Loop loop;
    private final Machine machine;
    private final Values values;
    private final Sequences sequences;
    private final Term first;
    private final Term.Variable round;

    /** The test of the last round that was tried. */
    private Term test = Term.TRUE;

    Guess(Loop loop, Term first) {
        this.loop = loop;
        this.machine = loop.machine();
        this.values = machine.values;
        this.sequences = new Sequences(values);
        this.first = first;
        this.round = values.symbols.variable("round", Kinds.INT);
    }

    @SuppressWarnings("ReferenceEquality") // a cell that was not written has the same content
    Invariant invariant() {
        Map<Cell, Value> entry = new LinkedHashMap<>(machine.store);
        // First find the counters, which are needed to see what a round does with the rest.
        Map<Cell, Function<Term, Value>> changed = new LinkedHashMap<>();
        Trial blind = tried(Map.of());
        entry.forEach((cell, old) -> {
            if (old instanceof Prim x && blind.after().get(cell) instanceof Prim y && isNumber(x)) {
                Term step = minus(y.term(), x.term());
                if (step.equals(ONE) || step.equals(minus(ZERO, ONE))) {
                    changed.put(cell, j -> new Prim(plus(x.term(), times(step, minus(j, first)))));
                }
            }
        });
        // Then the lists that grow, since a round may use their sizes.
        Trial counted = tried(at(changed, round));
        entry.forEach((cell, old) -> {
            if (old instanceof Seq x
                    && counted.after().get(cell) instanceof Seq y
                    && !y.size().equals(x.size())) {
                changed.put(cell, guess(old, y));
            }
        });
        Trial one = tried(at(changed, round));
        entry.forEach((cell, old) -> {
            Value next = one.after().getOrDefault(cell, old);
            if (next != old) {
                changed.putIfAbsent(cell, guess(old, next));
            }
        });
        // Why a round did not stop matters in a search, and only burdens the solver in a loop that builds something.
        boolean builds =
                changed.keySet().stream().map(entry::get).anyMatch(old -> old instanceof Seq || old instanceof Table);
        Term goesOn = builds ? test : Term.and(test, Term.not(one.stops()));
        return new Invariant(
                j -> at(changed, j),
                j -> Term.and(Term.or(equal(j, first), in(goesOn, minus(j, ONE))), passed(goesOn, j)));
    }

    private Trial tried(Map<Cell, Value> contents) {
        return machine.trial(contents, () -> {
            test = loop.test(round);
            loop.body().accept(round);
        });
    }

    private static Map<Cell, Value> at(Map<Cell, Function<Term, Value>> guesses, Term j) {
        Map<Cell, Value> all = new LinkedHashMap<>();
        guesses.forEach((cell, guess) -> all.put(cell, guess.apply(j)));
        return all;
    }

    /**
     * What the rounds before j have found out about elements, as a search does. It is said once for each way in which a
     * round computes a position, with that position as the bound variable, so that triggers can match it.
     */
    private Term passed(Term goesOn, Term j) {
        List<Term> all = new ArrayList<>();
        for (Term part : Term.operands(goesOn, "and")) {
            Set<Term> positions = new LinkedHashSet<>();
            elements(part).forEach(element -> positions.add(element.argument(1)));
            for (Term position : positions) {
                BigInteger factor = Arithmetic.summands(position).getOrDefault(round, BigInteger.ZERO);
                if (factor.abs().equals(BigInteger.ONE)) {
                    Term.Variable k = values.symbols.variable("k", Kinds.INT);
                    Term earlier = times(Arithmetic.number(factor), minus(k, in(position, ZERO)));
                    all.add(Term.forall(
                            List.of(k), Term.implies(between(first, earlier, minus(j, ONE)), in(part, earlier))));
                }
            }
        }
        return Term.and(all);
    }

    /** The elements of sequences in a term that depend on the round. */
    private List<Term.Apply> elements(Term term) {
        List<Term.Apply> found = new ArrayList<>();
        if (term instanceof Term.Apply apply && term.free().contains(round)) {
            if (apply.function().startsWith("at.")) {
                found.add(apply);
            }
            apply.arguments().forEach(part -> found.addAll(elements(part)));
        }
        return found;
    }

    /** The content of a cell at the start of each round, if a round changes it from {@code old} to {@code next}. */
    @SuppressWarnings("ReferenceEquality") // a field that was not written has the same content
    private Function<Term, Value> guess(Value old, Value next) {
        if (old == next) {
            return j -> old;
        } else if (old instanceof Prim x && next instanceof Prim y && isNumber(x)) {
            return number(x, y);
        } else if (values.narrowed(old, Keyed.class::isInstance) instanceof Keyed x
                && values.narrowed(next, Keyed.class::isInstance) instanceof Keyed y) {
            return j -> new Keyed(x.type(), remembered(x.key(), y.key(), j), x.content());
        } else if (old instanceof Rec x && next instanceof Rec y && x.type().equals(y.type())) {
            return j -> x.map((name, field) -> guess(field, y.field(name)).apply(j));
        } else if (old instanceof Seq x
                && next instanceof Seq y
                && minus(y.size(), x.size()).equals(ONE)) {
            Value added = y.at(y.size());
            return j -> sequences.joined(x, new Seq(minus(j, first), k -> in(added, plus(k, minus(first, ONE)))));
        } else if (old instanceof Seq x && next instanceof Seq y && y.size().equals(x.size())) {
            Value stored = y.at(round);
            return j -> new Seq(x.size(), k -> values.ite(between(first, k, minus(j, ONE)), in(stored, k), x.at(k)));
        } else if (old instanceof Table x && next instanceof Table y) {
            return table(x, y);
        }
        boolean isPrimitive = old.equals(Value.NEVER) || old.mayBe(one -> one instanceof Prim) || old.mayBeUnknown();
        return j -> isPrimitive ? Value.UNKNOWN : old;
    }

    /** A number counts the elements of a list of servers that have a property, or it is computed anew in each round. */
    private Function<Term, Value> number(Prim old, Prim next) {
        Term step = difference(next.term(), old.term());
        if (step instanceof Term.Apply ite
                && ite.is("ite")
                && plus(ite.argument(1), ite.argument(2)).equals(ONE)) {
            Term counts = ite.argument(1).equals(ONE) ? ite.argument(0) : Term.not(ite.argument(0));
            for (Term.Apply element : elements(counts)) {
                if (element.is("at.Server") && first.equals(ONE)) {
                    Term list = element.argument(0);
                    return j -> new Prim(plus(old.term(), sequences.count(list, minus(j, ONE), k -> in(counts, k))));
                }
            }
        }
        return j -> new Prim(remembered(old.term(), next.term(), j));
    }

    /** What the last round before j has assigned; or the last that has assigned anything, if a condition decides. */
    private Term remembered(Term old, Term next, Term j) {
        if (next instanceof Term.Apply ite && ite.is("ite") && ite.argument(2).equals(old)) {
            // Rounds are counted by the position of their element, so that triggers can match it.
            Term shift = elements(ite.argument(0)).stream()
                    .map(element -> in(element.argument(1), ZERO))
                    .findFirst()
                    .orElse(ZERO);
            Term position = sequences.last(
                    plus(first, shift), plus(minus(j, ONE), shift), k -> in(ite.argument(0), minus(k, shift)));
            Term last = minus(position, shift);
            return Term.ite(Arithmetic.less(last, first), old, in(ite.argument(1), last));
        }
        return Term.ite(equal(j, first), old, in(next, minus(j, ONE)));
    }

    /** Each round puts one key into a map that was empty. */
    private Function<Term, Value> table(Table old, Table next) {
        Term.Variable server = values.symbols.variable("server", Kinds.SERVER);
        if (next.get().apply(server) instanceof Either put) {
            Term key = Term.solved(Term.not(put.condition()), server);
            if (key instanceof Term.Apply element && element.is("at.Server")) {
                Seq keys = new Seq(Sequences.list(element.argument(0)).size(), k -> new Prim(in(element, k)));
                return j -> new Table(s -> {
                    Term k = sequences.indexOf(keys, s);
                    return values.ite(
                            between(first, k, minus(j, ONE)),
                            in(put.no(), k),
                            old.get().apply(s));
                });
            }
        }
        return j -> old;
    }

    private static boolean isNumber(Prim prim) {
        return prim.term().sort().equals(Term.INT);
    }

    private static Term difference(Term next, Term old) {
        return next instanceof Term.Apply ite && ite.is("ite") && !next.equals(old)
                ? Term.ite(ite.argument(0), difference(ite.argument(1), old), difference(ite.argument(2), old))
                : minus(next, old);
    }

    private Term in(Term term, Term j) {
        return normal(Term.substitute(term, Map.of(round, j)));
    }

    /** What a value of the tried round is in round j. */
    private Value in(Value value, Term j) {
        if (value instanceof Prim prim) {
            return new Prim(in(prim.term(), j));
        } else if (value instanceof Keyed keyed) {
            return new Keyed(keyed.type(), in(keyed.key(), j), keyed.content());
        } else if (value instanceof Either either) {
            return values.ite(in(either.condition(), j), in(either.yes(), j), in(either.no(), j));
        } else if (value instanceof Seq seq) {
            return new Seq(in(seq.size(), j), k -> in(seq.at(k), j));
        } else if (value instanceof Rec rec) {
            return rec.map((name, field) -> in(field, j));
        }
        return value;
    }
}
