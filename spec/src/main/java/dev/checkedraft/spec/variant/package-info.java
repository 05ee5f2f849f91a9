/**
 * Checks an edited Raft.tla as it is written, by random walks.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.variant;
