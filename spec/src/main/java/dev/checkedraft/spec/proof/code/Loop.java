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

/** A loop. Rounds that are sure to happen are unrolled, and the others are proved by induction. */
final class Loop {
    private static final int MOST_UNROLLED = 100;

    /** No loop has more rounds; so each ends. */
    private static final Term MOST_ROUNDS = Term.number(1L << 31);

    /** A claim about the start of each round. It is guessed or given, and then proved. */
    interface Invariant {
        /**
         * The claim about one round.
         *
         * @param found where the invariant leaves a choice, the contents of the cells to choose; {@link Value#NEVER}
         *     for any
         */
        Claim at(Term round, Function<Cell, Value> found);

        /** The invariant in words, for a report. */
        List<String> description();
    }

    /**
     * What holds at the start of a round.
     *
     * @param cells the contents of the cells that the loop changes
     * @param holds any other formula
     */
    record Claim(Map<Cell, Value> cells, Term holds) {}

    final SymbolicMachine machine;
    final Site site;

    /** The round of an outer loop in which this one runs. */
    final Round outer;

    /** The name of this loop in that round. */
    final String name;

    private final String place;
    private final Function<Term, Term> condition;
    private final Consumer<Term> body;

    /**
     * Creates the loop of the machine's current statement.
     *
     * @param condition for the number of a round, from 1, the formula that it happens
     * @param body runs the round with this number
     */
    Loop(SymbolicMachine machine, Function<Term, Term> condition, Consumer<Term> body) {
        this.machine = machine;
        this.site = Source.present(machine.site);
        this.outer = machine.round;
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
        for (int round = 1; ; round++) {
            Term number = Term.number(round);
            Term goesOn = test(number);
            if (goesOn.equals(Term.FALSE)) {
                return;
            } else if (!unrolls || !goesOn.equals(Term.TRUE)) {
                induction(number, Guess.of(this, number));
                return;
            } else if (round > MOST_UNROLLED) {
                throw new Refusal(
                        "a loop whose condition is true " + MOST_UNROLLED + " times",
                        "use an index or a size in the condition");
            }
            body.accept(number);
        }
    }

    private Term test(Term round) {
        machine.place = place;
        return machine.purely("a loop condition", () -> condition.apply(round));
    }

    /** What a round would do with these contents of some cells. The consumer gets its test. */
    Trial tried(Term round, Map<Cell, Value> contents, Consumer<Term> test) {
        return machine.trial(
                contents,
                () -> in(round, () -> {
                    test.accept(test(round));
                    body.accept(round);
                }));
    }

    private void in(Term round, Runnable code) {
        machine.round = outer.of(name, round);
        try {
            code.run();
        } finally {
            machine.round = outer;
        }
    }

    /**
     * The invariant holds at first, and any round that goes on keeps it. So it holds in the last round, which fails its
     * test or jumps out, and the run continues from there.
     */
    private void induction(Term first, Invariant invariant) {
        Map<Cell, Value> entry = new LinkedHashMap<>(machine.store);
        check(first, first, entry, invariant, "the loop invariant holds on entry");

        Term round = machine.fresh("round", Term.INT);
        Claim assumed = invariant.at(round, cell -> Value.NEVER);
        machine.assume(Term.and(between(first, round, MOST_ROUNDS), assumed.holds));
        machine.store.putAll(assumed.cells);
        in(
                round,
                () -> machine.under(test(round), () -> {
                    body.accept(round);
                    check(first, plus(round, ONE), entry, invariant, "each iteration preserves the loop invariant");
                    throw machine.dead();
                }));
    }

    /** Demands that the run is as the invariant says of a round. The cells that it omits are as before the loop. */
    private void check(Term first, Term round, Map<Cell, Value> entry, Invariant invariant, String what) {
        if (machine.values.isTrial) {
            return;
        }
        Claim claim = invariant.at(round, machine::read);
        List<String> details = invariant.description();
        Map<Cell, String> names = site.names(entry);
        Map<Cell, Value> expected = new LinkedHashMap<>(entry);
        expected.putAll(claim.cells);
        machine.place = place;
        machine.demand(between(first, round, MOST_ROUNDS), "the loop terminates within 2^31 iterations", details);
        machine.demand(claim.holds, what, details);
        expected.forEach((cell, value) -> machine.values.same(
                machine.read(cell),
                value,
                names.getOrDefault(cell, "an object"),
                (path, part) -> machine.demand(part, what + " for " + path, details)));
    }
}
