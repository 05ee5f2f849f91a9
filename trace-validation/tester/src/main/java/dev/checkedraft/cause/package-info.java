/**
 * Root-cause analysis: finds the step that caused data loss or a safety violation. It never affects a verdict.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.cause;
