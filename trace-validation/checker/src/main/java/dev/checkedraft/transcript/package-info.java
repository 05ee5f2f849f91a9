/**
 * Saves what the servers of an existing Raft were asked and what they answered in one schedule, and replays that
 * schedule from these answers, without the Raft.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.transcript;
