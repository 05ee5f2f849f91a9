/**
 * Replays a trace by evaluating the spec's actions.
 *
 * <p>The frontier is the set of all spec states that explain the events so far. It can have several members, because
 * events may omit fields of messages and of the state. If no step from any of them agrees with an event, the trace
 * diverges from the spec there.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.replay;
