/**
 * Validates a trace with TLC alone, as a TLA+ module that extends the unmodified RaftTrace.tla.
 *
 * <p>Read {@code TraceModule} first. {@code Behavior} finds the spec states of a trace, and {@code Itf} exports them.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.report.tlaexport;
