/**
 * Tests a cluster of processes under faults: checks the clients' history for linearizability, and the nodes' traces and
 * state.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.cluster.torture;
