/**
 * A node's event loop, its connections to peers, and its HTTP API for clients.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.cluster.server;
