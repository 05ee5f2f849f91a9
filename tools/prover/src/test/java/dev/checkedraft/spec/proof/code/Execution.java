package dev.checkedraft.spec.proof.code;

import com.microsoft.z3.Params;
import com.microsoft.z3.Solver;
import com.microsoft.z3.Status;
import dev.checkedraft.spec.proof.RepeatableContext;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Cell;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Check;
import dev.checkedraft.spec.proof.smt.Query;
import dev.checkedraft.spec.proof.smt.Term;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** One call on symbols, with all the ways in which it can end. It is compared with calls on the JVM. */
final class Execution {
    /** In place of the name of an exception. */
    static final String RETURNS = "";

    /**
     * A {@code throw}, or the end of the call.
     *
     * @param elsewhere the claim that no run ends here
     */
    record Ending(Check elsewhere, String exception, Value result, Map<Cell, Value> store) {}

    final SymbolicMachine machine;
    private final List<Ending> endings = new ArrayList<>();

    Execution(SymbolicMachine machine, Supplier<Value> call) {
        this.machine = machine;
        machine.onThrow = exception -> end(exception, Value.UNKNOWN);
        machine.run(() -> end(RETURNS, call.get()));
    }

    private void end(String exception, Value result) {
        machine.demand(Term.FALSE, "the end");
        Check elsewhere = machine.checks.remove(machine.checks.size() - 1);
        endings.add(new Ending(elsewhere, exception, result, new HashMap<>(machine.store)));
    }

    /** The claims that the call ends only in this way, and with an outcome of which this holds. */
    List<Check> endsOnly(String exception, Function<Ending, Term> outcome) {
        return atEachEnd(end -> end.exception.equals(exception) ? outcome.apply(end) : Term.FALSE);
    }

    /** The claims that it never does. */
    List<Check> endsNever(String exception, Function<Ending, Term> outcome) {
        return atEachEnd(end -> end.exception.equals(exception) ? Term.not(outcome.apply(end)) : Term.TRUE);
    }

    private List<Check> atEachEnd(Function<Ending, Term> claim) {
        return endings.stream()
                .map(end -> new Check(
                        "",
                        "",
                        Term.or(end.elsewhere.goal(), claim.apply(end)),
                        end.elsewhere.facts(),
                        0,
                        List.of(),
                        false))
                .toList();
    }

    /** Adds to a query that one of these claims is false, although the facts hold that its proof may use. */
    void deny(List<Check> claims, Query query) {
        Term which = machine.values.symbols.declared("denied", List.of(), Term.INT);
        Term known = machine.values.symbols.declared("facts", List.of(), Term.INT);
        for (int k = 0; k < machine.facts.size(); k++) {
            query.add(Term.implies(Arithmetic.less(Term.number(k), known), machine.facts.get(k)));
        }
        List<Term> choices = new ArrayList<>();
        for (Check claim : claims) {
            Term isDenied = Term.equal(which, Term.number(choices.size()));
            choices.add(Term.and(isDenied, Term.equal(known, Term.number(claim.facts()))));
            query.addNegation(Term.and(isDenied, claim.goal()));
        }
        query.add(Term.or(choices));
    }

    /** Whether Z3 finds a contradiction. Unlike the prover it tries only once, since half of the queries have none. */
    static boolean isRefuted(String query, int effort, RepeatableContext context) {
        Solver solver = context.mkSimpleSolver();
        Params params = context.mkParams();
        params.add("mbqi", false);
        params.add("rlimit", effort);
        solver.setParameters(params);
        solver.add(context.parse(query.replace("(set-logic ALL)\n", "").replace("(check-sat)\n", "")));
        return solver.check() == Status.UNSATISFIABLE;
    }
}
