/**
 * Generates the workloads and faults of {@code raft conform}: cluster setups, random steps and structured scenarios.
 *
 * <p>Start with {@code RandomRun}, which selects a {@code ...Steps} class or a {@code Scenario}. Read {@code Phase} before
 * {@code Scenario}. Phases come from {@code PhaseGenerator}, {@code ScenarioPrefixes} and {@code DirectedScenario}.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.conform.generate;
