/**
 * Explores every schedule of the Java core within bounds, and checks every state and step against the spec.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.conform.explore;
