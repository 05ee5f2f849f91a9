/**
 * The results of model-checking runs: TLA+ values, and counterexamples as steps of Raft.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.result;
