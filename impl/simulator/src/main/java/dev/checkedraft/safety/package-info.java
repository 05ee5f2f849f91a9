/**
 * Safety and timing properties of a cluster, and the checkers that verify them after every step.
 *
 * <p>Start with {@code Property}, which lists them. {@code SafetyChecker} checks each {@code Observation} of a node, and compares
 * logs with a {@code LogForest}. {@code TimerChecker} checks timeouts and heartbeats, and {@code ProgressCheck} checks liveness
 * after faults end.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.safety;
