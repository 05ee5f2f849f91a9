/**
 * Runs TLC on models and mutants in a separate JVM, and parses its output.
 *
 * <p>Read {@code ModelChecker} first. {@code TlcRun} is one run, {@code TlcProcess} its JVM, and {@code ToolReader} and
 * {@code ResultReader} parse the output. {@code DistributedCheck} is the variant with several JVMs.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.run;
