/**
 * Prints the specs as Lean definitions, and has Lean's kernel check the proof of their theorems. All of this package is
 * trusted.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof.lean;
