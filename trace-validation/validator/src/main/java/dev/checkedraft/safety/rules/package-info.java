/**
 * Checks Raft's safety from what servers tell each other, whether or not they follow the spec step by step. A vote, an
 * acknowledgement or a commit is a <i>promise</i>, and RaftMessages.tla has the rules that promises must obey. See
 * VERDICTS.md.
 *
 * <p>Read {@code Rule} first. {@code RuleTranslator} turns messages into {@code Promises}, and {@code RuleMonitor} checks
 * them, with the leaders' logs in {@code LeaderLogs}. {@code Grade} ranks findings, and {@code Acceptance} decides which
 * fail a run.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.safety.rules;
