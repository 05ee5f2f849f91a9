/**
 * Checks that the steps and reads of a trace are safe, and that its initial states can belong to one cluster.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.replay.safety;
