/**
 * Terms of SMT-LIB 2, their conversion to clauses with triggers, and the axioms.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof.smt;
