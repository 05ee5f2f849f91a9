/**
 * Proves or refutes a user's own invariants for the spec, checks them on traces, and reports the results.
 *
 * <p>{@code InvariantSearch} and {@code ClusterSearch} combine testing and proof for Raft.tla and for Cluster.tla, and
 * collect the results in {@code FormulaAnswers}. {@code TraceFormulas} checks formulas on a trace.
 * {@code UnprovedClaims} explains a failed proof of the spec itself.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.report.invariant;
