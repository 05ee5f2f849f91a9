/**
 * Optional features of a node, one by one: PreVote, CheckQuorum, leadership transfer, linearizable reads, leases, and
 * voter changes in several steps. They keep working, but are deprecated: {@code server.RaftServer} has them all, and
 * keeps the rules that these classes leave to their caller.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.options;
