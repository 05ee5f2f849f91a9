/**
 * Proves a TLA+ spec's theorems by induction, for any number of servers. A JSON <em>plan</em> lists the <em>claims</em>
 * to prove, and the facts that each proof may use. For each claim and each path through the next-state relation, the
 * prover generates <em>obligations</em>: SMT queries that Z3 must find unsatisfiable. docs/PROVER.md describes the
 * plans and the supported TLA+ subset.
 *
 * <p>Read in this order:
 *
 * <ol>
 *   <li>{@code Plan}, the file format, and {@code Claims}, which adds the inherited claims and rejects circular uses.
 *   <li>{@code Proof}, the entry point, and {@code Obligations}, which generates the queries.
 *   <li>{@code Prover}, which runs Z3, and {@code ProofCache}.
 *   <li>{@code Theorem}, {@code Assumptions} and {@code ProofModules}, which check that the plan proves what the spec's
 *       theorems state.
 *   <li>{@code PlanSearch}, which completes a plan's entries, and {@code Diagnosis}, which explains a failed proof with
 *       the help of {@code SmallStates}. Soundness does not depend on these classes.
 * </ol>
 *
 * <p>The subpackages {@code syntax}, {@code translation} and {@code smt} take TLA+ to SMT-LIB. {@code code} proves the
 * Java core, and {@code lean} supports the independent proofs in Lean.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof;
