/**
 * The cluster's nodes as servers of the simulator, in one thread.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.cluster.sim;
