/**
 * A whole Raft server without I/O. Begin with {@link dev.checkedraft.server.RaftServer}.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.server;
