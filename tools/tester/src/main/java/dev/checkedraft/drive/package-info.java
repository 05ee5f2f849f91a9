/**
 * Executes a schedule on a cluster with a simulated network, and feeds the nodes' behavior to the checkers. An
 * {@link dev.checkedraft.drive.Adapter} connects each kind of Raft implementation. A message or write is
 * <i>described</i> if the implementation's adapter also reports it in the spec's terms.
 *
 * <p>Start with {@code ClusterRun}, which executes the decisions of a {@code Scheduler} on {@code DrivenNode}s.
 * {@code SpecChecker} validates the trace, {@code RunMonitor} checks safety, and {@code RecoveryCheck} checks liveness.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.drive;
