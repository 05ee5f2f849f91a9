/**
 * Runs a schedule on a cluster, simulates its network, and checks what the nodes do against the spec. An {@link
 * dev.checkedraft.drive.Adapter} connects each kind of Raft implementation.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.drive;
