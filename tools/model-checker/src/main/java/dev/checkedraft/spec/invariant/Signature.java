package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.invariant.Type.Kind;
import java.util.Collections;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The types of the arguments and the result of an operator of TLA+, or of a standard module. */
record Signature(List<Type> parameters, Type result) {
    /** An operator's signature, with fresh type variables; null if the operator is unknown or needs a special typing rule. */
    static @Nullable Signature of(String operator, int arity) {
        Type truth = Type.of(Kind.BOOLEAN);
        Type number = Type.of(Kind.NUMBER);
        Type any = Type.unknown();
        Type other = Type.unknown();
        Type set = Type.set(any);
        Type sequence = Type.sequence(any);
        Type function = Type.of(Kind.FUNCTION, any, other);
        return switch (operator) {
            case "TRUE",
                    "FALSE",
                    "$ConjList",
                    "$DisjList",
                    "\\land",
                    "\\lor",
                    "\\lnot",
                    "=>",
                    "\\equiv",
                    "[]",
                    "ENABLED" -> all(arity, truth, truth);
            case "$SquareAct", "$AngleAct" -> new Signature(List.of(truth, any), truth);
            case "=", "/=", "UNCHANGED" -> all(arity, any, truth);
            case "'", "$Nop" -> all(arity, any, any);
            case "+", "-", "*", "^", "%", "\\div", "-." -> all(arity, number, number);
            case "<", ">", "\\leq", "\\geq" -> all(arity, number, truth);
            case "..", "Nat", "Int" -> all(arity, number, Type.set(number));
            case "BOOLEAN" -> all(arity, truth, Type.set(truth));
            case "$SetEnumerate" -> all(arity, any, set);
            case "\\in", "\\notin" -> new Signature(List.of(any, set), truth);
            case "\\subseteq", "IsFiniteSet" -> all(arity, set, truth);
            case "\\union", "\\intersect", "\\" -> all(arity, set, set);
            case "SUBSET" -> all(arity, set, Type.set(set));
            case "UNION" -> all(arity, Type.set(set), set);
            case "Cardinality" -> all(arity, set, number);
            case "$SetOfFcns" -> new Signature(List.of(set, Type.set(other)), Type.set(function));
            case ":>" -> new Signature(List.of(any, other), function);
            case "@@" -> all(arity, function, function);
            case "Seq" -> all(arity, set, Type.set(sequence));
            case "Len" -> all(arity, sequence, number);
            case "Head" -> all(arity, sequence, any);
            case "Tail", "\\o" -> all(arity, sequence, sequence);
            case "Append" -> new Signature(List.of(sequence, any), sequence);
            case "SubSeq" -> new Signature(List.of(sequence, number, number), sequence);
            default -> null;
        };
    }

    private static Signature all(int arity, Type parameter, Type result) {
        return new Signature(Collections.nCopies(arity, parameter), result);
    }
}
