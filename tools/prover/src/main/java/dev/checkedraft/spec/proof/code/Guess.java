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
 * Guesses a loop invariant from trial runs of one iteration. It recognizes loops that count, append, fill an array, put
 * into a map, keep the last value, or search. A guess is not trusted: {@link Loop} proves it.
 *
 * <p>The guess gives the content of each changed cell in closed form, as a function of the iteration number, which is
 * called {@code j} throughout. For example, after {@code n++} in a loop that starts with iteration 1, {@code n} is its
 * entry value plus {@code j - 1}.
 */
final class Guess implements Loop.Invariant {
    private final Loop loop;
    private final SymbolicMachine machine;
    private final Values values;
    private final Sequences sequences;
    /** The number of the first iteration that was not unrolled. */
    private final Term first;
    /** The variable that stands for the iteration number in trial runs. */
    private final Term.Variable iteration;

    private final Term.Variable anyServer;
    /** The store at the start of iteration {@link #first}. */
    private final Map<Cell, Value> entry;

    private final Map<Cell, String> names;

    /**
     * For each cell that the loop changes, a function from an iteration's number to the cell's content at its start.
     */
    private final Map<Cell, Function<Term, Value>> changed = new LinkedHashMap<>();

    /** The guess for each variable in words, by variable name, for the report. */
    private final Map<String, String> descriptions = new LinkedHashMap<>();

    /** The loop condition, as evaluated in the latest trial run. */
    private Term test = Term.TRUE;

    /** A formula that holds for every iteration after which the loop continues. */
    private Term continues = Term.TRUE;

    /** Facts about the symbols that one iteration introduces and stores, such as the result of an inner loop. */
    private Term innerFacts = Term.TRUE;

    private Guess(Loop loop, Term first) {
        this.loop = loop;
        this.machine = loop.machine;
        this.values = machine.values;
        this.sequences = new Sequences(values);
        this.first = first;
        this.iteration = values.symbols.variable("round", Kinds.INT);
        this.anyServer = values.symbols.variable("server", Kinds.SERVER);
        this.entry = new LinkedHashMap<>(machine.store);
        this.names = loop.site.names(entry);
    }

    /** Guesses the invariant of a loop whose iteration number {@code first} is about to start. */
    static Guess of(Loop loop, Term first) {
        Guess guess = new Guess(loop, first);
        guess.findNumbers();
        guess.findRest();
        return guess;
    }

    @Override
    public Claim at(Term j, Function<Cell, Value> contents) {
        Term.Variable k = values.symbols.variable("k", Kinds.INT);
        Term inEarlier =
                Term.forall(List.of(k), Term.implies(between(first, k, minus(j, ONE)), inIteration(innerFacts, k)));
        Term inLast = Term.or(equal(j, first), inIteration(continues, minus(j, ONE)));
        return new Claim(at(changed, j), Term.and(List.of(inLast, earlierElementFacts(continues, j), inEarlier)));
    }

    @Override
    public List<String> description() {
        List<String> lines = new ArrayList<>(List.of("the guessed invariant is:"));
        descriptions.forEach((name, what) -> lines.add("  " + name + " " + what));
        lines.add("  " + (descriptions.isEmpty() ? "nothing" : "nothing else")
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

    /**
     * Finds the integer variables that are counters or running sums. They are guessed first, because the guesses for
     * the other cells depend on them.
     */
    @SuppressWarnings("ReferenceEquality") // a cell that was not written has the same content
    private void findNumbers() {
        Trial fromEntry = tried(Map.of());
        Map<Cell, Value> marked = new LinkedHashMap<>();
        entry.forEach((cell, old) -> {
            Value next = fromEntry.after().getOrDefault(cell, old);
            if (next != old && old instanceof Prim x && next instanceof Prim y && isNumber(x)) {
                Term step = minus(y.term(), x.term());
                if (step.equals(ONE) || step.equals(minus(ZERO, ONE))) {
                    descriptions.put(
                            name(cell),
                            step.equals(ONE) ? "increases by 1 in each iteration" : "decreases by 1 in each iteration");
                    changed.put(cell, j -> new Prim(plus(x.term(), times(step, minus(j, first)))));
                } else {
                    marked.put(cell, new Prim(values.symbols.variable("old", Kinds.INT)));
                }
            }
        });
        if (!marked.isEmpty()) {
            Map<Cell, Value> contents = at(changed, iteration);
            contents.putAll(marked);
            Map<Cell, Value> after = tried(contents).after();
            marked.forEach((cell, mark) -> {
                if (after.get(cell) instanceof Prim next && isSum(((Prim) mark).term(), next.term())) {
                    Value old = machine.read(cell);
                    descriptions.put(name(cell), "is unconstrained after the first iteration");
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

    /**
     * Whether an iteration computes {@code next} from {@code old} in a way that no pattern covers, as in a running sum.
     */
    private boolean isSum(Term old, Term next) {
        boolean isKept = next instanceof Term.Apply ite
                && ite.is("ite")
                && ite.argument(2).equals(old);
        List<Term> parts = isKept ? ((Term.Apply) next).arguments().subList(0, 2) : List.of(next);
        return counts(old, next) == null && parts.stream().anyMatch(part -> Term.contains(part, old::equals));
    }

    /** Guesses the contents of the changed cells that {@link #findNumbers} has left, and the invariant's formulas. */
    @SuppressWarnings("ReferenceEquality") // a cell that was not written has the same content
    private void findRest() {
        // Guess the growing lists first, since an iteration may use their sizes.
        Trial counted = tried(at(changed, iteration));
        entry.forEach((cell, old) -> {
            if (old instanceof Seq x
                    && counted.after().get(cell) instanceof Seq y
                    && !y.size().equals(x.size())) {
                changed.put(cell, guess(old, y, name(cell)));
            }
        });
        Trial one = tried(at(changed, iteration));
        Set<Term> inner = new LinkedHashSet<>();
        entry.forEach((cell, old) -> {
            Value next = one.after().getOrDefault(cell, old);
            if (next != old) {
                changed.computeIfAbsent(cell, other -> guess(old, next, name(cell)));
                terms(next).forEach(term -> collect(term, Iteration::isCreatedInLoop, inner));
            }
        });
        innerFacts = Term.and(one.facts().stream()
                .filter(fact -> Term.contains(fact, inner::contains))
                .filter(fact -> !Term.hasQuantifier(fact) && !Premises.hasLargeNumber(fact))
                .toList());
        // A search needs to know why earlier iterations did not exit. In a loop that builds a collection, that only
        // burdens the solver.
        boolean builds =
                changed.keySet().stream().map(entry::get).anyMatch(old -> old instanceof Seq || old instanceof Table);
        continues = builds ? test : Term.and(test, Term.not(one.stops()));
    }

    private String name(Cell cell) {
        return names.getOrDefault(cell, "an object");
    }

    private Trial tried(Map<Cell, Value> contents) {
        return loop.tried(iteration, contents, condition -> test = condition);
    }

    /** The SMT terms in a value. For a list or map, this includes the terms of one representative element. */
    private List<Term> terms(Value value) {
        return switch (value) {
            case Prim prim -> List.of(prim.term());
            case Either either ->
                Lists.join(List.of(either.condition()), Lists.join(terms(either.yes()), terms(either.no())));
            case Rec rec ->
                rec.fields().values().stream()
                        .flatMap(field -> terms(field).stream())
                        .toList();
            case Seq list -> Lists.join(List.of(list.size()), terms(list.at(list.size())));
            default -> value instanceof Table map ? terms(map.get().apply(anyServer)) : List.of();
        };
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
     * The formula that all iterations before {@code j} satisfied the conjuncts of {@code continues} that read list
     * elements; in a search, that no earlier element matched. Each conjunct is quantified over the list position that
     * it reads, not over the iteration number, so that triggers can match the element.
     */
    private Term earlierElementFacts(Term continues, Term j) {
        List<Term> all = new ArrayList<>();
        for (Term part : Term.operands(continues, "and")) {
            Set<Term> positions = new LinkedHashSet<>();
            elements(part).forEach(element -> positions.add(element.argument(1)));
            for (Term position : positions) {
                BigInteger factor = Arithmetic.summands(position).getOrDefault(iteration, BigInteger.ZERO);
                if (factor.abs().equals(BigInteger.ONE)) {
                    Term.Variable k = values.symbols.variable("k", Kinds.INT);
                    Term earlier = times(Arithmetic.number(factor), minus(k, inIteration(position, ZERO)));
                    all.add(Term.forall(
                            List.of(k),
                            Term.implies(between(first, earlier, minus(j, ONE)), inIteration(part, earlier))));
                }
            }
        }
        return Term.and(all);
    }

    /** The subterms that read a sequence element and depend on the iteration number. */
    private List<Term.Apply> elements(Term term) {
        List<Term.Apply> found = new ArrayList<>();
        if (term instanceof Term.Apply apply && term.free().contains(iteration)) {
            if (apply.function().startsWith("at.")) {
                found.add(apply);
            }
            apply.arguments().forEach(part -> found.addAll(elements(part)));
        }
        return found;
    }

    /**
     * Guesses a value as a function of the iteration number, given that one iteration changes it from {@code old} to
     * {@code next}.
     */
    @SuppressWarnings("ReferenceEquality") // a field that was not written has the same content
    private Function<Term, Value> guess(Value old, Value next, String name) {
        if (old == next) {
            return j -> old;
        } else if (old instanceof Prim x && next instanceof Prim y && isNumber(x)) {
            return number(x, y, name);
        } else if (values.narrowed(old, Keyed.class::isInstance) instanceof Keyed x
                && values.narrowed(next, Keyed.class::isInstance) instanceof Keyed y) {
            descriptions.put(name, "has the value assigned in the previous iteration");
            return j -> new Keyed(x.type(), lastAssigned(x.key(), y.key(), j), x.content());
        } else if (old instanceof Rec x && next instanceof Rec y && x.type().equals(y.type())) {
            Map<String, Function<Term, Value>> fields = new HashMap<>();
            x.fields().forEach((own, field) -> fields.put(own, guess(field, y.field(own), name + "." + own)));
            return j -> x.map((own, field) -> Source.present(fields.get(own)).apply(j));
        } else if (old instanceof Seq x
                && next instanceof Seq y
                && minus(y.size(), x.size()).equals(ONE)) {
            descriptions.put(name, "grows by one element in each iteration");
            Value added = y.at(y.size());
            return j ->
                    sequences.joined(x, new Seq(minus(j, first), k -> inIteration(added, plus(k, minus(first, ONE)))));
        } else if (old instanceof Seq x && next instanceof Seq y && y.size().equals(x.size())) {
            descriptions.put(name, "has its next element assigned in each iteration");
            Value stored = y.at(iteration);
            return j -> new Seq(
                    x.size(), k -> values.ite(between(first, k, minus(j, ONE)), inIteration(stored, k), x.at(k)));
        } else if (old instanceof Table x && next instanceof Table y) {
            return table(x, y, name);
        }
        boolean isPrimitive = old.equals(Value.NEVER) || old.mayBe(one -> one instanceof Prim) || old.mayBeUnknown();
        descriptions.put(name, isPrimitive ? "is unconstrained" : "is unchanged (default guess)");
        return j -> isPrimitive ? Value.UNKNOWN : old;
    }

    /**
     * Guesses an integer that either counts the servers in a list that satisfy a condition, or is overwritten in each
     * iteration.
     */
    private Function<Term, Value> number(Prim old, Prim next, String name) {
        Function<Term, Term> count = counts(old.term(), next.term());
        descriptions.put(
                name,
                count == null
                        ? "has the value assigned in the previous iteration"
                        : "counts the servers that satisfy a condition");
        return j ->
                new Prim(count == null ? lastAssigned(old.term(), next.term(), j) : plus(old.term(), count.apply(j)));
    }

    /**
     * Recognizes an update that adds 1 if the next server in a list satisfies a condition. Returns the count so far as
     * a function of the iteration number, or null for any other update.
     */
    private @Nullable Function<Term, Term> counts(Term old, Term next) {
        Term step = difference(next, old);
        if (step instanceof Term.Apply ite
                && ite.is("ite")
                && plus(ite.argument(1), ite.argument(2)).equals(ONE)) {
            Term counts = ite.argument(1).equals(ONE) ? ite.argument(0) : Term.not(ite.argument(0));
            for (Term.Apply element : elements(counts)) {
                if (isNextServer(element) && first.equals(ONE)) {
                    return j -> sequences.count(element.argument(0), minus(j, ONE), k -> inIteration(counts, k));
                }
            }
        }
        return null;
    }

    /**
     * The value of an overwritten variable at the start of iteration {@code j}: the value from the latest earlier
     * iteration that assigned it, or {@code old} if none did.
     */
    private Term lastAssigned(Term old, Term next, Term j) {
        if (next instanceof Term.Apply ite && ite.is("ite") && ite.argument(2).equals(old)) {
            // Quantify over list positions instead of iteration numbers, so that triggers can match the elements.
            Term shift = elements(ite.argument(0)).stream()
                    .map(element -> inIteration(element.argument(1), ZERO))
                    .findFirst()
                    .orElse(ZERO);
            Term position = sequences.last(
                    plus(first, shift), plus(minus(j, ONE), shift), k -> inIteration(ite.argument(0), minus(k, shift)));
            Term last = minus(position, shift);
            return Term.ite(Arithmetic.less(last, first), old, inIteration(ite.argument(1), last));
        }
        return Term.ite(equal(j, first), old, inIteration(next, minus(j, ONE)));
    }

    /**
     * Guesses a map into which each iteration puts a value for the next server in a list. Any other map is guessed to
     * be unchanged.
     */
    private Function<Term, Value> table(Table old, Table next, String name) {
        Set<Term> equations = new LinkedHashSet<>();
        terms(next).forEach(term -> collect(term, part -> key(part) != null, equations));
        for (Term equation : equations) {
            Term.Apply key = Source.present(key(equation));
            Seq keys = new Seq(Sequences.list(key.argument(0)).size(), k -> new Prim(inIteration(key, k)));
            Value put = next.get().apply(key);
            descriptions.put(name, "is updated for one server in each iteration");
            return j -> new Table(s -> {
                Term k = sequences.indexOf(keys, s);
                return values.ite(
                        between(first, k, minus(j, ONE)),
                        inIteration(put, k),
                        old.get().apply(s));
            });
        }
        descriptions.put(name, "is unchanged (default guess)");
        return j -> old;
    }

    /**
     * If a formula equates {@link #anyServer} with this iteration's element of a server list, returns that element;
     * otherwise null.
     */
    private Term.@Nullable Apply key(Term formula) {
        return Term.applies(formula, "=")
                        && Term.solved(formula, anyServer) instanceof Term.Apply element
                        && isNextServer(element)
                ? element
                : null;
    }

    /** Whether a term reads a fixed list of servers at a position that depends on the iteration number. */
    private boolean isNextServer(Term.Apply element) {
        return element.is("at.Server")
                && element.free().contains(iteration)
                && !element.argument(0).free().contains(iteration);
    }

    private static boolean isNumber(Prim prim) {
        return prim.term().sort().equals(Term.INT);
    }

    private static Term difference(Term next, Term old) {
        return next instanceof Term.Apply ite && ite.is("ite") && !next.equals(old)
                ? Term.ite(ite.argument(0), difference(ite.argument(1), old), difference(ite.argument(2), old))
                : minus(next, old);
    }

    /** Instantiates a term from a trial run for iteration {@code j}. */
    private Term inIteration(Term term, Term j) {
        return normal(Term.substitute(term, Map.of(iteration, j)));
    }

    /** Instantiates a value from a trial run for iteration {@code j}. */
    private Value inIteration(Value value, Term j) {
        return switch (value) {
            case Prim prim -> new Prim(inIteration(prim.term(), j));
            case Keyed keyed -> new Keyed(keyed.type(), inIteration(keyed.key(), j), keyed.content());
            case Either either ->
                values.ite(
                        inIteration(either.condition(), j), inIteration(either.yes(), j), inIteration(either.no(), j));
            case Seq seq -> new Seq(inIteration(seq.size(), j), k -> inIteration(seq.at(k), j));
            case Rec rec -> rec.map((name, field) -> inIteration(field, j));
            default -> value;
        };
    }
}
