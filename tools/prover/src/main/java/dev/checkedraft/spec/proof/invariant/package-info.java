/**
 * Proves a user's own invariants, which the package {@code spec.invariant} has parsed.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof.invariant;
