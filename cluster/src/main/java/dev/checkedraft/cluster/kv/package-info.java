/**
 * The replicated key-value store: commands, keys, client sessions and results.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.cluster.kv;
