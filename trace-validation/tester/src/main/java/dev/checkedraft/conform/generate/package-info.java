/**
 * Generates the workloads and faults of {@code raft conform}: cluster setups, random steps and structured scenarios.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.conform.generate;
