/**
 * One node of the demo: a {@code RaftHost} that runs the key-value store, with an HTTP API for clients.
 *
 * <p>Read {@code Node} first, then {@code HttpApi}, which routes requests, and {@code HostRequests}, which passes them
 * to the host.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.cluster.server;
