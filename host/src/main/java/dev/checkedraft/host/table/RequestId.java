package dev.checkedraft.host.table;

/**
 * Identifies a client request uniquely within a cluster.
 *
 * @param start the incarnation ID of the node that received the request: a random, non-negative number chosen at
 *     startup
 * @param number the request's sequence number within that incarnation
 */
public record RequestId(long start, long number) {}
