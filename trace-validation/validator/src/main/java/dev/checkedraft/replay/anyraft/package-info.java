/**
 * Decides which steps of {@code AnyRaft.tla} explain an event, and which facts a trace leaves open.
 *
 * <p>A choice is behavior that {@code AnyRaft.tla} allows and {@code Raft.tla} does not, such as ignoring a message.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.replay.anyraft;
