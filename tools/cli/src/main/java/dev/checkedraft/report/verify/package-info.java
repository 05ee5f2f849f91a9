/**
 * Replays random runs of the simulator against the spec, for {@code raft verify} and {@code raft fuzz}; shrinks a failing
 * run, and writes all results as one HTML page.
 *
 * <p>Read {@code CheckedRun} first, then {@code CheckedRuns} and {@code FailingRun}. {@code Overview} is the text report,
 * and {@code Summary} the HTML page.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.report.verify;
