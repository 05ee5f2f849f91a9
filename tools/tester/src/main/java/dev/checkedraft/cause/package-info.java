/**
 * Root-cause analysis: finds the step that caused data loss or a safety violation. It never affects a verdict.
 *
 * <p>Start with {@code Cause}. It feeds each {@code Event} of a run to the {@code ...Analyzer} classes, which query an
 * {@code EventIndex} and report {@code SuspectStep}s, and then selects the step that explains the finding.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.cause;
