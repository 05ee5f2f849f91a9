/**
 * Saves what the servers of an existing Raft were asked and what they answered in one schedule, and replays that
 * schedule from these answers, without the Raft.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.drive.transcript;
