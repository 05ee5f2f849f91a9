/**
 * Compiles actions of a TLA+ specification to Java closures over TLC's values, as a fast replacement for its
 * interpreter. TLC remains the reference: tests compare the results with it, and it evaluates what cannot be compiled.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.replay.eval;
