/**
 * The safety checks of a run: the five rules of docs/RULES.md, reported states, applied values and reads.
 *
 * <p>The three checks are {@code RunRules}, {@code ReportedStateCheck} and {@code StateMachineCheck}. The last one uses
 * {@code CommittedLog} to compare values, and {@code SnapshotBounds} to decide which entries may be skipped.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.drive.check;
