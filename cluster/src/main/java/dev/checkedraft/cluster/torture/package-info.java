/**
 * Fault injection for a cluster of real processes. It checks the clients' history for linearizability, and the nodes'
 * traces and state.
 *
 * <p>Read {@code Torture} first. {@code ClusterProcesses} runs the nodes behind {@code Proxy} links,
 * {@code ProcessFaults} and {@code DiskFaults} inject the faults, and {@code LoadClients} records the history for
 * {@code Linearizability}.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.cluster.torture;
