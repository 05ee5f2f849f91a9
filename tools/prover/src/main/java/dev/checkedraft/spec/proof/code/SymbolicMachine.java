package dev.checkedraft.spec.proof.code;

import static dev.checkedraft.spec.proof.code.Value.NEVER;
import static dev.checkedraft.spec.proof.code.Value.UNKNOWN;

import dev.checkedraft.spec.proof.code.Value.Either;
import dev.checkedraft.spec.proof.code.Value.Keyed;
import dev.checkedraft.spec.proof.code.Value.Prim;
import dev.checkedraft.spec.proof.code.Value.Ref;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Term;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The state of a symbolic execution: the store, the path condition and the pending jumps. Both branches of each
 * conditional are executed, and their stores are merged.
 *
 * <p>An execution yields {@link #checks} to prove, and {@link #facts}. A fact holds provided that the checks before it
 * hold and the call returns.
 */
final class SymbolicMachine {
    /** A mutable location in the store: a local variable or an object. */
    static final class Cell {
        /** The number of writes to this cell so far, over all branches. It is used to detect side effects. */
        int writes;
    }

    /** A jump target: the end of a method, a loop, an iteration or a switch. */
    static final class Exit {
        private final Term entered;
        private final List<Arrival> jumps = new ArrayList<>();

        private Exit(Term entered) {
            this.entered = entered;
        }
    }

    /** One path into a merge point, with its condition, its result value and its store. */
    record Arrival(Term condition, Value value, Map<Cell, Value> store) {}

    /**
     * A goal to prove at one point of the execution.
     *
     * @param place the source position, such as {@code Raft.java:120}
     * @param facts the proof may assume this many of the machine's facts, counted from the first
     * @param forgotten the quantified clauses in this many of the first facts are withheld from the solver
     * @param details extra report lines, in case the goal is not proved
     * @param isWhole whether the goal is one obligation, rather than one per clause
     */
    record Check(
            String place, String what, Term goal, int facts, int forgotten, List<String> details, boolean isWhole) {}

    /** Abandons the current path, because it has jumped or the facts make it unreachable. */
    private static final class Dead extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Dead() {
            super(null, null, false, false);
        }
    }

    final Values values;
    final List<Term> facts = new ArrayList<>();
    final List<Check> checks = new ArrayList<>();
    Map<Cell, Value> store = new LinkedHashMap<>();
    String place = "";

    /** The statement that is being executed; null before the first statement. */
    @Nullable
    Site site;

    /**
     * Called with an exception's class name at each {@code throw}, to demand what must hold there. Null if the code
     * must not throw.
     */
    @Nullable
    Consumer<String> onThrow;

    /** The number of facts whose quantified clauses later checks do not get. It is set when a lemma replaces them. */
    int forgotten;

    /** The current iteration of the innermost loop that is being executed by induction or in a trial run. */
    Iteration iteration;

    private final List<Exit> exits = new ArrayList<>();

    /** The conjunction of the conditions of the enclosing branches. */
    private Term path = Term.TRUE;

    /** Whether execution is inside {@link #forAll}. */
    private boolean isForAll;

    /** In a {@link #trial}, the number of {@link #exits} that were open when the trial began; otherwise 0. */
    private int outerExits;

    /** In a {@link #trial}, the conditions under which the code throws, or jumps out of the trial. */
    private List<Term> stops = new ArrayList<>();

    SymbolicMachine(Values values) {
        this.values = values;
        this.iteration = Iteration.outsideOfLoops(values.symbols);
    }

    /** The path condition: the enclosing branches were taken, and no earlier jump skips this point. */
    Term live() {
        List<Term> all = new ArrayList<>(List.of(path));
        for (Exit exit : exits.subList(outerExits, exits.size())) {
            exit.jumps.forEach(jump -> all.add(Term.not(jump.condition)));
        }
        return Term.and(all);
    }

    // -------------------------------------------------------------------------------------------------------- cells

    Cell allocate(Value value) {
        Cell cell = new Cell();
        store.put(cell, value);
        return cell;
    }

    Value read(Cell cell) {
        return store.getOrDefault(cell, NEVER);
    }

    void write(Cell cell, Value value) {
        cell.writes++;
        store.put(cell, value);
    }

    /** The content of a reference's cell. Any other value is returned unchanged. */
    Value content(Value value) {
        return value instanceof Ref ref ? read(ref.cell()) : value;
    }

    /** Runs code that must have no side effects, and rejects it if it writes to an existing variable or object. */
    <T> T purely(String what, Supplier<T> code) {
        Map<Cell, Integer> writes = new LinkedHashMap<>();
        store.keySet().forEach(cell -> writes.put(cell, cell.writes));
        T result = code.get();
        if (writes.entrySet().stream().anyMatch(before -> before.getKey().writes != before.getValue())) {
            throw new Refusal(what + " with side effects", "move the side effect to a separate statement");
        }
        return result;
    }

    // ----------------------------------------------------------------------------------------------- checks and facts

    /** Adds a check that {@code goal} holds whenever execution reaches this point. */
    void demand(Term goal, String what) {
        demand(goal, what, List.of());
    }

    void demand(Term goal, String what, List<String> details) {
        demand(goal, what, details, false);
    }

    void demand(Term goal, String what, List<String> details, boolean isWhole) {
        if (!goal.equals(Term.TRUE) && !values.isTrial) {
            checks.add(new Check(
                    place, what, closed(Term.implies(live(), goal)), facts.size(), forgotten, details, isWhole));
        }
    }

    /** Like {@link #demand}, but also abandons the current path if the goal is the constant FALSE. */
    void check(Term goal, String what) {
        demand(goal, what);
        if (goal.equals(Term.FALSE)) {
            throw dead();
        }
    }

    void assume(Term fact) {
        Term.operands(fact, "and").forEach(part -> facts.add(closed(Term.implies(live(), part))));
    }

    /**
     * Quantifies a formula universally over its free variables. A trial run skips this outside of {@link #forAll}, so
     * that its iteration variable stays free.
     */
    private Term closed(Term formula) {
        return values.isTrial && !isForAll ? formula : Term.forall(List.copyOf(formula.free()), formula);
    }

    /** Assumes that this point is unreachable, and returns the exception to throw to abandon the current path. */
    RuntimeException dead() {
        stops.add(live());
        assume(Term.FALSE);
        return new Dead();
    }

    /** Executes a {@code throw}. The core catches no exceptions, so execution continues only on the other paths. */
    void throwing(String exception) {
        Consumer<String> demands = onThrow;
        if (isForAll || demands == null) {
            demand(Term.FALSE, "no " + exception);
        } else if (!values.isTrial) {
            demands.accept(exception);
        }
        throw dead();
    }

    /** Creates an unconstrained value of this sort. */
    Term fresh(String name, String sort) {
        if (isForAll) {
            throw new Refusal("a loop or an unconstrained value in this lambda", "compute it outside the lambda");
        }
        return iteration.fresh(name, place, sort);
    }

    /**
     * Runs code once for all values of a bound variable that satisfy {@code condition}. The code must not have side
     * effects or throw.
     */
    Value forAll(Term condition, Supplier<Value> code) {
        boolean before = isForAll;
        isForAll = true;
        try {
            return purely("a lambda", () -> under(condition, code));
        } finally {
            isForAll = before;
        }
    }

    /** Converts a number or boolean to a term of this sort. An unknown value becomes a fresh symbol. */
    Term term(Value value, String sort) {
        if (value instanceof Either either) {
            return Term.ite(either.condition(), term(either.yes(), sort), term(either.no(), sort));
        } else if (value.equals(UNKNOWN)) {
            return fresh("any", sort);
        } else if (value instanceof Prim prim && prim.term().sort().equals(sort)) {
            return prim.term();
        }
        check(Term.FALSE, "a value of type " + sort);
        throw new AssertionError();
    }

    // ------------------------------------------------------------------------------------------------------ choices

    Value choose(Term condition, Supplier<Value> yes, Supplier<Value> no) {
        Term named = values.named(condition);
        Map<Cell, Value> before = store;
        List<Arrival> first = arm(named, new LinkedHashMap<>(before), yes);
        return merged(Lists.join(first, arm(Term.not(named), before, no)));
    }

    /** Runs code on the paths where {@code condition} holds, like an {@code if} without {@code else}. */
    Value under(Term condition, Supplier<Value> code) {
        return choose(condition, code, () -> NEVER);
    }

    /**
     * Runs one branch from the store {@code start}. Returns the path that reaches the branch's end, or an empty list if
     * there is none.
     */
    private List<Arrival> arm(Term condition, Map<Cell, Value> start, Supplier<Value> code) {
        if (condition.equals(Term.FALSE) || Term.operands(live(), "and").contains(Term.not(condition))) {
            return List.of();
        }
        Term outer = path;
        path = Term.and(path, condition);
        store = start;
        try {
            Value value = code.get();
            return List.of(new Arrival(condition, value, store));
        } catch (Dead e) {
            return List.of();
        } finally {
            path = outer;
        }
    }

    /**
     * Merges the paths that meet at one point into one store, and returns their merged value. The first path whose
     * condition holds is the one taken.
     */
    private Value merged(List<Arrival> arrivals) {
        if (arrivals.isEmpty()) {
            throw new Dead();
        }
        Value value = arrivals.getLast().value;
        store = arrivals.getLast().store;
        for (int k = arrivals.size() - 2; k >= 0; k--) {
            Arrival earlier = arrivals.get(k);
            value = values.ite(earlier.condition, earlier.value, value);
            earlier.store.forEach(
                    (cell, content) -> store.put(cell, values.ite(earlier.condition, content, read(cell))));
        }
        return value;
    }

    /** Checks that a reference is not null, and runs code in a separate branch for each object that it may refer to. */
    Value each(Value reference, Function<Value, Value> code) {
        check(Term.not(reference.isNull()), "no NullPointerException");
        Value object = values.narrowed(reference, one -> !one.equals(Value.NULL));
        if (object instanceof Either either) {
            return choose(either.condition(), () -> each(either.yes(), code), () -> each(either.no(), code));
        }
        check(Term.bool(!object.equals(NEVER)), "not reached");
        return code.apply(object);
    }

    /** Like {@link #each}, but first expands a {@link Keyed} record into its fields. */
    Value opened(Value reference, Function<Value, Value> code) {
        return each(
                reference,
                one -> one instanceof Keyed keyed ? each(keyed.content().apply(keyed.key()), code) : code.apply(one));
    }

    /**
     * Runs code that may jump to its own end, and merges the paths that arrive there. Returns the value that the jumps
     * carry.
     */
    Value scope(Consumer<Exit> code) {
        Exit exit = new Exit(live());
        exits.add(exit);
        try {
            List<Arrival> atEnd = run(() -> code.accept(exit));
            return merged(Lists.join(exit.jumps, atEnd));
        } finally {
            exits.remove(exit);
        }
    }

    /** Jumps to {@code exit} with a result value, and abandons the current path. */
    void leave(Exit exit, Value value) {
        if (exits.indexOf(exit) < outerExits) {
            throw dead();
        }
        List<Term> since = new ArrayList<>(Term.operands(live(), "and"));
        since.removeAll(Term.operands(exit.entered, "and"));
        exit.jumps.add(new Arrival(values.named(Term.and(since)), value, store));
        throw new Dead();
    }

    /** Runs code unconditionally. Returns the path that reaches its end, or an empty list if there is none. */
    List<Arrival> run(Runnable code) {
        return arm(Term.TRUE, store, () -> {
            code.run();
            return NEVER;
        });
    }

    // ------------------------------------------------------------------------------------------------------- trials

    /**
     * The outcome of a trial run.
     *
     * @param stops the condition under which the code throws or jumps out
     * @param after the store after the code, if it does neither
     * @param facts the facts that the code added
     */
    record Trial(Term stops, Map<Cell, Value> after, List<Term> facts) {}

    /**
     * Runs code speculatively, with some cells set to {@code contents}, and then restores the machine's state. The
     * result is not trusted: it is used only to find loop invariants.
     */
    Trial trial(Map<Cell, Value> contents, Runnable code) {
        Map<Cell, Value> oldStore = store;
        Term oldPath = path;
        String oldPlace = place;
        List<Term> oldStops = stops;
        int oldOuterExits = outerExits;
        int oldFacts = facts.size();
        boolean wasTrial = values.isTrial;
        store = new LinkedHashMap<>(store);
        store.putAll(contents);
        path = Term.TRUE;
        stops = new ArrayList<>();
        outerExits = exits.size();
        values.isTrial = true;
        run(code);
        Trial trial = new Trial(Term.or(stops), store, List.copyOf(facts.subList(oldFacts, facts.size())));
        store = oldStore;
        path = oldPath;
        place = oldPlace;
        stops = oldStops;
        outerExits = oldOuterExits;
        facts.subList(oldFacts, facts.size()).clear();
        values.isTrial = wasTrial;
        return trial;
    }
}
