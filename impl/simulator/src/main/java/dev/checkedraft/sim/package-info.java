/**
 * Deterministic simulation of a cluster, with its network and faults, driven by a schedule.
 *
 * <p>Start with {@code Simulation}, which executes decisions. Each {@code SimulatedNode} runs a {@code Server}
 * ({@code CoreServer} or {@code SimulatedRaftServer}) and injects its crashes. {@code Recovery} checks liveness, and
 * {@code Transcript} prints a run.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.sim;
