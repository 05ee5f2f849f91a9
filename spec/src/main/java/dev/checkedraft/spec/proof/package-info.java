/**
 * Proves the properties in RaftProperties.tla for systems of any size: generates proof obligations from the spec's
 * syntax tree, and discharges them with an SMT solver.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof;
