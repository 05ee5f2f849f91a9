/**
 * The line protocol that drives a port of the whole server, and its reference implementation in Java.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.lockstep.protocol;
