/**
 * The interfaces between the host and a replicated service.
 *
 * <p>A service implements {@code StateMachine}, and keeps its state in a {@code Table}. Clients call it through
 * {@code RaftClient}, and a failed request gives a {@code RaftException}.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.host.service;
