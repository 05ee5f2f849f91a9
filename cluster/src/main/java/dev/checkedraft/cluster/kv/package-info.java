/**
 * The replicated key-value store: its commands, its state machine and its results.
 *
 * <p>Start with {@code KvStore}, which applies each {@code KvWrite} and replies with a {@code CommandResult}.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.cluster.kv;
