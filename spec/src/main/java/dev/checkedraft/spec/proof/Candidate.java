package dev.checkedraft.spec.proof;

import com.microsoft.z3.BoolSort;
import com.microsoft.z3.Expr;
import com.microsoft.z3.IntSort;
import com.microsoft.z3.Model;
import com.microsoft.z3.enumerations.Z3_decl_kind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Reads from a Z3 model the values of the integers and booleans in an obligation: a candidate counterexample. */
final class Candidate {
    private static final int MOST = 60;

    private Candidate() {}

    static List<String> lines(Model model, Expr<?>... assertions) {
        Set<Expr<?>> terms = new LinkedHashSet<>();
        for (Expr<?> assertion : assertions) {
            collect(assertion, terms);
        }
        List<String> lines = new ArrayList<>();
        for (Expr<?> term : terms) {
            if (lines.size() < MOST && (term.getSort() instanceof IntSort || term.getSort() instanceof BoolSort)) {
                lines.add(text(term) + " = " + model.eval(term, true));
            }
        }
        return lines;
    }

    private static void collect(Expr<?> term, Set<Expr<?>> terms) {
        if (!term.isApp()) {
            return;
        }
        if (term.getFuncDecl().getDeclKind() == Z3_decl_kind.Z3_OP_UNINTERPRETED) {
            terms.add(term);
        }
        for (Expr<?> part : term.getArgs()) {
            collect(part, terms);
        }
    }

    /** Formats a term similarly to TLA+: {@code currentTerm[i]}. */
    private static String text(Expr<?> term) {
        if (!term.isApp() || term.getNumArgs() == 0) {
            return term.toString().replace("|", "");
        }
        String name = term.getFuncDecl().getName().toString();
        List<String> arguments = new ArrayList<>();
        for (Expr<?> part : term.getArgs()) {
            arguments.add(text(part));
        }
        if (name.startsWith("Message.") || name.startsWith("Entry.")) {
            return arguments.get(0) + name.substring(name.indexOf('.'));
        }
        if (name.startsWith("at.")) {
            return arguments.get(0) + "[" + arguments.get(1) + "]";
        }
        if (name.startsWith("len.")) {
            return "Len(" + arguments.get(0) + ")";
        }
        return name + "[" + String.join(", ", arguments) + "]";
    }
}
