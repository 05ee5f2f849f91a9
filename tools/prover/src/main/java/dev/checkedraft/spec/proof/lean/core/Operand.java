package dev.checkedraft.spec.proof.lean.core;

import javax.lang.model.type.TypeMirror;

/**
 * A Java expression, translated to Lean.
 *
 * @param code the Lean text
 * @param nullable whether the Lean type is an {@code Option}
 * @param borrowed whether the value is the current content of a mutable collection. Such a value must not be stored or
 *     returned, because Java would see later changes and Lean would not
 */
record Operand(String code, TypeMirror type, boolean nullable, boolean borrowed) {
    Operand(String code, TypeMirror type) {
        this(code, type, false, false);
    }
}
