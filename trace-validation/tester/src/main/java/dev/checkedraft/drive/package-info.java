/**
 * Executes a schedule on a cluster with a simulated network, and feeds the nodes' behavior to the checkers. An
 * {@link dev.checkedraft.drive.Adapter} connects each kind of Raft implementation.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.drive;
