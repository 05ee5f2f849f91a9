/**
 * Random walks through Cluster.tla, which find, shrink and explain counterexamples.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.walk;
