/**
 * The trace format: one event for each input that a server handled, stored as NDJSON.
 *
 * <p>Start with {@code TraceHeader} and {@code TraceEvent}, then {@code TraceReader} and {@code TraceWriter}. {@code Tracer}
 * produces the events of the core, and {@code ServerTracer} those of a {@code RaftServer}.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.trace;
