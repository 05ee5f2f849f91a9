/**
 * Simulates a cluster over the lockstep protocol, with its network, disks, clients and faults.
 *
 * <p>Start with {@code SimulatedCluster}. Each {@code Host} wraps one server, {@code ClusterFaults} injects the faults, and
 * {@code Clients} checks linearizability.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.lockstep.cluster;
