package dev.checkedraft.spec.proof.smt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.checkedraft.spec.proof.smt.Term.Variable;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NormalFormTest {
    private static final Variable X = new Variable("x_1", Term.INT);

    @Test
    void noOperatorHasTheCanonicalFormOfAQuantifier() {
        Term p = Term.apply("p", Term.BOOL, X);
        Term all = Term.forall(List.of(X), p);
        assertNotEquals(Symbols.canonical(all), Symbols.canonical(Term.apply("A", Term.BOOL, X, p)));
    }

    @Test
    void aSubstitutionCapturesNoVariable() {
        Variable y = new Variable("y_2", Term.INT);
        Term isLeast = Term.forall(List.of(X), Term.atMost(y, X));
        assertEquals(Set.of(X), Term.substitute(isLeast, Map.of(y, X)).free());
    }

    @Test
    void twoQuantifiersOfOneVariableStayApart() {
        Term p = Term.apply("p", Term.BOOL, X);
        Term isUniform = Term.forall(List.of(X), Term.or(p, Term.forall(List.of(X), Term.not(p))));
        assertEquals(1, NormalForm.goals(isUniform).size());
    }

    @Test
    void anEquationOfNumbersIsNoEquivalence() {
        Term condition = Term.exists(List.of(X), Term.apply("p", Term.BOOL, X));
        Term formula = Term.equal(Term.number(1), Term.ite(condition, Term.number(1), Term.number(2)));
        assertThrows(UntranslatableException.class, () -> NormalForm.clauses(formula));
    }
}
