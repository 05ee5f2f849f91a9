/**
 * Parses a user's own invariants, and builds the models in which TLC searches for counterexamples.
 *
 * <p>Read {@code Formulas} first. It parses the text with {@code FormulaText} and {@code FormulaModule}, and checks it with
 * {@code TypeCheck}. Then read {@code FormulaModel} for TLC. The proof is in {@code spec.proof.invariant}.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.invariant;
