/**
 * Writes traces of other Raft implementations in Java. The implementation reports what each step stores and sends, and the events
 * are derived from these reports.
 *
 * <p>Start with {@code Emitter}. {@code EmittedState} and {@code ReportedLog} track what the trace already contains, and
 * {@code ObservedChanges} reconstructs the steps of a multi-threaded server.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.emit;
