package dev.checkedraft.spec.proof;

import com.microsoft.z3.BoolExpr;
import com.microsoft.z3.Context;
import com.microsoft.z3.FuncDecl;
import com.microsoft.z3.Solver;
import com.microsoft.z3.Sort;
import com.microsoft.z3.Symbol;
import java.util.ArrayList;
import java.util.List;

/**
 * A Z3 context whose searches do not depend on garbage collection. Z3's Java API frees a term once the collector has
 * found it unreachable. Later terms then reuse its ID, and IDs steer the search. So this context keeps its solvers and
 * parsed formulas reachable. To free a solver's memory at a fixed point, call {@link Solver#reset}.
 */
public final class RepeatableContext extends Context {
    private final List<Object> reachable = new ArrayList<>();

    @Override
    public Solver mkSimpleSolver() {
        Solver solver = super.mkSimpleSolver();
        reachable.add(solver);
        return solver;
    }

    /** Parses SMT-LIB declarations and assertions. */
    public BoolExpr[] parse(String commands) {
        BoolExpr[] formulas =
                parseSMTLIB2String(commands, new Symbol[0], new Sort[0], new Symbol[0], new FuncDecl<?>[0]);
        reachable.add(formulas);
        return formulas;
    }
}
