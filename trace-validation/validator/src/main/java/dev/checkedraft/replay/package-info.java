/**
 * Replays a trace against the spec, as {@code RaftTrace.tla} defines it.
 *
 * <p>The frontier is the set of all spec states that explain the events so far. It can have several members, because
 * events may omit fields of messages and of the state. If no step from any of them matches an event, the trace
 * diverges from the spec there.
 *
 * <p>Read {@link dev.checkedraft.replay.Replay} first, which is the whole algorithm. {@code StepFinder} and {@code EventTrial}
 * find the steps for an event, {@code Assumption} describes how some omitted fields are guessed, and {@code ReplayChecks} checks
 * safety. {@code Untried}, {@code Resumption} and {@code MergingReplay} add retries, {@code --go-on} and {@code --merge}.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.replay;
