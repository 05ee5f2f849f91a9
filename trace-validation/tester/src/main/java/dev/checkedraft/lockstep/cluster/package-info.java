/**
 * Simulates a cluster over the lockstep protocol, with its network, disks, clients and faults.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.lockstep.cluster;
