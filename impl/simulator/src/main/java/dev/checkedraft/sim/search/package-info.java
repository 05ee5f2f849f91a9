/**
 * Generates random and bug-seeking schedules, and shrinks failing ones.
 *
 * <p>Start with {@code RunPart}, which plans the runs of {@code raft verify}. {@code RandomSchedules} draws each run's decisions
 * with the probabilities of a {@code FaultProfile}, and the {@code ...Moves} classes add short scripts. {@code Minimizer} shrinks
 * a failing schedule.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.sim.search;
