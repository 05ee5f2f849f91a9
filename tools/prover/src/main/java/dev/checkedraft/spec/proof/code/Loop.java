package dev.checkedraft.spec.proof.code;

import static dev.checkedraft.spec.proof.code.Arithmetic.ONE;
import static dev.checkedraft.spec.proof.code.Arithmetic.between;
import static dev.checkedraft.spec.proof.code.Arithmetic.plus;

import dev.checkedraft.spec.proof.code.SymbolicMachine.Cell;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Trial;
import dev.checkedraft.spec.proof.smt.Term;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Symbolically executes a loop by induction over its iterations, with a loop invariant. Unless the plan gives the
 * invariant, leading iterations whose condition simplifies to true are unrolled first.
 */
final class Loop {
    private static final int MAX_UNROLLED = 100;

    /** Every loop is proved to stay within this number of iterations, which shows that it terminates. */
    private static final Term MAX_ITERATIONS = Term.number(1L << 31);

    /**
     * A loop invariant: a claim about the start of each iteration. It is guessed or given by the plan, and then proved.
     */
    interface Invariant {
        /**
         * The claim about the start of the iteration with this number.
         *
         * @param found supplies the parts of a cell's content that the invariant does not determine. It returns the
         *     actual content when the claim is proved, and {@link Value#NEVER}, meaning arbitrary, when the claim is
         *     assumed
         */
        Claim at(Term iteration, Function<Cell, Value> found);

        /** The invariant in words, for a report. */
        List<String> description();
    }

    /**
     * The state at the start of one iteration, according to the invariant.
     *
     * @param cells the contents of the cells that the loop changes
     * @param holds a formula that also holds then
     */
    record Claim(Map<Cell, Value> cells, Term holds) {}

    final SymbolicMachine machine;
    final Site site;

    /** The iteration of the enclosing loop in which this loop runs, or the top level if there is no such loop. */
    final Iteration outer;

    /** A name for this loop that is unique within {@link #outer}. */
    final String name;

    private final String place;
    private final Function<Term, Term> condition;
    private final Consumer<Term> body;

    /**
     * Creates the loop for the machine's current statement.
     *
     * @param condition evaluates the loop condition before the iteration with a given number, counted from 1
     * @param body runs the iteration with a given number
     */
    Loop(SymbolicMachine machine, Function<Term, Term> condition, Consumer<Term> body) {
        this.machine = machine;
        this.site = Source.present(machine.site);
        this.outer = machine.iteration;
        this.place = site.place();
        this.name = outer.newName("loop", place, "");
        this.condition = condition;
        this.body = body;
    }

    void run(boolean unrolls) {
        Invariant given = site.frame().executor.invariants.apply(this);
        if (given != null) {
            induction(ONE, given);
            return;
        }
        for (int iteration = 1; ; iteration++) {
            Term number = Term.number(iteration);
            Term continues = test(number);
            if (continues.equals(Term.FALSE)) {
                return;
            } else if (!unrolls || !continues.equals(Term.TRUE)) {
                induction(number, Guess.of(this, number));
                return;
            } else if (iteration > MAX_UNROLLED) {
                throw new Refusal(
                        "a loop whose condition is true " + MAX_UNROLLED + " times",
                        "use an index or a size in the condition");
            }
            body.accept(number);
        }
    }

    private Term test(Term iteration) {
        machine.place = place;
        return machine.purely("a loop condition", () -> condition.apply(iteration));
    }

    /**
     * Runs one iteration as a trial, with some cells set to {@code contents}. Passes the loop condition's formula to
     * {@code test}.
     */
    Trial tried(Term iteration, Map<Cell, Value> contents, Consumer<Term> test) {
        return machine.trial(
                contents,
                () -> runIn(iteration, () -> {
                    test.accept(test(iteration));
                    body.accept(iteration);
                }));
    }

    private void runIn(Term iteration, Runnable code) {
        machine.iteration = outer.of(name, iteration);
        try {
            code.run();
        } finally {
            machine.iteration = outer;
        }
    }

    /**
     * Executes the iterations from number {@code first} on, by induction. The invariant must hold on entry, and each
     * iteration that completes must preserve it. It therefore holds at the start of the last iteration, which fails the
     * loop condition or jumps out, and execution continues from there.
     */
    private void induction(Term first, Invariant invariant) {
        Map<Cell, Value> entry = new LinkedHashMap<>(machine.store);
        check(first, first, entry, invariant, "the loop invariant holds on entry");

        Term iteration = machine.fresh("round", Term.INT);
        Claim assumed = invariant.at(iteration, cell -> Value.NEVER);
        machine.assume(Term.and(between(first, iteration, MAX_ITERATIONS), assumed.holds));
        machine.store.putAll(assumed.cells);
        runIn(
                iteration,
                () -> machine.under(test(iteration), () -> {
                    body.accept(iteration);
                    check(first, plus(iteration, ONE), entry, invariant, "each iteration preserves the loop invariant");
                    throw machine.dead();
                }));
    }

    /**
     * Demands that the current state satisfies the invariant for this iteration. Cells that the invariant omits must be
     * unchanged since {@code entry}.
     */
    private void check(Term first, Term iteration, Map<Cell, Value> entry, Invariant invariant, String what) {
        if (machine.values.isTrial) {
            return;
        }
        Claim claim = invariant.at(iteration, machine::read);
        List<String> details = invariant.description();
        Map<Cell, String> names = site.names(entry);
        Map<Cell, Value> expected = new LinkedHashMap<>(entry);
        expected.putAll(claim.cells);
        machine.place = place;
        machine.demand(
                between(first, iteration, MAX_ITERATIONS), "the loop terminates within 2^31 iterations", details);
        machine.demand(claim.holds, what, details);
        expected.forEach((cell, value) -> machine.values.same(
                machine.read(cell),
                value,
                names.getOrDefault(cell, "an object"),
                (path, part) -> machine.demand(part, what + " for " + path, details)));
    }
}
