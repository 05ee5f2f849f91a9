/**
 * Random walks through Cluster.tla, which find, shrink and explain counterexamples. A walk is a behavior of the spec,
 * guided by the scripts of ClusterWalk.tla.
 *
 * <p>Read {@code Walk} and {@code Move} first, then {@code WalkSearch}, which extends walks with {@code RandomMoves}.
 * {@code WalkShrinker} and {@code WalkText} turn a failing walk into a report. {@code ClusterCheck} uses them on an edited
 * spec.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.walk;
