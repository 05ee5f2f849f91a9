/**
 * Builds SMT-LIB 2 queries. Formulas are split into clauses, and the prover chooses each quantified clause's triggers
 * itself, so that proofs do not depend on a solver's heuristics. A query includes only the definitions and axioms that
 * its terms can trigger.
 *
 * <p>Read in this order:
 *
 * <ol>
 *   <li>{@code Term}, the SMT terms, and {@code Kind}, the types of the spec's values.
 *   <li>{@code Symbols}, the declared functions and their definitions, and {@code Theory}, the axioms.
 *   <li>{@code NormalForm} and {@code Triggers}: clause form, Skolemization and trigger selection.
 *   <li>{@code Query}, which assembles the text for the solver.
 * </ol>
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof.smt;
