/**
 * The lines by which a port of the whole server is driven, and the Java server behind them.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.lockstep.protocol;
