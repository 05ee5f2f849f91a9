/**
 * Translates expressions and steps of a TLA+ spec from SANY's syntax tree to SMT-LIB 2.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof.translation;
