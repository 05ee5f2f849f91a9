/**
 * Compares a port of the whole server with the Java server, answer by answer, or runs both in one cluster.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.lockstep;
