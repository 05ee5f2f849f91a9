/**
 * Coordinates {@code raft conform}: plans runs, searches for safety violations, shrinks failures and builds reports.
 *
 * <p>Start with {@code Conformance}. {@code RunPlanner} chooses the runs, a {@code TestCluster} executes them, and
 * {@code FailureLog} collects their findings. {@code Investigation}, {@code Shrinker} and {@code Reports} turn the findings into
 * a report.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.conform;
