/**
 * Optional features of a node: PreVote, CheckQuorum, leadership transfer, linearizable reads, leases, and voter changes
 * in several steps. Each class stands alone; {@code core} does not depend on them.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.options;
