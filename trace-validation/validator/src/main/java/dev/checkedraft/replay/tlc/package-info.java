/**
 * Uses TLC as a library: evaluates single steps of the spec, and converts between events and TLC's values.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.replay.tlc;
