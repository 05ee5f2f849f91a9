package dev.checkedraft.spec.result;

/**
 * The progress of a run of TLC.
 *
 * @param generated the number of states generated, including duplicates
 * @param distinct the number of distinct states; -1 in a simulation, which does not remember states
 * @param queue the number of states not yet expanded; -1 in a simulation
 * @param depth the number of states in the longest of all shortest behaviors so far; -1 in a simulation
 * @param seconds the time since the start
 */
public record TlcProgress(long generated, long distinct, long queue, int depth, double seconds) {}
