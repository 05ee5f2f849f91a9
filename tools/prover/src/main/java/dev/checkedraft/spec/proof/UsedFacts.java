package dev.checkedraft.spec.proof;

import com.microsoft.z3.BoolExpr;
import com.microsoft.z3.Solver;
import com.microsoft.z3.Status;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Finds which of an obligation's facts its proof needs, from the solver's unsatisfiable core. */
final class UsedFacts {
    /**
     * A low effort limit. A proof that needs no hints is cheap, while a failing attempt with all facts
     * assumed often uses up its whole limit.
     */
    static final int LIMIT = Prover.LIMIT / 16;

    private static final Prover EASY = new Prover(1, LIMIT, 0);

    private static final String ASSERT = "(assert ";
    private static final String ORIGIN = ") ; ";
    private static final String USE = "use ";

    private UsedFacts() {}

    /** The facts that the proofs of all these obligations use; null if one of them is not proved. */
    static @Nullable Set<String> ofAll(List<Obligation> obligations) {
        Set<String> all = new LinkedHashSet<>();
        for (Obligation obligation : obligations) {
            Set<String> used = of(obligation);
            if (used == null) {
                return null;
            }
            all.addAll(used);
        }
        return all;
    }

    /** The facts in {@code obligation.uses()} that are in the unsatisfiable core; null if the solver finds no proof. */
    static @Nullable Set<String> of(Obligation obligation) {
        return of(obligation, LIMIT);
    }

    static @Nullable Set<String> of(Obligation obligation, int limit) {
        StringBuilder text = new StringBuilder();
        Set<String> facts = new LinkedHashSet<>();
        for (String line : Prover.commands(obligation.text()).split("\n", -1)) {
            int end = line.lastIndexOf(ORIGIN);
            String origin = end < 0 ? "" : line.substring(end + ORIGIN.length());
            if (!obligation.uses().contains(origin)) {
                text.append(line).append('\n');
                continue;
            }
            if (facts.add(origin)) {
                text.append("(declare-const |" + USE + origin + "| Bool)\n");
            }
            text.append("(assert (=> |" + USE + origin + "| " + line.substring(ASSERT.length(), end) + "))\n");
        }
        // Use a fresh context. Z3's search depends on a context's history, so sharing one would let other claims change
        // the result.
        try (RepeatableContext context = new RepeatableContext()) {
            return core(text.toString(), facts, context, limit);
        }
    }

    private static @Nullable Set<String> core(
            String commands, Set<String> facts, RepeatableContext context, int limit) {
        Solver solver = EASY.solver(context, limit);
        solver.add(context.parse(commands));
        BoolExpr[] assumed =
                facts.stream().map(fact -> context.mkBoolConst(USE + fact)).toArray(BoolExpr[]::new);
        if (solver.check(assumed) != Status.UNSATISFIABLE) {
            return null;
        }
        Set<String> used = new LinkedHashSet<>();
        for (BoolExpr fact : solver.getUnsatCore()) {
            used.add(fact.getFuncDecl().getName().toString().substring(USE.length()));
        }
        return used;
    }
}
