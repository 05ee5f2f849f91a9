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
 * The state of a run on symbols. Both arms of each choice are executed, and their stores merged. A run yields {@link
 * #checks} to prove, and {@link #facts} that hold if the checks before them do and the call returns.
 */
final class SymbolicMachine {
    /** A variable or an object. */
    static final class Cell {
        /** How often it was written, in any arm of any choice. */
        int writes;
    }

    /** A place to which the run can jump: the end of a method, a loop, a round or a switch. */
    static final class Exit {
        private final Term entered;
        private final List<Arrival> jumps = new ArrayList<>();

        private Exit(Term entered) {
            this.entered = entered;
        }
    }

    /** One way to the point at which ways meet: its condition, and the value and the store that it brings. */
    record Arrival(Term condition, Value value, Map<Cell, Value> store) {}

    /**
     * Something to prove.
     *
     * @param place the line of the source
     * @param facts how many of the facts the proof may use
     * @param forgotten how many of these it uses only if they have no quantifier
     * @param details what else a report says if it is not proved
     * @param isWhole whether its clauses are one obligation
     */
    record Check(
            String place, String what, Term goal, int facts, int forgotten, List<String> details, boolean isWhole) {}

    /** Leaves code at a point that no run passes: it has jumped, or the facts exclude it. */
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

    /** The statement that is running; null before the first. */
    @Nullable
    Site site;

    /** Demands what must hold where the code throws an exception of this class; null if it must not throw. */
    @Nullable
    Consumer<String> onThrow;

    /** See {@link Check}. */
    int forgotten;

    /** The round of the innermost loop that is being proved by induction. */
    Round round;

    private final List<Exit> exits = new ArrayList<>();

    /** The conditions of the choices around this point. */
    private Term path = Term.TRUE;

    /** Whether the code is run for all values of a bound variable at once. */
    private boolean isForAll;

    /** In a {@link #trial}, the exits that began before it, and the conditions under which it jumps there or throws. */
    private int outerExits;

    private List<Term> stops = new ArrayList<>();

    SymbolicMachine(Values values) {
        this.values = values;
        this.round = Round.outsideOfLoops(values.symbols);
    }

    /** The condition that the run gets here. */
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

    /** What a reference refers to; any other value is its own content. */
    Value content(Value value) {
        return value instanceof Ref ref ? read(ref.cell()) : value;
    }

    /** Runs code, which is refused if it writes to a variable or object that exists already. */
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

    /** Adds something to prove here. */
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

    /** As {@link #demand}; and if the goal is plainly false, the code that follows is not executed. */
    void check(Term goal, String what) {
        demand(goal, what);
        if (goal.equals(Term.FALSE)) {
            throw dead();
        }
    }

    void assume(Term fact) {
        Term.operands(fact, "and").forEach(part -> facts.add(closed(Term.implies(live(), part))));
    }

    /** In a trial, the variable for the round stays free. */
    private Term closed(Term formula) {
        return values.isTrial && !isForAll ? formula : Term.forall(List.copyOf(formula.free()), formula);
    }

    /** Assumes that no run gets here. */
    RuntimeException dead() {
        stops.add(live());
        assume(Term.FALSE);
        return new Dead();
    }

    /** Throws an exception. Nothing catches it, so all that follows is about the runs that do not get here. */
    void throwing(String exception) {
        Consumer<String> demands = onThrow;
        if (isForAll || demands == null) {
            demand(Term.FALSE, "no " + exception);
        } else if (!values.isTrial) {
            demands.accept(exception);
        }
        throw dead();
    }

    /** A new value, of which nothing is known. */
    Term fresh(String name, String sort) {
        if (isForAll) {
            throw new Refusal("a loop or an unconstrained value in this lambda", "compute it outside the lambda");
        }
        return round.fresh(name, place, sort);
    }

    /** Runs code for all values of a bound variable that satisfy a condition. It must change nothing, and not throw. */
    Value forAll(Term condition, Supplier<Value> code) {
        boolean before = isForAll;
        isForAll = true;
        try {
            return purely("a lambda", () -> under(condition, code));
        } finally {
            isForAll = before;
        }
    }

    /** The term for a number or a boolean. */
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

    /** Runs code if a condition holds. */
    Value under(Term condition, Supplier<Value> code) {
        return choose(condition, code, () -> NEVER);
    }

    /** Runs code under a condition, and returns the way to its end, if there is one. */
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

    /** Continues after ways have met. A run that gets here has taken the first whose condition holds. */
    private Value merged(List<Arrival> arrivals) {
        if (arrivals.isEmpty()) {
            throw new Dead();
        }
        Value value = arrivals.get(arrivals.size() - 1).value;
        store = arrivals.get(arrivals.size() - 1).store;
        for (int k = arrivals.size() - 2; k >= 0; k--) {
            Arrival earlier = arrivals.get(k);
            value = values.ite(earlier.condition, earlier.value, value);
            earlier.store.forEach(
                    (cell, content) -> store.put(cell, values.ite(earlier.condition, content, read(cell))));
        }
        return value;
    }

    /** Does something with each object that a reference may refer to. It must not be null. */
    Value each(Value reference, Function<Value, Value> code) {
        check(Term.not(reference.isNull()), "no NullPointerException");
        Value object = values.narrowed(reference, one -> !one.equals(Value.NULL));
        if (object instanceof Either either) {
            return choose(either.condition(), () -> each(either.yes(), code), () -> each(either.no(), code));
        }
        check(Term.bool(!object.equals(NEVER)), "not reached");
        return code.apply(object);
    }

    /** As {@link #each}, with the fields of a {@link Keyed} record. */
    Value opened(Value reference, Function<Value, Value> code) {
        return each(
                reference,
                one -> one instanceof Keyed keyed ? each(keyed.content().apply(keyed.key()), code) : code.apply(one));
    }

    /** Runs code that may jump to its own end, and returns the value with which it does. */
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

    /** Jumps, with a value. */
    void leave(Exit exit, Value value) {
        if (exits.indexOf(exit) < outerExits) {
            throw dead();
        }
        List<Term> since = new ArrayList<>(Term.operands(live(), "and"));
        since.removeAll(Term.operands(exit.entered, "and"));
        exit.jumps.add(new Arrival(values.named(Term.and(since)), value, store));
        throw new Dead();
    }

    /** Runs code as a whole, and returns the way to its end, if there is one. */
    List<Arrival> run(Runnable code) {
        return arm(Term.TRUE, store, () -> {
            code.run();
            return NEVER;
        });
    }

    // ------------------------------------------------------------------------------------------------------- trials

    /**
     * What code would do.
     *
     * @param stops the condition that it throws, or jumps out
     * @param after the cells, if it does neither
     * @param facts what is known afterwards
     */
    record Trial(Term stops, Map<Cell, Value> after, List<Term> facts) {}

    /** Runs code with other contents of some cells, and takes back all that it did. The result is not trusted. */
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
