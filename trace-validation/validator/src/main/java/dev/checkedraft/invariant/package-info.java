/**
 * Checks a user's own invariants after every step of a trace or of a simulated run.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.invariant;
