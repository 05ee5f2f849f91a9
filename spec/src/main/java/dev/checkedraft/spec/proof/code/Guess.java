package dev.checkedraft.spec.proof.code;

import static dev.checkedraft.spec.proof.code.Arithmetic.ONE;
import static dev.checkedraft.spec.proof.code.Arithmetic.ZERO;
import static dev.checkedraft.spec.proof.code.Arithmetic.between;
import static dev.checkedraft.spec.proof.code.Arithmetic.equal;
import static dev.checkedraft.spec.proof.code.Arithmetic.minus;
import static dev.checkedraft.spec.proof.code.Arithmetic.normal;
import static dev.checkedraft.spec.proof.code.Arithmetic.plus;
import static dev.checkedraft.spec.proof.code.Arithmetic.times;

import dev.checkedraft.spec.proof.code.Loop.Claim;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Cell;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Trial;
import dev.checkedraft.spec.proof.code.Value.Either;
import dev.checkedraft.spec.proof.code.Value.Keyed;
import dev.checkedraft.spec.proof.code.Value.Prim;
import dev.checkedraft.spec.proof.code.Value.Rec;
import dev.checkedraft.spec.proof.code.Value.Seq;
import dev.checkedraft.spec.proof.code.Value.Table;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Term;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Guesses a loop's invariant from what one round does: it counts, appends, fills an array, puts into a map, remembers
 * the last element, or searches. It is not trusted, since {@link Loop} proves each guess.
 */
final class Guess implements Loop.Invariant {
    private final Loop loop;
    private final SymbolicMachine machine;
    private final Values values;
    private final Sequences sequences;
    private final Term first;
    private final Term.Variable round;
    private final Term.Variable anyServer;
    private final Map<Cell, Value> entry;
    private final Map<Cell, String> names;

    /** For each cell that the loop changes, its content at the start of a round. */
    private final Map<Cell, Function<Term, Value>> changed = new LinkedHashMap<>();

    /** For the report, what is guessed of each variable. */
    private final Map<String, String> words = new LinkedHashMap<>();

    /** The test of the last round that was tried. */
    private Term test = Term.TRUE;

    /** What is known of a round after which the loop goes on. */
    private Term goesOn = Term.TRUE;

    /** What is known of the values that inner loops have found in a round. */
    private Term found = Term.TRUE;

    private Guess(Loop loop, Term first) {
        this.loop = loop;
        this.machine = loop.machine;
        this.values = machine.values;
        this.sequences = new Sequences(values);
        this.first = first;
        this.round = values.symbols.variable("round", Kinds.INT);
        this.anyServer = values.symbols.variable("server", Kinds.SERVER);
        this.entry = new LinkedHashMap<>(machine.store);
        this.names = loop.site.names(entry);
    }

    /** The invariant of a loop, from the round that begins now. */
    static Guess of(Loop loop, Term first) {
        Guess guess = new Guess(loop, first);
        guess.findNumbers();
        guess.findRest();
        return guess;
    }

    @Override
    public Claim at(Term j, Function<Cell, Value> contents) {
        Term.Variable k = values.symbols.variable("k", Kinds.INT);
        Term inEarlier = Term.forall(List.of(k), Term.implies(between(first, k, minus(j, ONE)), in(found, k)));
        Term inLast = Term.or(equal(j, first), in(goesOn, minus(j, ONE)));
        return new Claim(at(changed, j), Term.and(List.of(inLast, passed(goesOn, j), inEarlier)));
    }

    @Override
    public List<String> description() {
        List<String> lines = new ArrayList<>(List.of("the guessed invariant is:"));
        words.forEach((name, what) -> lines.add("  " + name + " " + what));
        lines.add("  " + (words.isEmpty() ? "nothing" : "nothing else")
                + " changes, and no earlier iteration exited the loop");
        lines.add(advice());
        return lines;
    }

    private String advice() {
        String name = loop.site.loopName();
        return name.isEmpty()
                ? "to specify a loop invariant, rewrite it as a for or while loop"
                : "to specify a loop invariant, put \"" + name + "\": \"FORMULA\" into \"loops\" in "
                        + CodeProof.PLAN_ADVICE;
    }

    /** Counters and sums come first, since they are needed to see what a round does with the rest. */
    @SuppressWarnings("ReferenceEquality") // a cell that was not written has the same content
    private void findNumbers() {
        Trial blind = tried(Map.of());
        Map<Cell, Value> marked = new LinkedHashMap<>();
        entry.forEach((cell, old) -> {
            Value next = blind.after().getOrDefault(cell, old);
            if (next != old && old instanceof Prim x && next instanceof Prim y && isNumber(x)) {
                Term step = minus(y.term(), x.term());
                if (step.equals(ONE) || step.equals(minus(ZERO, ONE))) {
                    words.put(
                            name(cell),
                            step.equals(ONE) ? "increases by 1 in each iteration" : "decreases by 1 in each iteration");
                    changed.put(cell, j -> new Prim(plus(x.term(), times(step, minus(j, first)))));
                } else {
                    marked.put(cell, new Prim(values.symbols.variable("old", Kinds.INT)));
                }
            }
        });
        if (!marked.isEmpty()) {
            Map<Cell, Value> contents = at(changed, round);
            contents.putAll(marked);
            Map<Cell, Value> after = tried(contents).after();
            marked.forEach((cell, mark) -> {
                if (after.get(cell) instanceof Prim next && isSum(((Prim) mark).term(), next.term())) {
                    Value old = machine.read(cell);
                    words.put(name(cell), "is unconstrained after the first iteration");
                    loop.site
                            .frame()
                            .executor
                            .origins
                            .remarks
                            .add(loop.site.place() + ": the guessed invariant leaves " + name(cell)
                                    + " unconstrained after the first iteration; " + advice());
                    changed.put(cell, j -> values.ite(equal(j, first), old, Value.UNKNOWN));
                }
            });
        }
    }

    /** Whether a round computes a number from its old value, in a way for which there is no guess. */
    private boolean isSum(Term old, Term next) {
        boolean isKept = next instanceof Term.Apply ite
                && ite.is("ite")
                && ite.argument(2).equals(old);
        List<Term> parts = isKept ? ((Term.Apply) next).arguments().subList(0, 2) : List.of(next);
        return counts(old, next) == null && parts.stream().anyMatch(part -> Term.contains(part, old::equals));
    }

    @SuppressWarnings("ReferenceEquality") // a cell that was not written has the same content
    private void findRest() {
        // First the lists that grow, since a round may use their sizes.
        Trial counted = tried(at(changed, round));
        entry.forEach((cell, old) -> {
            if (old instanceof Seq x
                    && counted.after().get(cell) instanceof Seq y
                    && !y.size().equals(x.size())) {
                changed.put(cell, guess(old, y, name(cell)));
            }
        });
        Trial one = tried(at(changed, round));
        Set<Term> inner = new LinkedHashSet<>();
        entry.forEach((cell, old) -> {
            Value next = one.after().getOrDefault(cell, old);
            if (next != old) {
                changed.computeIfAbsent(cell, other -> guess(old, next, name(cell)));
                terms(next).forEach(term -> collect(term, Round::isOfRound, inner));
            }
        });
        found = Term.and(one.facts().stream()
                .filter(fact -> Term.contains(fact, inner::contains))
                .filter(fact -> !Term.hasQuantifier(fact) && !Premises.hasLargeNumber(fact))
                .toList());
        // Why a round did not stop matters in a search, and only burdens the solver in a loop that builds something.
        boolean builds =
                changed.keySet().stream().map(entry::get).anyMatch(old -> old instanceof Seq || old instanceof Table);
        goesOn = builds ? test : Term.and(test, Term.not(one.stops()));
    }

    private String name(Cell cell) {
        return names.getOrDefault(cell, "an object");
    }

    private Trial tried(Map<Cell, Value> contents) {
        return loop.tried(round, contents, condition -> test = condition);
    }

    /** The terms in a value, with those of any one element. */
    private List<Term> terms(Value value) {
        if (value instanceof Prim prim) {
            return List.of(prim.term());
        } else if (value instanceof Either either) {
            return Lists.join(List.of(either.condition()), Lists.join(terms(either.yes()), terms(either.no())));
        } else if (value instanceof Rec rec) {
            return rec.fields().values().stream()
                    .flatMap(field -> terms(field).stream())
                    .toList();
        } else if (value instanceof Seq list) {
            return Lists.join(List.of(list.size()), terms(list.at(list.size())));
        }
        return value instanceof Table map ? terms(map.get().apply(anyServer)) : List.of();
    }

    private static void collect(Term term, Predicate<Term> isWanted, Set<Term> parts) {
        if (isWanted.test(term)) {
            parts.add(term);
        } else if (term instanceof Term.Apply apply) {
            apply.arguments().forEach(part -> collect(part, isWanted, parts));
        }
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
    private Function<Term, Value> guess(Value old, Value next, String name) {
        if (old == next) {
            return j -> old;
        } else if (old instanceof Prim x && next instanceof Prim y && isNumber(x)) {
            return number(x, y, name);
        } else if (values.narrowed(old, Keyed.class::isInstance) instanceof Keyed x
                && values.narrowed(next, Keyed.class::isInstance) instanceof Keyed y) {
            words.put(name, "has the value assigned in the previous iteration");
            return j -> new Keyed(x.type(), remembered(x.key(), y.key(), j), x.content());
        } else if (old instanceof Rec x && next instanceof Rec y && x.type().equals(y.type())) {
            Map<String, Function<Term, Value>> fields = new HashMap<>();
            x.fields().forEach((own, field) -> fields.put(own, guess(field, y.field(own), name + "." + own)));
            return j -> x.map((own, field) -> Source.present(fields.get(own)).apply(j));
        } else if (old instanceof Seq x
                && next instanceof Seq y
                && minus(y.size(), x.size()).equals(ONE)) {
            words.put(name, "grows by one element in each iteration");
            Value added = y.at(y.size());
            return j -> sequences.joined(x, new Seq(minus(j, first), k -> in(added, plus(k, minus(first, ONE)))));
        } else if (old instanceof Seq x && next instanceof Seq y && y.size().equals(x.size())) {
            words.put(name, "has its next element assigned in each iteration");
            Value stored = y.at(round);
            return j -> new Seq(x.size(), k -> values.ite(between(first, k, minus(j, ONE)), in(stored, k), x.at(k)));
        } else if (old instanceof Table x && next instanceof Table y) {
            return table(x, y, name);
        }
        boolean isPrimitive = old.equals(Value.NEVER) || old.mayBe(one -> one instanceof Prim) || old.mayBeUnknown();
        words.put(name, isPrimitive ? "is unconstrained" : "is unchanged (default guess)");
        return j -> isPrimitive ? Value.UNKNOWN : old;
    }

    /** A number counts the elements of a list of servers that have a property, or it is computed anew in each round. */
    private Function<Term, Value> number(Prim old, Prim next, String name) {
        Function<Term, Term> count = counts(old.term(), next.term());
        words.put(
                name,
                count == null
                        ? "has the value assigned in the previous iteration"
                        : "counts the servers that satisfy a condition");
        return j -> new Prim(count == null ? remembered(old.term(), next.term(), j) : plus(old.term(), count.apply(j)));
    }

    /** How many servers the rounds before each have counted; null if a round does something else with the number. */
    private @Nullable Function<Term, Term> counts(Term old, Term next) {
        Term step = difference(next, old);
        if (step instanceof Term.Apply ite
                && ite.is("ite")
                && plus(ite.argument(1), ite.argument(2)).equals(ONE)) {
            Term counts = ite.argument(1).equals(ONE) ? ite.argument(0) : Term.not(ite.argument(0));
            for (Term.Apply element : elements(counts)) {
                if (isNextServer(element) && first.equals(ONE)) {
                    return j -> sequences.count(element.argument(0), minus(j, ONE), k -> in(counts, k));
                }
            }
        }
        return null;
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

    /** Each round puts a value for the next server of a list into a map. */
    private Function<Term, Value> table(Table old, Table next, String name) {
        Set<Term> equations = new LinkedHashSet<>();
        terms(next).forEach(term -> collect(term, part -> key(part) != null, equations));
        for (Term equation : equations) {
            Term.Apply key = Source.present(key(equation));
            Seq keys = new Seq(Sequences.list(key.argument(0)).size(), k -> new Prim(in(key, k)));
            Value put = next.get().apply(key);
            words.put(name, "is updated for one server in each iteration");
            return j -> new Table(s -> {
                Term k = sequences.indexOf(keys, s);
                return values.ite(
                        between(first, k, minus(j, ONE)), in(put, k), old.get().apply(s));
            });
        }
        words.put(name, "is unchanged (default guess)");
        return j -> old;
    }

    /** The round's element of a list of servers, if a formula compares {@link #anyServer} with that; otherwise null. */
    private Term.@Nullable Apply key(Term formula) {
        return Term.applies(formula, "=")
                        && Term.solved(formula, anyServer) instanceof Term.Apply element
                        && isNextServer(element)
                ? element
                : null;
    }

    /** Whether the round chooses this element, from a list of servers that is the same in all rounds. */
    private boolean isNextServer(Term.Apply element) {
        return element.is("at.Server")
                && element.free().contains(round)
                && !element.argument(0).free().contains(round);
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
