package dev.checkedraft.spec.proof.code;

import static dev.checkedraft.spec.proof.code.Arithmetic.ONE;
import static dev.checkedraft.spec.proof.code.Arithmetic.ZERO;
import static dev.checkedraft.spec.proof.code.Arithmetic.atMost;
import static dev.checkedraft.spec.proof.code.Arithmetic.between;
import static dev.checkedraft.spec.proof.code.Arithmetic.equal;
import static dev.checkedraft.spec.proof.code.Arithmetic.less;
import static dev.checkedraft.spec.proof.code.Arithmetic.minus;
import static dev.checkedraft.spec.proof.code.Arithmetic.plus;
import static dev.checkedraft.spec.proof.code.Arithmetic.times;
import static dev.checkedraft.spec.proof.code.Value.UNKNOWN;

import dev.checkedraft.spec.proof.code.Value.Prim;
import dev.checkedraft.spec.proof.smt.Term;
import java.math.BigInteger;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;

/**
 * Models Java's operators on numbers and booleans, which are named as in javac's {@code Tree.Kind}. Arithmetic is
 * proved not to overflow, so that it matches the spec's unbounded integers. Bitwise operations, and arithmetic on
 * unknown numbers, give an unknown result and are not checked for overflow.
 */
record Operators(SymbolicMachine machine) {
    Value unary(String operator, Value operand, TypeMirror type) {
        return switch (operator) {
            case "LOGICAL_COMPLEMENT" -> new Prim(Term.not(machine.term(operand, Term.BOOL)));
            case "UNARY_PLUS" -> operand;
            case "UNARY_MINUS" -> binary("MINUS", new Prim(ZERO), operand, type);
            case "BITWISE_COMPLEMENT" -> UNKNOWN;
            default -> throw unsupported(operator, type);
        };
    }

    /** Applies a binary operator. {@code type} is the result's type or, for a comparison, an operand's type. */
    Value binary(String operator, Value left, Value right, TypeMirror type) {
        if (!type.getKind().isPrimitive()) {
            throw new Refusal("+= on a string", "write s = s + ...");
        } else if (type.getKind() == TypeKind.BOOLEAN) {
            return new Prim(logic(operator, machine.term(left, Term.BOOL), machine.term(right, Term.BOOL), type));
        }
        if (operator.equals("DIVIDE") || operator.equals("REMAINDER")) {
            machine.check(Term.not(equal(machine.term(right, Term.INT), ZERO)), "no division by zero");
        }
        // A number that is unknown on only some paths can still be compared exactly on the other paths.
        boolean isUnknown = operator.matches(".*(THAN|EQUAL).*")
                ? left.equals(UNKNOWN) || right.equals(UNKNOWN)
                : left.mayBeUnknown() || right.mayBeUnknown();
        if (isUnknown || operator.matches("AND|OR|XOR")) {
            return UNKNOWN;
        }
        Term a = machine.term(left, Term.INT);
        Term b = machine.term(right, Term.INT);
        return switch (operator) {
            case "PLUS" -> fitting(new Prim(plus(a, b)), type);
            case "MINUS" -> fitting(new Prim(minus(a, b)), type);
            case "MULTIPLY" -> fitting(new Prim(times(a, b)), type);
            case "DIVIDE" -> isPositive(b) ? fitting(new Prim(quotient(a, b)), type) : UNKNOWN;
            case "REMAINDER" -> isPositive(b) ? fitting(new Prim(minus(a, times(b, quotient(a, b)))), type) : UNKNOWN;
            case "LEFT_SHIFT", "RIGHT_SHIFT", "UNSIGNED_RIGHT_SHIFT" -> shift(operator, left, b, type);
            case "LESS_THAN" -> new Prim(less(a, b));
            case "GREATER_THAN" -> new Prim(less(b, a));
            case "LESS_THAN_EQUAL" -> new Prim(atMost(a, b));
            case "GREATER_THAN_EQUAL" -> new Prim(atMost(b, a));
            case "EQUAL_TO" -> new Prim(equal(a, b));
            case "NOT_EQUAL_TO" -> new Prim(Term.not(equal(a, b)));
            default -> throw unsupported(operator, type);
        };
    }

    /**
     * Models a shift by a constant from 0 to 30 as a multiplication or division by a power of two, and checks that the
     * number is not negative. Any other shift has an unknown result.
     */
    private Value shift(String operator, Value number, Term distance, TypeMirror type) {
        BigInteger bits = Arithmetic.constant(distance);
        if (bits == null || bits.signum() < 0 || bits.compareTo(BigInteger.valueOf(30)) > 0) {
            return UNKNOWN;
        }
        machine.check(atMost(ZERO, machine.term(number, Term.INT)), "no shift of a negative number");
        Prim power = new Prim(Term.number(1L << bits.intValue()));
        return binary(operator.equals("LEFT_SHIFT") ? "MULTIPLY" : "DIVIDE", number, power, type);
    }

    private static Term logic(String operator, Term a, Term b, TypeMirror type) {
        return switch (operator) {
            case "AND" -> Term.and(a, b);
            case "OR" -> Term.or(a, b);
            case "EQUAL_TO" -> Term.equal(a, b);
            case "XOR", "NOT_EQUAL_TO" -> Term.not(Term.equal(a, b));
            default -> throw unsupported(operator, type);
        };
    }

    /**
     * Checks that a number fits into {@code type}, which must be {@code int} or {@code long}, and returns the number.
     * An unknown number is not checked.
     */
    Value fitting(Value number, TypeMirror type) {
        if (type.getKind() != TypeKind.INT && type.getKind() != TypeKind.LONG) {
            throw unsupported("a conversion", type);
        } else if (number.mayBeUnknown()) {
            return UNKNOWN;
        }
        int bits = type.getKind() == TypeKind.INT ? 32 : 64;
        machine.check(Arithmetic.fits(machine.term(number, Term.INT), bits), "no overflow of " + type.getKind());
        return number;
    }

    private static boolean isPositive(Term divisor) {
        BigInteger constant = Arithmetic.constant(divisor);
        return constant != null && constant.signum() > 0;
    }

    /** Java's division of {@code a} by the positive constant {@code b}, which rounds towards zero. */
    private Term quotient(Term a, Term b) {
        return machine.values.defined("quotient", Term.INT, quotient -> {
            Term rest = minus(a, times(b, quotient));
            return Term.ite(atMost(ZERO, a), between(ZERO, rest, minus(b, ONE)), between(minus(ONE, b), rest, ZERO));
        });
    }

    private static Refusal unsupported(String operator, TypeMirror type) {
        return new Refusal(operator + " for " + type, "compute with int and long");
    }
}
