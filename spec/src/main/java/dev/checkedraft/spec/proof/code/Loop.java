package dev.checkedraft.spec.proof.code;

import static dev.checkedraft.spec.proof.code.Arithmetic.ONE;
import static dev.checkedraft.spec.proof.code.Arithmetic.between;
import static dev.checkedraft.spec.proof.code.Arithmetic.plus;

import dev.checkedraft.spec.proof.code.Machine.Cell;
import dev.checkedraft.spec.proof.smt.Term;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A loop. Rounds that are sure to happen are unrolled, and the others are proved by induction.
 *
 * @param condition for the number of a round, from 1, the formula that it happens
 * @param body runs the round with this number
 */
record Loop(Machine machine, Function<Term, Term> condition, Consumer<Term> body) {
    private static final int MOST_UNROLLED = 100;

    /** No loop has more rounds; so each ends. */
    private static final Term MOST_ROUNDS = Term.number(1L << 31);

    /**
     * A claim about the start of each round. It is guessed, and then proved.
     *
     * @param cells for the number of a round, the contents of the cells that the loop changes
     * @param holds for the number of a round, any other formula
     */
    record Invariant(Function<Term, Map<Cell, Value>> cells, Function<Term, Term> holds) {}

    void run(boolean unrolls) {
        for (int round = 1; ; round++) {
            Term number = Term.number(round);
            Term goesOn = test(number);
            boolean isSure = unrolls && goesOn.equals(Term.TRUE);
            // A trial of an outer loop needs no exact result.
            if (goesOn.equals(Term.FALSE) || (machine.values.isTrial && !isSure)) {
                return;
            } else if (!isSure) {
                induction(number, new Guess(this, number).invariant());
                return;
            } else if (round > MOST_UNROLLED) {
                throw new Refusal("a loop whose test is true " + MOST_UNROLLED + " times", "test an index or a size");
            }
            body.accept(number);
        }
    }

    Term test(Term round) {
        return machine.purely("a loop's test", () -> condition.apply(round));
    }

    /**
     * The invariant holds at first, and any round that goes on keeps it. So it holds in the last round, which fails its
     * test or jumps out, and the run continues from there.
     */
    private void induction(Term first, Invariant invariant) {
        String place = machine.place;
        Map<Cell, Value> entry = new LinkedHashMap<>(machine.store);
        machine.check(reached(first, first, entry, invariant), "the loop's invariant holds at first");

        Term round = machine.fresh("round", Term.INT);
        machine.assume(Term.and(between(first, round, MOST_ROUNDS), invariant.holds.apply(round)));
        machine.store.putAll(invariant.cells.apply(round));
        Term outer = machine.round;
        machine.round = round;
        try {
            machine.under(test(round), () -> {
                body.accept(round);
                machine.place = place;
                machine.check(reached(first, plus(round, ONE), entry, invariant), "a round keeps the loop's invariant");
                throw machine.dead();
            });
        } finally {
            machine.round = outer;
        }
    }

    /** The formula that the run is as the invariant says of a round. The cells that it omits are as before the loop. */
    private Term reached(Term first, Term round, Map<Cell, Value> entry, Invariant invariant) {
        List<Term> parts = new ArrayList<>(List.of(between(first, round, MOST_ROUNDS), invariant.holds.apply(round)));
        Map<Cell, Value> expected = new LinkedHashMap<>(entry);
        expected.putAll(invariant.cells.apply(round));
        expected.forEach((cell, value) -> parts.add(machine.values.same(machine.read(cell), value)));
        return Term.and(parts);
    }
}
