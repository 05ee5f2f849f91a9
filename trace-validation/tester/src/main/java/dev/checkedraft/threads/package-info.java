/**
 * Tests multi-threaded Raft servers: injects faults, generates client load and validates the trace.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.threads;
