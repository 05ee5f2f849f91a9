/**
 * Deprecated, separate classes for a node's optional features: PreVote, CheckQuorum, leadership transfer, linearizable
 * reads, leases, and membership changes in several steps. They keep working, but {@code server.RaftServer} has all
 * these features, and enforces the rules that these classes leave to their caller.
 *
 * <p>Start with {@code NodeWithOptions}, which combines {@code PreVoting}, {@code CheckQuorum}, {@code Transfer} and
 * {@code VoterChange}. {@code ReadRounds} and {@code Lease} serve reads.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.options;
