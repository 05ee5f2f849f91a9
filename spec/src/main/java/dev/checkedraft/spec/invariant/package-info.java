/**
 * A user's own invariants: their text, their proof, and the models in which TLC may check them.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.invariant;
