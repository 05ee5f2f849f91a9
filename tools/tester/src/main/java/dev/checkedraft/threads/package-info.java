/**
 * Tests multi-threaded Raft servers: injects faults, generates client load and validates the trace.
 *
 * <p>Start with {@code ThreadedServer}, the adapter interface, and {@code ThreadedRun}. Each server runs in its
 * {@code Surroundings}. {@code FaultInjector} drives the run, and {@code ClientHistory} checks what clients observed.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.threads;
