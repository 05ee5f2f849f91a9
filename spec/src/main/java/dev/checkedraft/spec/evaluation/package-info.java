/**
 * Evaluates the formulas of any module in given states, with TLC, in this JVM.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.evaluation;
