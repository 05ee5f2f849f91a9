/**
 * The models and mutants as data: what to run, and the expected results.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.manifest;
