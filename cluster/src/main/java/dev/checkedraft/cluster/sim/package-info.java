/**
 * Runs the host's {@code Replica}s as servers of the deterministic simulator, in one thread.
 *
 * <p>Read {@code ReplicaProvider} first, which creates a {@code ReplicaDisk} per node. Each start of a node gives a
 * {@code ReplicaServer}. {@code SimulatedClients} makes requests and checks their results, and {@code Backups} checks
 * backup and restore.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.cluster.sim;
