/**
 * The Raft algorithm: deterministic, without I/O, clocks or threads, and without randomness except from a seed.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.core;
