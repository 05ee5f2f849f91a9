/**
 * Checks a user's own invariants after every step of a trace or of a simulated run.
 *
 * <p>Read {@code Invariant} first, the entry point for tests. {@code FormulaMonitor} evaluates formulas on the events, with
 * the state that {@code ReportedVariables} and {@code ReportedHistory} rebuild from them. {@code RunSearch} simulates runs
 * to find a counterexample, and {@code ElectionRun} is one kind of run.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.invariant;
