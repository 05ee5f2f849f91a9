/**
 * Evaluates the formulas of any module in given states, with TLC, in this JVM.
 *
 * <p>Read {@code Evaluator} and {@code State}, which are the API. {@code FailingPart} says why a formula fails. The classes
 * whose names begin with {@code Tlc} implement the API on TLC's internals.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.evaluation;
