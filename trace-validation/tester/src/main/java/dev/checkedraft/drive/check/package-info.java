/**
 * The safety checks of a run: the five rules of docs/RULES.md, reported states, applied values and reads.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.drive.check;
