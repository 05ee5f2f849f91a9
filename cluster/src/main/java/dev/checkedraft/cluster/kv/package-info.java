/**
 * The replicated key-value store: its commands, its state machine and its results.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.cluster.kv;
