package dev.checkedraft.spec.proof.lean.core;

import javax.lang.model.type.TypeMirror;

/**
 * A translated expression.
 *
 * @param nullable whether its Lean type is an {@code Option}
 * @param borrowed whether it is the current content of a mutable collection. That must not be stored or returned,
 *     because Java would see later changes and Lean would not
 */
record Operand(String code, TypeMirror type, boolean nullable, boolean borrowed) {
    Operand(String code, TypeMirror type) {
        this(code, type, false, false);
    }
}
