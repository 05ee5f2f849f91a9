/**
 * Snapshots: compacts a node's log, and sends the state machine in parts to followers that need compacted entries.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.cluster.snapshot;
