/** The lines by which a port of the whole server is driven, and the Java server behind them. Internal. */
package dev.checkedraft.lockstep.protocol;
