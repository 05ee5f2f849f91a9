/**
 * Parses a user's own invariants, proves them, and builds the models in which TLC searches for counterexamples.
 *
 * <p>Read {@code Formulas} first. It parses the text with {@code FormulaText} and {@code FormulaModule}, and checks it with
 * {@code TypeCheck}. Then read {@code FormulaProof} for the proof, and {@code FormulaModel} for TLC.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.invariant;
