/**
 * The results of model-checking runs: TLA+ values, and counterexamples as steps of Raft.
 *
 * <p>Read {@code CheckResult} and {@code CheckOutcome} first, then {@code Counterexample} and {@code TlaValue}.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.result;
