package dev.checkedraft.safety.recorded;

import dev.checkedraft.trace.TraceLocation;

/**
 * The line in which a promise was recorded.
 *
 * @param order its number among the lines of all files, in the order in which they were read
 */
record Source(TraceLocation where, long order) {}
