/**
 * Checks the rules of RaftMessages.tla on a recorded run: a log of messages, or a trace that has diverged. See
 * MESSAGES.md.
 *
 * <p>The promises of the servers are collected by term ({@code RecordedPromises}), and then given to a {@code RuleMonitor} in the
 * order of their terms ({@code PromiseReplay}). So the order between servers does not matter.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.safety.recorded;
