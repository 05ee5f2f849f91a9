/**
 * The safety checks of a run: message rules, reported states, applied values and reads.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.drive.check;
