/**
 * Validates trace files, complete or growing, and writes the verdicts as text, JSON and JUnit XML. Also has what all
 * commands need for their results: atomic files, progress and exit codes.
 *
 * <p>Read {@code RunValidation} first, which validates one run and returns a {@code TraceReport}. {@code CompleteTraces}
 * calls it for finished files, and {@code LiveValidation} for traces that are still being written.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.report;
