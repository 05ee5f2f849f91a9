/**
 * Compiles TLA+ actions to Java closures over TLC's values, as a fast replacement for TLC's interpreter. TLC remains
 * the reference: tests compare the results with TLC's, and TLC evaluates whatever cannot be compiled.
 *
 * <p>Read in the order of the pipeline:
 *
 * <ol>
 *   <li>{@code CompiledAction} is the entry point and the result.
 *   <li>{@code Compiler} turns TLC's syntax tree into an {@code ExpressionTree}, which can be stored as text.
 *   <li>{@code Linker} turns that tree into a {@code CompiledExpression}, using the closures in {@code OperatorCode}.
 *   <li>The closures run on an {@code EvaluationFrame}.
 * </ol>
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.replay.eval;
