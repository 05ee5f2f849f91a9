/**
 * Runs TLC on models and mutants in a separate JVM, and parses its output.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.run;
