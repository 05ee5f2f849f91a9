package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.code.SymbolicMachine.Check;
import dev.checkedraft.spec.proof.smt.Query;
import dev.checkedraft.spec.proof.smt.Term;
import java.util.ArrayList;
import java.util.List;

/** The clauses that the checks of one call may assume. Each query gets only some of them, to keep the solver fast. */
final class Premises {
    /**
     * A clause that a check may assume.
     *
     * @param fact the index in {@link SymbolicMachine#facts} of the fact that contains the clause; -1 for a
     *     precondition
     */
    private record Premise(int fact, Term clause, boolean hasLargeNumber, boolean hasQuantifier) {}

    private final List<Premise> all = new ArrayList<>();

    Premises(List<Term> given, List<Term> facts) {
        given.forEach(clause -> add(-1, clause));
        for (int fact = 0; fact < facts.size(); fact++) {
            for (Term clause : Query.prepared(facts.get(fact))) {
                add(fact, clause);
            }
        }
    }

    private void add(int fact, Term clause) {
        all.add(new Premise(fact, clause, hasLargeNumber(clause), Term.hasQuantifier(clause)));
    }

    /**
     * Adds to a query the premises that precede a check. Clauses with large constants such as 2^31 are optional,
     * because they slow the solver down and matter only for overflow.
     */
    void addTo(Query query, Check check, boolean withLargeNumbers) {
        for (Premise premise : all) {
            boolean isForgotten = premise.hasQuantifier && 0 <= premise.fact && premise.fact < check.forgotten();
            if (premise.fact < check.facts() && !isForgotten && (withLargeNumbers || !premise.hasLargeNumber)) {
                query.addAll(List.of(premise.clause), premise.fact < 0 ? "given" : "the code");
            }
        }
    }

    static boolean hasLargeNumber(Term term) {
        return Term.contains(
                term,
                part -> part instanceof Term.Apply apply
                        && apply.function().length() > 9
                        && Character.isDigit(apply.function().charAt(0)));
    }
}
