package dev.checkedraft.host.table;

/**
 * Names a request among all of a cluster.
 *
 * @param start a random number, not below 0, for one start of the node that a client has asked
 * @param number counts the requests of that start
 */
public record RequestId(long start, long number) {}
