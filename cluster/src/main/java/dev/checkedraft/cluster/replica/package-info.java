/**
 * A node without clock, thread or socket: drives the core, and answers clients and peers.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.cluster.replica;
