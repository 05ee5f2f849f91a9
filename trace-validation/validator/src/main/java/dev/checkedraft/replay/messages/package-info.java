/**
 * Stores the messages that the servers of a trace sent, and finds those that they may have sent without an event.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.replay.messages;
