/**
 * The models and mutants as data: what to run, and the expected results.
 *
 * <p>Read {@code Model} and {@code Models} first. {@code ModelConfig} reads and changes a TLC configuration,
 * {@code SpecFiles} finds the spec's files, and {@code Resources} reads any packaged file.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.manifest;
