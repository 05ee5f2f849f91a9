package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.smt.Term.Apply;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Builds SMT terms over unbounded integers. Sums are simplified, so that {@code (k - 1) + 1} becomes {@code k} and
 * triggers can match it.
 */
final class Arithmetic {
    static final Term ZERO = Term.number(0);
    static final Term ONE = Term.number(1);

    private Arithmetic() {}

    static Term plus(Term a, Term b) {
        return folded(Term.apply("+", Term.INT, a, b));
    }

    static Term minus(Term a, Term b) {
        return folded(Term.apply("-", Term.INT, a, b));
    }

    static Term times(Term a, Term b) {
        return folded(Term.apply("*", Term.INT, a, b));
    }

    static Term atMost(Term a, Term b) {
        return folded(Term.atMost(a, b));
    }

    static Term less(Term a, Term b) {
        return Term.not(atMost(b, a));
    }

    static Term equal(Term a, Term b) {
        return folded(Term.equal(a, b));
    }

    static Term between(Term low, Term middle, Term high) {
        return Term.and(atMost(low, middle), atMost(middle, high));
    }

    /** The formula that {@code number} is in the range of a signed integer type that is {@code bits} wide. */
    static Term fits(Term number, int bits) {
        BigInteger limit = BigInteger.TWO.pow(bits - 1);
        return between(number(limit.negate()), number, number(limit.subtract(BigInteger.ONE)));
    }

    /** Simplifies every sum and integer comparison in a term, at any depth. */
    static Term normal(Term term) {
        return folded(Term.map(term, Arithmetic::normal));
    }

    /** The value of a term that simplifies to an integer constant; null for any other term. */
    static @Nullable BigInteger constant(Term term) {
        Map<Term, BigInteger> sum = summands(term);
        sum.putIfAbsent(ONE, BigInteger.ZERO);
        return sum.size() == 1 ? sum.get(ONE) : null;
    }

    static Term number(BigInteger n) {
        return n.signum() < 0 ? Term.apply("-", Term.INT, ZERO, Term.number(n.negate())) : Term.number(n);
    }

    private static Term folded(Term term) {
        if (term instanceof Apply comparison && (comparison.is("=") || comparison.is("<="))) {
            Term a = comparison.argument(0);
            Term b = comparison.argument(1);
            if (isWord(a) && isWord(b)) {
                return Term.bool(a.equals(b));
            }
            BigInteger difference = a.sort().equals(Term.INT) ? constant(minus(a, b)) : null;
            return difference == null
                    ? term
                    : Term.bool(comparison.is("=") ? difference.signum() == 0 : difference.signum() <= 0);
        }
        if (!term.sort().equals(Term.INT)) {
            return term;
        }
        Map<Term, BigInteger> sum = summands(term);
        BigInteger constant = sum.getOrDefault(ONE, BigInteger.ZERO);
        sum.remove(ONE);
        Term all = null;
        for (Map.Entry<Term, BigInteger> summand : sum.entrySet()) {
            Term product = summand.getValue().equals(BigInteger.ONE)
                    ? summand.getKey()
                    : Term.apply("*", Term.INT, number(summand.getValue()), summand.getKey());
            all = all == null ? product : Term.apply("+", Term.INT, all, product);
        }
        if (all == null) {
            return number(constant);
        }
        return constant.signum() == 0 ? all : Term.apply("+", Term.INT, all, number(constant));
    }

    private static boolean isWord(Term term) {
        return term instanceof Apply apply && apply.function().startsWith("\"");
    }

    /**
     * Decomposes a term into a linear sum, as a map from each summand to its nonzero coefficient. The constant part is
     * the coefficient of {@link #ONE}.
     */
    static Map<Term, BigInteger> summands(Term term) {
        Map<Term, BigInteger> sum = new LinkedHashMap<>();
        collect(term, BigInteger.ONE, sum);
        sum.values().removeIf(factor -> factor.signum() == 0);
        return sum;
    }

    private static void collect(Term term, BigInteger factor, Map<Term, BigInteger> sum) {
        if (term instanceof Apply apply && apply.arguments().size() == 2 && (apply.is("+") || apply.is("-"))) {
            collect(apply.argument(0), factor, sum);
            collect(apply.argument(1), apply.is("+") ? factor : factor.negate(), sum);
            return;
        }
        if (term instanceof Apply product && product.is("*")) {
            for (int k = 0; k < 2; k++) {
                BigInteger n = constant(product.argument(k));
                if (n != null) {
                    collect(product.argument(1 - k), factor.multiply(n), sum);
                    return;
                }
            }
        }
        if (term instanceof Apply numeral
                && Character.isDigit(numeral.function().charAt(0))) {
            sum.merge(ONE, factor.multiply(new BigInteger(numeral.function())), BigInteger::add);
        } else {
            sum.merge(term, factor, BigInteger::add);
        }
    }
}
